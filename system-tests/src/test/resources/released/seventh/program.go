// A program for version 0.7.0.
package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"time"

	lockstep "lockstep.invalid/lockstep/clients/go"
)

var errWork = errors.New("the work has failed")

func idle(_ context.Context, grant *lockstep.Grant) error { return grant.Check() }

func fail(context.Context, *lockstep.Grant) error { return errWork }

func main() {
	prefix := os.Args[1]
	client := must(lockstep.New(lockstep.WithOwner("program"), lockstep.WithTimeout(time.Minute)))
	ctx := context.Background()
	useJobs(ctx, client, prefix)
	useLocks(ctx, client, prefix)
	campaign(ctx, client, prefix+"leader")
	expect(nil, client.Shutdown(ctx))
	fmt.Println("done")
}

func useJobs(ctx context.Context, client *lockstep.Client, prefix string) {
	checkJob := func(name, state string, every time.Duration) {
		var job struct {
			State   string
			EveryMs int64 `json:"every_ms"`
			Run     struct{ Owner string }
		}
		expect(nil, must(client.Do(ctx, lockstep.Request{Path: "/v1/jobs/" + lockstep.Escape(name)})).Decode(&job))
		check(job.State == state && job.EveryMs == every.Milliseconds() && job.Run.Owner == "program")
	}
	name := prefix + "mail"
	_, err := client.OnceFor(ctx, name, "monday", fail)
	expect(errWork, err)
	checkJob(name, "failing", 0)
	check(must(client.OnceFor(ctx, name, "monday", func(_ context.Context, claim *lockstep.Grant) error {
		check(claim.Period() == "monday")
		return nil
	}, lockstep.MaxWait(time.Minute))))
	check(!must(client.OnceFor(ctx, name, "monday", fail)))
	check(must(client.Once(ctx, name, time.Hour, idle)))
	checkJob(name, "ok", time.Hour)
	expect(nil, client.WithLock(ctx, prefix+"job", idle, lockstep.Job(24*time.Hour)))
	checkJob(prefix+"job", "ok", 24*time.Hour)
}

func useLocks(ctx context.Context, client *lockstep.Client, prefix string) {
	put := lockstep.Request{Method: "PUT", Path: "/v1/kv/" + lockstep.Escape(prefix+"key"), Body: []byte("guarded")}
	expect(nil, client.WithLocks(ctx, []string{prefix + "b", prefix + "a"}, func(ctx context.Context, grant *lockstep.Grant) error {
		expect(lockstep.ErrBusy, client.WithLock(ctx, prefix+"b", idle, lockstep.MaxWait(0)))
		put.IfHeld = []*lockstep.Grant{grant}
		_, err := client.Do(ctx, put)
		return err
	}, lockstep.MaxHold(time.Hour)))
	check(string(must(client.Get(ctx, prefix+"key")).Value) == "guarded")
	_, err := client.Do(ctx, put)
	expect(lockstep.ErrLost, err)
	check(!errors.Is(err, lockstep.ErrAfterWork) && !errors.Is(err, lockstep.ErrUnavailable))
}

func campaign(ctx context.Context, client *lockstep.Client, name string) {
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	var tokens []int64
	expect(nil, client.Campaign(ctx, name, func(_ context.Context, grant *lockstep.Grant) error {
		if tokens = append(tokens, int64(grant.Token())); len(tokens) == 2 {
			stop()
		}
		return nil
	}))
	check(len(tokens) == 2 && tokens[0] < tokens[1])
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
