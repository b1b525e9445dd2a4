// The etcd load generator for `npm run bench -- store`. It takes a JSON argument and prints JSON results.
package main

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"sort"
	"strings"
	"sync"
	"syscall"
	"time"

	"go.etcd.io/etcd/clientv3"
)

type load struct {
	Kind        string  `json:"kind"`
	Clients     int     `json:"clients"`
	Seconds     float64 `json:"seconds"`
	Pid         int     `json:"pid"`
	Endpoints   string  `json:"endpoints"`
	Connections int     `json:"connections"`
	Keys        int     `json:"keys"`
	ValueBytes  int     `json:"valueBytes"`
	WarmMs      int     `json:"warmMs"`
}

func connect(config load) *clientv3.Client {
	endpoints := strings.Split(config.Endpoints, ",")
	client, err := clientv3.New(clientv3.Config{Endpoints: endpoints, DialTimeout: 5 * time.Second})
	if err != nil {
		panic(err)
	}
	return client
}

func key(config load, index int) string { return fmt.Sprintf("key%08d", index%config.Keys) }

// work runs all clients concurrently until isStopped, and reports the times of each successful operation.
func work(config load, isStopped func() bool, timeoutMs int, onSuccess func(start, end time.Time)) {
	value := strings.Repeat("x", config.ValueBytes)
	connections := make([]*clientv3.Client, config.Connections)
	for index := range connections {
		connections[index] = connect(config)
	}
	if config.Kind == "get" {
		for index := 0; index < config.Keys; index++ {
			if _, err := connections[0].Put(context.Background(), key(config, index), value); err != nil {
				panic(err)
			}
		}
	}
	var running sync.WaitGroup
	for index := 0; index < config.Clients; index++ {
		running.Add(1)
		go func(index int) {
			defer running.Done()
			client := connections[index%config.Connections]
			for keyIndex := index; !isStopped(); keyIndex += 7 {
				ctx, cancel := context.WithTimeout(context.Background(), time.Duration(timeoutMs)*time.Millisecond)
				start := time.Now()
				var err error
				if config.Kind == "get" {
					_, err = client.Get(ctx, key(config, keyIndex))
				} else {
					_, err = client.Put(ctx, key(config, keyIndex), value)
				}
				cancel()
				if err == nil {
					onSuccess(start, time.Now())
				}
			}
		}(index)
	}
	running.Wait()
}

func measure(config load) {
	from := time.Now().Add(time.Duration(config.WarmMs) * time.Millisecond)
	if config.Kind == "get" {
		from = from.Add(time.Second)
	}
	to := from.Add(time.Duration(config.Seconds * float64(time.Second)))
	var lock sync.Mutex
	latencies := []float64{}
	work(config, func() bool { return time.Now().After(to) }, 60000, func(start, end time.Time) {
		if start.Before(from) || end.After(to) {
			return
		}
		lock.Lock()
		latencies = append(latencies, end.Sub(start).Seconds()*1000)
		lock.Unlock()
	})
	sort.Float64s(latencies)
	at := func(share float64) float64 { return latencies[int(share*float64(len(latencies)-1))] }
	fmt.Printf(`{"rate":%f,"p50":%f,"p99":%f}`, float64(len(latencies))/config.Seconds, at(0.5), at(0.99))
}

// outage kills the leader and prints the longest gap between acknowledged puts, in milliseconds.
func outage(config load) {
	killTime := time.Now().Add(time.Duration(config.WarmMs) * time.Millisecond)
	deadline := killTime.Add(5 * time.Second)
	time.AfterFunc(time.Until(killTime), func() { syscall.Kill(config.Pid, syscall.SIGKILL) })
	var lock sync.Mutex
	var longest time.Duration
	last := killTime
	work(config, func() bool { return time.Now().After(deadline) }, 300, func(_, end time.Time) {
		lock.Lock()
		if end.After(killTime) {
			if end.Sub(last) > longest {
				longest = end.Sub(last)
			}
			last = end
		}
		lock.Unlock()
	})
	fmt.Printf("%f", longest.Seconds()*1000)
}

func main() {
	var config load
	if err := json.Unmarshal([]byte(os.Args[1]), &config); err != nil {
		panic(err)
	}
	if config.Kind == "outage" {
		outage(config)
	} else {
		measure(config)
	}
}
