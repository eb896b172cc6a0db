// SPDX-License-Identifier: GPL-2.0

// Mix puts a mixed load on a server of etcd's API, with etcd's own client.
//
//	mix [FLAGS] fill
//	mix evict PID FILE
//	mix [FLAGS] LOAD[:CLIENTS]...
//
// Each client of a load has a connection, and repeats its call until SIGTERM or the end of -time,
// but at least once. Mix prints "ready" when they begin, and at the end the times of each load and
// probe as JSON, in microseconds. Any failed call ends it.
package main

import (
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"log"
	"os"
	"os/signal"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"time"
)

var (
	endpoint = flag.String("endpoint", "http://127.0.0.1:2379", "URL of the server")
	ca       = flag.String("ca", "", "file of the certificate authority, for https")
	user     = flag.String("user", "", "name to log in with; each name is also its password")
	keys     = flag.Int("keys", 5000, "number of keys, whose values have 1 to 4 KiB")
	duration = flag.Duration("time", time.Minute, "how long the loads run")
	probe    = flag.String("probe", "", "short calls beside the loads: put,get,renew,event")
	rate     = flag.Float64("rate", 100, "probes of each kind in a second, at random times")
	watches  = flag.Int("watches", 1, "watches on one stream for the probe event")
	shared   = flag.Bool("shared", false, "all loads use the connection of the probes")
)

var background = context.Background()

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func must[T any](value T, err error) T {
	check(err)
	return value
}

// prepare returns a function for each client, which runs until the context ends.
func prepare(words []string, times *recorder) []func(context.Context) {
	var runs []func(context.Context)
	prober := dial(*user)
	for _, word := range words {
		name, number, hasNumber := strings.Cut(word, ":")
		count, err := strconv.Atoi(number)
		if !hasNumber {
			count, err = 1, nil
		}
		load, known := loads[name]
		if !known || err != nil || count < 1 {
			log.Fatalf("invalid load %q: expected NAME[:CLIENTS], with a name from loads.go", word)
		}
		for i := 0; i < count; i++ {
			call := load.prepare(load.connect(prober), fmt.Sprintf("/%s/%d/", name, i))
			runs = append(runs, func(ctx context.Context) {
				for first := true; first || ctx.Err() == nil; first = false {
					times.measure(name, call)
				}
			})
		}
	}
	for _, kind := range strings.FieldsFunc(*probe, func(r rune) bool { return r == ',' }) {
		runs = append(runs, prepareProbe(kind, prober, times))
	}
	return runs
}

func run(words []string) {
	times := recorder{samples: map[string][]time.Duration{}}
	runs := prepare(words, &times)
	ctx, stop := signal.NotifyContext(background, syscall.SIGTERM)
	defer stop()
	ctx, cancel := context.WithTimeout(ctx, *duration)
	defer cancel()
	fmt.Println("ready")
	together(len(runs), func(i int) { runs[i](ctx) })
	check(json.NewEncoder(os.Stdout).Encode(times.summary()))
}

func together(count int, work func(int)) {
	var all sync.WaitGroup
	all.Add(count)
	for i := 0; i < count; i++ {
		go func(i int) {
			defer all.Done()
			work(i)
		}(i)
	}
	all.Wait()
}

func main() {
	log.SetFlags(0)
	log.SetPrefix("mix: ")
	flag.Parse()
	switch flag.Arg(0) {
	case "fill":
		fill(dial(*user))
	case "evict":
		evict(must(strconv.Atoi(flag.Arg(1))), flag.Arg(2))
	default:
		run(flag.Args())
	}
}
