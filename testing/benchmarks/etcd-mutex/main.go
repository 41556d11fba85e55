// Command etcd-mutex measures the Mutex of etcd's Go client like "run lock" measures DistributedLock: each
// contender has its own session and acquires the same lock again as soon as it has released it.
package main

import (
	"context"
	"flag"
	"fmt"
	"log"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/concurrency"
)

const (
	ttlSeconds = 60
	warmUp     = 5 * time.Second
)

// measurement is written only by the contender that holds the lock.
type measurement struct {
	releasedAt time.Time
	handOvers  []time.Duration
	measures   atomic.Bool
	over       atomic.Bool
}

func main() {
	endpoint := flag.String("endpoint", "127.0.0.1:2379", "of the server")
	contenders := flag.Int("contenders", 10, "how many want the lock")
	seconds := flag.Int("seconds", 10, "how long to measure")
	flag.Parse()
	client, err := clientv3.New(clientv3.Config{Endpoints: []string{*endpoint}})
	if err != nil {
		log.Fatal(err)
	}
	defer client.Close()
	var m measurement
	var contending sync.WaitGroup
	for range *contenders {
		contending.Add(1)
		go func() {
			defer contending.Done()
			m.contend(client)
		}()
	}
	time.Sleep(warmUp)
	m.measures.Store(true)
	time.Sleep(time.Duration(*seconds) * time.Second)
	m.measures.Store(false)
	m.over.Store(true)
	contending.Wait()
	if len(m.handOvers) == 0 {
		log.Fatal("nobody had the lock")
	}
	slices.Sort(m.handOvers)
	count := len(m.handOvers)
	fmt.Printf("%d contenders: %d holds/s; hand-over us: p50 %d, p99 %d, max %d\n", *contenders, count / *seconds,
		m.handOvers[count/2].Microseconds(), m.handOvers[count*99/100].Microseconds(),
		m.handOvers[count-1].Microseconds())
}

func (m *measurement) contend(client *clientv3.Client) {
	session, err := concurrency.NewSession(client, concurrency.WithTTL(ttlSeconds))
	if err != nil {
		log.Fatal(err)
	}
	defer session.Close()
	mutex := concurrency.NewMutex(session, "benchmark/etcd-mutex")
	for !m.over.Load() {
		if err := mutex.Lock(context.Background()); err != nil {
			log.Fatal(err)
		}
		if m.measures.Load() {
			m.handOvers = append(m.handOvers, time.Since(m.releasedAt))
		}
		m.releasedAt = time.Now()
		if err := mutex.Unlock(context.Background()); err != nil {
			log.Fatal(err)
		}
	}
}
