// A program for version 0.10.0.
package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"time"

	lockstep "lockstep.invalid/lockstep/clients/go"
)

func main() {
	prefix := os.Args[1]
	client := must(lockstep.New(lockstep.WithOwner("program"), lockstep.WithTimeout(time.Minute)))
	ctx := context.Background()
	name := prefix + "orders"
	ids := must(client.NewIDGenerator(name, 10))
	for wanted := int64(1); wanted <= 25; wanted++ {
		check(must(ids.Next(ctx)) == wanted)
	}

	var sequence struct{ State string }
	expect(nil, must(client.Do(ctx, lockstep.Request{Path: "/v1/ids/" + lockstep.Escape(name)})).Decode(&sequence))
	check(sequence.State == "active")
	expect(nil, client.Shutdown(ctx))
	fmt.Println("done")
}

func must[T any](value T, err error) T {
	expect(nil, err)
	return value
}

func expect(wanted, err error) {
	if !errors.Is(err, wanted) {
		panic(fmt.Sprintf("got %v, want %v", err, wanted))
	}
}

func check(condition bool) {
	if !condition {
		panic("a check has failed")
	}
}
