// Command stm moves units between accounts with the STM of etcd's Go client, and prints transfers per second.
// It is the counterpart of Loads.java, and takes the same arguments: endpoints, clients, seconds of the warm-up,
// seconds of each load, and the loads.
package main

import (
	"context"
	"errors"
	"fmt"
	"log"
	"math/rand/v2"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	etcd "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/concurrency"
	"go.uber.org/zap"
)

// A load is transfers among some of its accounts. With together, one request reads these accounts.
type load struct {
	accounts, touched int
	together          bool
}

var loads = map[string]load{
	"spread":          {1000, 4, false},
	"spread-together": {1000, 4, true},
	"hot":             {2, 2, false},
	"hot-together":    {2, 2, true},
}

func must[T any](result T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return result
}

// A missing account has the balance 0.
func balance(value string) int {
	if value == "" {
		return 0
	}
	return must(strconv.Atoi(value))
}

// The first account pays one unit to each of the others.
func (l load) transfer(client *etcd.Client, prefix string) {
	var keys []string
	for len(keys) < l.touched {
		if key := prefix + strconv.Itoa(rand.IntN(l.accounts)); !slices.Contains(keys, key) {
			keys = append(keys, key)
		}
	}
	var options []concurrency.STMOption
	if l.together {
		options = append(options, concurrency.WithPrefetch(keys...))
	}
	move := func(stm concurrency.STM) error {
		for i, key := range keys {
			change := 1
			if i == 0 {
				change = 1 - len(keys)
			}
			stm.Put(key, strconv.Itoa(balance(stm.Get(key))+change))
		}
		return nil
	}
	// The STM sends its later reads to any member, which may not have reached the revision of the first read.
	for {
		result, err := concurrency.NewSTM(client, move, options...)
		if !errors.Is(err, rpctypes.ErrFutureRev) {
			must(result, err)
			return
		}
	}
}

func (l load) rate(client *etcd.Client, prefix string, clients int, length time.Duration) float64 {
	var done atomic.Int64
	var all sync.WaitGroup
	start := time.Now()
	for range clients {
		all.Go(func() {
			for more := true; more; more = time.Since(start) < length {
				l.transfer(client, prefix)
				done.Add(1)
			}
		})
	}
	all.Wait()
	rate := float64(done.Load()) / time.Since(start).Seconds()
	sum := 0
	for _, account := range must(client.Get(context.Background(), prefix, etcd.WithPrefix())).Kvs {
		sum += balance(string(account.Value))
	}
	if sum != 0 {
		log.Fatalf("the accounts below %s add up to %d", prefix, sum)
	}
	return rate
}

func main() {
	client := must(etcd.New(etcd.Config{Endpoints: strings.Split(os.Args[1], ","), Logger: zap.NewNop()}))
	clients := must(strconv.Atoi(os.Args[2]))
	warmUp, measured := must(time.ParseDuration(os.Args[3]+"s")), must(time.ParseDuration(os.Args[4]+"s"))
	loads[os.Args[5]].rate(client, "/warm-up/", clients, warmUp)
	for _, name := range os.Args[5:] {
		fmt.Printf("%s\t%.1f\n", name, loads[name].rate(client, "/"+name+"/", clients, measured))
	}
}
