// SPDX-License-Identifier: GPL-2.0

package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strings"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	etcd "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/concurrency"
)

const (
	smallKeys = 2000 // for a deletion or a lease
	leaseTTL  = 600
)

type load struct {
	// prepare returns the call to repeat. No other client uses keys that begin with own.
	prepare   func(c *etcd.Client, own string) func()
	needsRoot bool
}

var loads = map[string]load{
	"list":       {prepare: ranges(pb.RangeRequest{})},
	"page":       {prepare: ranges(pb.RangeRequest{Limit: 500})},
	"keys":       {prepare: ranges(pb.RangeRequest{KeysOnly: true})},
	"count":      {prepare: ranges(pb.RangeRequest{CountOnly: true})},
	"newest":     {prepare: ranges(newest)},
	"txn-list":   {prepare: each(listInTxn)},
	"pages":      {prepare: each(listPages)},
	"gets":       {prepare: each(func(c *etcd.Client) { together(200, func(int) { get(c) }) })},
	"puts":       {prepare: each(func(c *etcd.Client) { together(20, func(int) { put(c) }) })},
	"long-put":   {prepare: longPut},
	"long-get":   {prepare: longGet},
	"delete":     {prepare: deleteMany},
	"revoke":     {prepare: revokeMany},
	"renew-many": {prepare: renewMany},
	"lock":       {prepare: lock},
	"fan-out":    {prepare: fanOut},
	"replay":     {prepare: replay},
	"connect":    {prepare: each(connectMany)},
	"compact":    {prepare: each(compact)},
	"snapshot":   {prepare: each(snapshot), needsRoot: true},
	"hash":       {prepare: each(hash), needsRoot: true},
	"defragment": {prepare: each(defragment), needsRoot: true},
}

var newest = pb.RangeRequest{
	SortTarget: pb.RangeRequest_MOD, SortOrder: pb.RangeRequest_DESCEND, Limit: 500,
}

func (l load) connect(prober *etcd.Client) *etcd.Client {
	switch {
	case l.needsRoot && *user != "":
		return dial("root")
	case *shared:
		return prober
	default:
		return dial(*user)
	}
}

func each(call func(*etcd.Client)) func(*etcd.Client, string) func() {
	return func(c *etcd.Client, _ string) func() { return func() { call(c) } }
}

func ranges(request pb.RangeRequest) func(*etcd.Client, string) func() {
	return each(func(c *etcd.Client) { invoke(c, "Range", ofAllKeys(request)) })
}

// Another load may compact meanwhile.
func isCompacted(err error) bool {
	if errors.Is(rpctypes.Error(err), rpctypes.ErrCompacted) {
		return true
	}
	check(err)
	return false
}

func listInTxn(c *etcd.Client) {
	list := &pb.RequestOp_RequestRange{RequestRange: ofAllKeys(pb.RangeRequest{})}
	invoke(c, "Txn", &pb.TxnRequest{Success: []*pb.RequestOp{{Request: list}}})
}

func listPages(c *etcd.Client) {
	options := []etcd.OpOption{
		etcd.WithRange(etcd.GetPrefixRangeEnd(prefix)), etcd.WithLimit(500), etcd.WithRev(revision(c)),
	}
	for from := prefix; ; {
		page, err := c.Get(background, from, options...)
		if isCompacted(err) || !page.More {
			return
		}
		from = string(page.Kvs[len(page.Kvs)-1].Key) + "\x00"
	}
}

func get(c *etcd.Client) {
	must(c.Get(background, anyKey()))
}

func put(c *etcd.Client) {
	must(c.Put(background, anyKey(), anyValue()))
}

func longPut(c *etcd.Client, own string) func() {
	return func() { must(c.Put(background, own, filler)) }
}

func longGet(c *etcd.Client, own string) func() {
	longPut(c, own)()
	return func() { must(c.Get(background, own)) }
}

func putSmallKeys(c *etcd.Client, own string, lease etcd.LeaseID) {
	putMany(c, smallKeys, func(number int) etcd.Op {
		return etcd.OpPut(fmt.Sprint(own, number), "v", etcd.WithLease(lease))
	})
}

func leaseSmallKeys(c *etcd.Client, own string) etcd.LeaseID {
	lease := must(c.Grant(background, leaseTTL)).ID
	putSmallKeys(c, own, lease)
	return lease
}

func deleteMany(c *etcd.Client, own string) func() {
	return func() {
		putSmallKeys(c, own, etcd.NoLease)
		must(c.Delete(background, own, etcd.WithPrefix()))
	}
}

func revokeMany(c *etcd.Client, own string) func() {
	return func() { must(c.Revoke(background, leaseSmallKeys(c, own))) }
}

func renewMany(c *etcd.Client, own string) func() {
	return renewals(c, leaseSmallKeys(c, own))
}

func lock(c *etcd.Client, own string) func() {
	return func() {
		session := must(concurrency.NewSession(c))
		check(concurrency.NewMutex(session, strings.TrimSuffix(own, "/")).Lock(background))
		check(session.Close())
	}
}

// fanOut writes a key, and waits until 500 watches have the event.
func fanOut(c *etcd.Client, own string) func() {
	var channels []etcd.WatchChan
	for i := 0; i < 500; i++ {
		channels = append(channels, c.Watch(background, own, etcd.WithPrevKV()))
	}
	return func() {
		must(c.Put(background, own, anyValue()))
		for _, channel := range channels {
			answer := <-channel
			check(answer.Err())
		}
	}
}

// replay reads 1,000 old events, as a client does after it has reconnected.
func replay(c *etcd.Client, own string) func() {
	const events = 1000
	var start int64
	return func() {
		if start == 0 {
			start = revision(c) + 1
			putMany(c, events, func(number int) etcd.Op {
				return etcd.OpPut(fmt.Sprint(own, number), anyValue())
			})
		}
		ctx, cancel := context.WithCancel(background)
		defer cancel()
		channel := c.Watch(ctx, own, etcd.WithPrefix(), etcd.WithRev(start))
		for got := 0; got < events; {
			answer := <-channel
			if isCompacted(answer.Err()) {
				start = 0
				return
			}
			got += len(answer.Events)
		}
	}
}

// A login would limit the rate, so these clients only ask for the status.
func connectMany(*etcd.Client) {
	together(50, func(int) {
		c := must(etcd.New(configFor("")))
		must(pb.NewMaintenanceClient(c.ActiveConnection()).Status(background, &pb.StatusRequest{}))
		check(c.Close())
	})
}

func compact(c *etcd.Client) {
	put(c)
	_, err := c.Compact(background, revision(c), etcd.WithCompactPhysical())
	isCompacted(err)
}

func snapshot(c *etcd.Client) {
	stream := must(c.Snapshot(background))
	must(io.Copy(io.Discard, stream))
	check(stream.Close())
}

func hash(c *etcd.Client) {
	must(pb.NewMaintenanceClient(c.ActiveConnection()).HashKV(background, &pb.HashKVRequest{}))
}

func defragment(c *etcd.Client) {
	must(pb.NewMaintenanceClient(c.ActiveConnection()).Defragment(background, &pb.DefragmentRequest{}))
}
