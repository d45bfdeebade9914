// A program for version 0.6.0.
package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"time"

	lockstep "lockstep.invalid/lockstep/clients/go"
)

func main() {
	prefix := os.Args[1]
	client := must(lockstep.New(lockstep.WithOwner("program"), lockstep.WithTimeout(time.Minute)))
	defer client.Close()
	ctx := context.Background()
	useGrants(ctx, client, prefix)
	useKeys(ctx, client, prefix)
	first := must(client.ReserveIDs(ctx, prefix+"ids", 10))
	check(must(client.NextID(ctx, prefix+"ids")) == first+10)
	check(must(client.Do(ctx, lockstep.Request{Path: "/v1/kv/" + lockstep.Escape(prefix+"a")})).Status == 200)
	fmt.Println("done")
}

func useGrants(ctx context.Context, client *lockstep.Client, prefix string) {
	name := prefix + "job"
	idle := func(_ context.Context, grant *lockstep.Grant) error { return grant.Check() }
	expect(nil, client.WithLock(ctx, name, func(ctx context.Context, grant *lockstep.Grant) error {
		expect(lockstep.ErrBusy, client.WithLock(ctx, name, idle, lockstep.MaxWait(0)))
		expect(lockstep.ErrDeadlock, client.WithLock(ctx, name, idle, lockstep.FailOnDeadlock()))
		_, err := client.Put(ctx, prefix+"a", []byte("first"), lockstep.IfHeld(grant))
		return err
	}, lockstep.TTL(time.Minute)))
	expect(nil, client.WithPermit(ctx, name, 3, idle, lockstep.Permits(2)))
	expect(nil, client.WithLeadership(ctx, name, func(ctx context.Context, grant *lockstep.Grant) error {
		leader := must(client.Leader(ctx, name))
		check(leader.Owner == "program" && leader.Value == "here" && leader.Token == grant.Token())
		return nil
	}, lockstep.LeaderValue("here")))
}

func useKeys(ctx context.Context, client *lockstep.Client, prefix string) {
	old := must(client.Get(ctx, prefix+"a"))
	check(string(old.Value) == "first")
	must(client.Put(ctx, old.Key, []byte("second"), lockstep.IfRevision(old.ModRevision)))
	_, err := client.Delete(ctx, old.Key, lockstep.IfRevision(old.ModRevision))
	expect(lockstep.ErrCondition, err)
	var refusal *lockstep.Error
	check(errors.As(err, &refusal) && refusal.Code == "revision-mismatch")

	var values []string
	for event, err := range client.Watch(ctx, prefix, lockstep.Prefix(), lockstep.AfterRevision(old.ModRevision)) {
		values = append(values, string(must(event, err).Changes[0].Value))
		break
	}
	registration := must(client.Register(ctx, prefix+"b", []byte("alive"), time.Minute))
	for item, err := range client.List(ctx, prefix) {
		values = append(values, string(must(item, err).Value))
	}
	check(slices.Equal(values, []string{"second", "second", "alive"}))
	registration.Close()
	_, err = client.Get(ctx, prefix+"b")
	expect(lockstep.ErrNotFound, err)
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
