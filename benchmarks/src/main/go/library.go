package main

import (
	"context"
	"fmt"
	"log"
	"log/slog"
	"time"

	lockstep "lockstep.invalid/lockstep/clients/go"
)

// runLibrary holds a lock and may watch a key, with Lockstep's client. All clients list the nodes in the same order.
func (f *fleet) runLibrary(number int, watches bool) {
	var urls []string
	for _, address := range f.addresses {
		urls = append(urls, "https://"+address)
	}
	client := must(lockstep.New(lockstep.WithEndpoints(urls...), lockstep.WithCertificates(f.certificates),
		lockstep.WithLogger(slog.New(slog.DiscardHandler))))
	name := fmt.Sprint("fleet/", number)
	if watches {
		go watch(client, name)
	}
	for {
		// The work never succeeds: it ends only when the client tells it to stop.
		_ = client.WithLock(context.Background(), name, func(ctx context.Context, _ *lockstep.Grant) error {
			f.hold(ctx.Done())
			return ctx.Err()
		}, lockstep.TTL(ttl))
		time.Sleep(100 * time.Millisecond)
	}
}

func watch(client *lockstep.Client, key string) {
	for _, err := range client.Watch(context.Background(), key) {
		if err != nil {
			log.Fatal("a watch has ended: ", err)
		}
	}
}
