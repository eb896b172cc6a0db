// SPDX-License-Identifier: GPL-2.0

package main

import (
	"context"
	"fmt"
	"log"
	"math/rand"
	"slices"
	"sync"
	"time"

	etcd "go.etcd.io/etcd/client/v3"
)

const probeBytes = 2500 // of the probe put

type recorder struct {
	sync.Mutex
	samples map[string][]time.Duration
}

func (r *recorder) add(kind string, took time.Duration) {
	r.Lock()
	defer r.Unlock()
	r.samples[kind] = append(r.samples[kind], took)
}

func (r *recorder) measure(kind string, call func()) {
	began := time.Now()
	call()
	r.add(kind, time.Since(began))
}

func (r *recorder) summary() map[string]map[string]int64 {
	all := map[string]map[string]int64{}
	for kind, samples := range r.samples {
		slices.Sort(samples)
		at := func(thousandths int) int64 {
			return samples[(len(samples)-1)*thousandths/1000].Microseconds()
		}
		all[kind] = map[string]int64{
			"count": int64(len(samples)), "median": at(500), "p99": at(990), "worst": at(1000),
		}
	}
	return all
}

// paced starts calls at random times, whether or not the earlier ones have ended.
func paced(call func()) func(context.Context) {
	return func(ctx context.Context) {
		var all sync.WaitGroup
		for due := time.Now(); ctx.Err() == nil; time.Sleep(time.Until(due)) {
			all.Add(1)
			go func() {
				defer all.Done()
				call()
			}()
			due = due.Add(time.Duration(rand.ExpFloat64() / *rate * float64(time.Second)))
		}
		all.Wait()
	}
}

// eventProbe measures from the start of a Put until each watch has its event.
func eventProbe(c *etcd.Client, times *recorder) func(context.Context) {
	var owed sync.WaitGroup
	began := time.Now()
	for i := 0; i < *watches; i++ {
		channel := c.Watch(background, "/probe/event")
		go func() {
			for answer := range channel {
				check(answer.Err())
				for _, event := range answer.Events {
					times.add("event", time.Since(began)-must(time.ParseDuration(string(event.Kv.Value))))
					owed.Done()
				}
			}
		}()
	}
	puts := paced(func() {
		owed.Add(*watches)
		must(c.Put(background, "/probe/event", fmt.Sprint(time.Since(began))))
	})
	return func(ctx context.Context) {
		puts(ctx)
		owed.Wait()
	}
}

func prepareProbe(kind string, c *etcd.Client, times *recorder) func(context.Context) {
	var call func()
	switch kind {
	case "put":
		call = func() { must(c.Put(background, "/probe", filler[:probeBytes])) }
	case "get":
		call = func() { must(c.Get(background, "/probe")) }
	case "renew":
		call = renewals(c, must(c.Grant(background, leaseTTL)).ID)
	case "event":
		return eventProbe(c, times)
	default:
		log.Fatalf("invalid probe %q: expected put, get, renew or event", kind)
	}
	return paced(func() { times.measure(kind, call) })
}
