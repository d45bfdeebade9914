// A program for version 0.8.0.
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
	yearly := lockstep.Schedule{Cron: "0 3 1 1 *", Zone: "Europe/Berlin", Grace: time.Hour}
	expect(nil, client.WithLock(ctx, prefix+"lock", func(_ context.Context, grant *lockstep.Grant) error {
		check(grant.Due().YearDay() == 1 && grant.Due().Hour() == 3)
		return nil
	}, lockstep.OnSchedule(yearly)))

	yearly.Due = time.Date(2020, 1, 1, 2, 0, 0, 0, time.UTC)
	report := func(_ context.Context, claim *lockstep.Grant) error {
		check(claim.Due().Equal(yearly.Due))
		return nil
	}
	check(must(client.OnceOn(ctx, prefix+"report", yearly, report)))
	check(!must(client.OnceOn(ctx, prefix+"report", yearly, report)))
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
