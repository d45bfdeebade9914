// A program for version 0.9.0.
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
	name := prefix + "mail"
	send := func(_ context.Context, claim *lockstep.Grant) error { return claim.Check() }
	check(must(client.OnceFor(ctx, name, "may", send)))
	check(!must(client.OnceFor(ctx, name, "may", send)))

	var job struct {
		Skipped struct{ Owner, Period string } `json:"last_skipped_start"`
	}
	expect(nil, must(client.Do(ctx, lockstep.Request{Path: "/v1/jobs/" + lockstep.Escape(name)})).Decode(&job))
	check(job.Skipped.Owner == "program" && job.Skipped.Period == "may")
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
