// SPDX-License-Identifier: GPL-2.0

// A member of etcd's tests is a node of the sandbox, with a process of paxos-kv.

package integration

import (
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"strings"
	"sync/atomic"
	"syscall"
	"time"

	"adapter/knobs"

	"go.etcd.io/etcd/client/pkg/v3/testutil"
	"go.etcd.io/etcd/client/pkg/v3/transport"
	"go.uber.org/zap"
	"google.golang.org/grpc"
)

var lastPort = 20000

// The first fields have the names that etcd's code uses.
type member struct {
	ServerConfig             timeouts
	ElectionTicks            int
	ClientTLSInfo            *transport.TLSInfo
	DialOptions              []grpc.DialOption
	Logger                   *zap.Logger
	grpcURL                  string
	clientMaxCallSendMsgSize int
	clientMaxCallRecvMsgSize int

	cluster      *cluster
	node         int
	address, url string
	data         string
	web          http.Client
	server       atomic.Pointer[exec.Cmd]
	stopped      chan struct{}
	bridge       *bridge
}

type timeouts struct{}

// ReqTimeout is that of E12.
func (timeouts) ReqTimeout() time.Duration { return 7 * time.Second }

func newMember(c *cluster, node int) *member {
	lastPort++
	m := &member{
		ElectionTicks:            electionTicks,
		ClientTLSInfo:            c.cfg.ClientTLS,
		Logger:                   zap.NewNop(),
		clientMaxCallSendMsgSize: c.cfg.ClientMaxCallSendMsgSize,
		clientMaxCallRecvMsgSize: c.cfg.ClientMaxCallRecvMsgSize,
		cluster:                  c,
		node:                     node,
		address:                  fmt.Sprint("127.0.0.1:", lastPort),
		data:                     c.t.TempDir(),
	}
	web, secure := &http.Transport{DisableKeepAlives: true}, ""
	if c.cfg.ClientTLS != nil {
		config, err := c.cfg.ClientTLS.ClientConfig()
		must(err)
		web.TLSClientConfig, secure = config, "s"
	}
	m.web = http.Client{Transport: web, Timeout: patience}
	m.url = "http" + secure + "://" + m.address
	m.grpcURL = m.url
	if c.cfg.UseBridge {
		m.grpcURL = "unix" + secure + "://" + m.address
	}
	return m
}

func (m *member) options() []string {
	cfg := m.cluster.cfg
	progress := cfg.WatchProgressNotifyInterval
	if progress == 0 {
		progress = knobs.GetProgressReportInterval()
	}
	words := []string{"--data", m.data, "--listen", m.url, "--name", fmt.Sprint("m", m.node-1),
		"--progress-interval", fmt.Sprint(progress.Seconds())}
	if tls := cfg.ClientTLS; tls != nil {
		words = append(words, "--cert", tls.CertFile, "--key", tls.KeyFile,
			"--ca", tls.TrustedCAFile)
	}
	if cfg.AuthTokenTTL != 0 {
		words = append(words, "--token-ttl", fmt.Sprint(cfg.AuthTokenTTL))
	} else if _, ttl, found := strings.Cut(cfg.AuthToken, "ttl="); found {
		words = append(words, "--token-ttl", strings.TrimSuffix(ttl, "s"))
	}
	return append(words, "demo")
}

// Dial serves the bridge, which gives up for good after an error.
func (m *member) Dial() (net.Conn, error) { return net.Dial("tcp", m.address) }

func (m *member) launch() {
	server := m.cluster.command(m.node, "paxos-kv", m.options()...)
	must(server.Start())
	m.stopped = make(chan struct{})
	m.server.Store(server)
	await("a server to listen", func() bool { return m.answers("/livez") })
	if m.cluster.cfg.UseBridge {
		listener, err := transport.NewUnixListener(m.address)
		must(err)
		m.bridge, err = newBridge(m, listener)
		must(err)
	}
}

// end fails the test if the server has crashed. It returns false if the server was stopped before.
func (m *member) end(signal os.Signal) bool {
	server := m.server.Swap(nil)
	if server == nil {
		return false
	}
	if m.bridge != nil {
		m.bridge.Close()
	}
	server.Process.Signal(signal)
	if err := server.Wait(); err != nil &&
		(signal != os.Kill || server.ProcessState.Sys().(syscall.WaitStatus).Signal() != signal) {
		m.cluster.t.Errorf("server %d has ended with %v", m.node, err)
	}
	close(m.stopped)
	return true
}

func (m *member) runs() bool { return m.server.Load() != nil }

func (m *member) Stop(testutil.TB) {
	if m.end(syscall.SIGTERM) {
		m.cluster.act("stop", m.node)
		m.cluster.awaitLossOfQuorum()
	}
}

func (m *member) Restart(testutil.TB) error {
	m.cluster.act("start", m.node)
	m.launch()
	return nil
}

func (m *member) get(path string) (string, error) {
	answer, err := m.web.Get(m.url + path)
	if err != nil {
		return "", err
	}
	defer answer.Body.Close()
	page, err := io.ReadAll(answer.Body)
	if err == nil && answer.StatusCode != http.StatusOK {
		err = fmt.Errorf("%s: %s", path, page)
	}
	return string(page), err
}

func (m *member) answers(path string) bool {
	_, err := m.get(path)
	return err == nil
}

// Metric returns the value of the first sample with this name and these labels, or "".
func (m *member) Metric(name string, labels ...string) (string, error) {
	page, err := m.get("/metrics")
	for _, line := range strings.Split(page, "\n") {
		sample, value, _ := strings.Cut(line, " ")
		fits := sample == name || strings.HasPrefix(sample, name+"{")
		for _, label := range labels {
			fits = fits && strings.Contains(sample, label)
		}
		if fits {
			return value, nil
		}
	}
	return "", err
}

func (m *member) has(metric, value string) bool {
	found, _ := m.Metric(metric)
	return found == value
}

func (m *member) WaitOK(testutil.TB) {
	await("a server to be ready", func() bool { return m.answers("/readyz") })
}

// The sandbox can only cut a node off from all others, which is what the tests ask for.
func (m *member) InjectPartition(t testutil.TB, others ...*member) {
	if len(others) != len(m.cluster.Members)-1 {
		t.Fatal("the sandbox cannot make this partition")
	}
	m.Pause()
}

func (m *member) RecoverPartition(testutil.TB, ...*member) { m.Resume() }
func (m *member) Pause()                                   { m.cluster.act("cut", m.node) }
func (m *member) Resume()                                  { m.cluster.act("heal", m.node) }
func (m *member) Terminate(t testutil.TB)                  { m.Stop(t) }
func (m *member) WaitStarted(t testutil.TB)                { m.WaitOK(t) }
func (m *member) StopNotify() <-chan struct{}              { return m.stopped }
func (m *member) GRPCURL() string                          { return m.grpcURL }
func (m *member) Bridge() *bridge                          { return m.bridge }
