// SPDX-License-Identifier: GPL-2.0

package main

import (
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"log"
	"math"
	"math/rand"
	"os"
	"strings"
	"sync"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	etcd "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
	"google.golang.org/grpc"
)

const (
	prefix  = "/registry/pods/"
	txnKeys = 100
)

var filler = strings.Repeat("0123456789abcdef", 1<<16)

func configFor(name string) etcd.Config {
	config := etcd.Config{
		Endpoints: []string{*endpoint}, Logger: zap.NewNop(), Username: name, Password: name,
	}
	if *ca != "" {
		config.TLS = &tls.Config{RootCAs: x509.NewCertPool()}
		config.TLS.RootCAs.AppendCertsFromPEM(must(os.ReadFile(*ca)))
	}
	return config
}

func dial(name string) *etcd.Client {
	c := must(etcd.New(configFor(name)))
	must(c.Get(background, "/probe"))
	return c
}

// The order of the keys differs from that of their numbers, and so from that in the file.
func key(number int) string {
	hash := uint32(number) * 2654435761
	return fmt.Sprintf("%sns-%02d/pod-%08x", prefix, hash>>8%100, hash)
}

func anyKey() string {
	return key(rand.Intn(*keys))
}

func anyValue() string {
	return filler[:1024+rand.Intn(3*1024+1)]
}

func putMany(c *etcd.Client, count int, put func(number int) etcd.Op) {
	for first := 0; first < count; first += txnKeys {
		var ops []etcd.Op
		for number := first; number < min(first+txnKeys, count); number++ {
			ops = append(ops, put(number))
		}
		must(c.Txn(background).Then(ops...).Commit())
	}
}

func fill(c *etcd.Client) {
	putMany(c, *keys, func(number int) etcd.Op { return etcd.OpPut(key(number), anyValue()) })
}

func revision(c *etcd.Client) int64 {
	return must(c.Get(background, "/probe")).Header.Revision
}

// renewals uses one stream, because etcd's client logs in again for each new one.
func renewals(c *etcd.Client, lease etcd.LeaseID) func() {
	stream := must(pb.NewLeaseClient(c.ActiveConnection()).LeaseKeepAlive(background))
	var sending, receiving sync.Mutex
	return func() {
		sending.Lock()
		check(stream.Send(&pb.LeaseKeepAliveRequest{ID: int64(lease)}))
		sending.Unlock()
		receiving.Lock()
		defer receiving.Unlock()
		if must(stream.Recv()).TTL <= 0 {
			log.Fatal("a renewal was refused")
		}
	}
}

// undecoded is a codec that skips the answer, because all clients share the CPU with the servers.
type undecoded struct{}

func (undecoded) Marshal(request any) ([]byte, error) {
	return request.(interface{ Marshal() ([]byte, error) }).Marshal()
}

func (undecoded) Unmarshal([]byte, any) error { return nil }

func (undecoded) Name() string { return "proto" }

func invoke(c *etcd.Client, method string, request any) {
	check(c.ActiveConnection().Invoke(background, "/etcdserverpb.KV/"+method, request, nil,
		grpc.ForceCodec(undecoded{}), grpc.MaxCallRecvMsgSize(math.MaxInt32)))
}

func ofAllKeys(request pb.RangeRequest) *pb.RangeRequest {
	request.Key, request.RangeEnd = []byte(prefix), []byte(etcd.GetPrefixRangeEnd(prefix))
	return &request
}
