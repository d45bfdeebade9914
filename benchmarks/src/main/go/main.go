// Fleet runs the clients of `lockstep-bench fleet`. They share nothing but this process.
// For each line of its input it prints the present holders, and how often a holder had to stop.
// It ends with its input.
package main

import (
	"bufio"
	"flag"
	"fmt"
	"log"
	"os"
	"strings"
	"sync/atomic"
	"time"
)

var ttl time.Duration

func renewalPeriod() time.Duration { return ttl / 3 }
func doubtAfter() time.Duration    { return ttl * 3 / 4 } // as in Lockstep's clients

type fleet struct {
	addresses      []string
	certificates   string
	holders, stops atomic.Int64
}

// hold counts a holder until stop is closed.
func (f *fleet) hold(stop <-chan struct{}) {
	f.holders.Add(1)
	<-stop
	f.countStop()
}

func (f *fleet) countStop() {
	f.holders.Add(-1)
	f.stops.Add(1)
}

func main() {
	kind := flag.String("kind", "", "go, lock, grpc, zookeeper, plain or gateway")
	first := flag.Int("first", 0, "the number of the first client")
	count := flag.Int("clients", 1, "the number of clients")
	addresses := flag.String("addresses", "", "HOST:PORT of each node, with commas")
	certificates := flag.String("certs", "", "the folder of `lockstep certs user`")
	arrival := flag.Duration("arrival", 15*time.Second, "the time in which the clients start")
	flag.DurationVar(&ttl, "ttl", 15*time.Second, "of each lease or session")
	flag.Parse()
	f := &fleet{addresses: strings.Split(*addresses, ","), certificates: *certificates}
	run := map[string]func(int){
		"go":        func(number int) { f.runLibrary(number, true) },
		"lock":      func(number int) { f.runLibrary(number, false) },
		"grpc":      func(int) { f.runSimple(&etcdLease{}) },
		"zookeeper": func(int) { f.runSimple(&zooKeeperSession{}) },
		"plain":     func(number int) { f.runPlain(number, lockstepAPI{}) },
		"gateway":   func(number int) { f.runPlain(number, etcdGateway{}) },
	}[*kind]
	if run == nil || *addresses == "" {
		log.Fatal("give -addresses, and -kind with go, lock, grpc, zookeeper, plain or gateway")
	}
	gap := *arrival / time.Duration(*count)
	if *kind == "go" { // Each needs two connections, and all begin at the first node.
		gap = max(gap, 15*time.Millisecond)
	}
	for number := range *count {
		time.AfterFunc(gap*time.Duration(number), func() { run(*first + number) })
	}
	for input := bufio.NewScanner(os.Stdin); input.Scan(); {
		fmt.Println(f.holders.Load(), f.stops.Load())
	}
}

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}
