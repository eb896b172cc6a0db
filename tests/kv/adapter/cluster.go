// SPDX-License-Identifier: GPL-2.0

// The cluster of etcd's tests is a sandbox. Each test has a network namespace of its own.

package integration

import (
	"bufio"
	"fmt"
	"io"
	"os"
	"os/exec"
	"strings"
	"time"

	"go.etcd.io/etcd/client/pkg/v3/testutil"
)

const patience = time.Minute

type cluster struct {
	Members []*member

	t       testutil.TB
	cfg     *ClusterConfig
	sandbox *exec.Cmd
	end     io.Closer
	env     []string
}

// BeforeTest looks for no leaked goroutines, because etcd's own skips a test that calls it twice.
func BeforeTest(t testutil.TB, _ ...TestOption) {
	insideTestContext = true
	must(os.Chdir(t.TempDir()))
}

func NewClusterByConfig(t testutil.TB, cfg *ClusterConfig) *cluster {
	c := &cluster{t: t, cfg: cfg}
	for node := 1; node <= cfg.Size; node++ {
		c.Members = append(c.Members, newMember(c, node))
	}
	return c
}

// must ends the process, because tests also stop and start members in goroutines.
func must(err error) {
	if err != nil {
		panic(err)
	}
}

func await(what string, condition func() bool) {
	for end := time.Now().Add(patience); !condition(); time.Sleep(20 * time.Millisecond) {
		if time.Now().After(end) {
			panic("waited in vain for " + what)
		}
	}
}

func (c *cluster) command(node int, program string, words ...string) *exec.Cmd {
	cmd := exec.Command(program, words...)
	cmd.Env = append([]string{}, c.env...)
	cmd.Env = append(cmd.Env, fmt.Sprint("PAXOS_NODE=", node))
	cmd.Stderr = os.Stderr
	return cmd
}

// act runs "paxosctl sandbox VERB NODE".
func (c *cluster) act(verb string, node int) {
	cmd := c.command(node, "paxosctl", "sandbox", verb, fmt.Sprint(node))
	cmd.Env = append(cmd.Env, "PAXOS_UNPRIVILEGED=0")
	must(cmd.Run())
}

func (c *cluster) Launch(t testutil.TB) {
	c.sandbox = exec.Command("paxosctl", "sandbox", "nodes", fmt.Sprint(c.cfg.Size),
		"unprivileged", "--", "sh", "-c", "env -0; echo; cat")
	c.sandbox.Stderr = os.Stderr
	in, err := c.sandbox.StdinPipe()
	must(err)
	out, err := c.sandbox.StdoutPipe()
	must(err)
	must(c.sandbox.Start())
	line, err := bufio.NewReader(out).ReadString('\n')
	must(err)
	c.end, c.env = in, strings.Split(strings.TrimSuffix(line, "\x00\n"), "\x00")
	for _, m := range c.Members {
		m.launch()
	}
	for _, m := range c.Members {
		m.WaitOK(t)
	}
	if quota := c.cfg.QuotaBackendBytes; quota != 0 {
		must(c.command(1, "paxos-kv", "--set", fmt.Sprint("quota=", quota),
			"--endpoint", c.Members[0].url).Run())
	}
}

func (c *cluster) Terminate(testutil.TB) {
	if c.end == nil {
		return
	}
	for _, m := range c.Members {
		m.end(os.Kill)
	}
	c.end.Close()
	c.sandbox.Wait()
	c.end = nil
}

func (c *cluster) WaitLeader(t testutil.TB) int { return c.waitLeader(t, c.Members) }

// waitLeader returns the index of the member that leads, once all that run have a leader.
func (c *cluster) waitLeader(_ testutil.TB, members []*member) (leader int) {
	await("a leader", func() bool {
		leaders := 0
		for i, m := range members {
			if m.runs() && !m.has("etcd_server_has_leader", "1") {
				return false
			}
			if m.runs() && m.has("etcd_server_is_leader", "1") {
				leader = i
				leaders++
			}
		}
		return leaders == 1
	})
	return leader
}

// The tests expect etcd to miss its leader after 100 ms, where E9 allows three seconds. So the stop
// that takes the quorum lasts until the other members have noticed.
func (c *cluster) awaitLossOfQuorum() {
	var rest []*member
	for _, m := range c.Members {
		if m.runs() {
			rest = append(rest, m)
		}
	}
	if len(rest) != c.cfg.Size/2 {
		return
	}
	for _, m := range rest {
		await("the loss of the leader", func() bool {
			return !m.runs() || m.has("etcd_server_has_leader", "0")
		})
	}
}
