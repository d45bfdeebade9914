package main

import (
	"context"
	"fmt"
	"log"
	"log/slog"
	"time"

	lockstep "lockstep.invalid/lockstep/clients/go"
)

// runLibrary holds a lock and watches a key with Lockstep's client. All clients list the nodes in the same order.
func (f *fleet) runLibrary(number int) {
	var urls []string
	for _, address := range f.addresses {
		urls = append(urls, "https://"+address)
	}
	client := must(lockstep.New(lockstep.WithEndpoints(urls...), lockstep.WithCertificates(f.certificates),
		lockstep.WithLogger(slog.New(slog.DiscardHandler))))
	name := fmt.Sprint("fleet/", number)
	go func() {
		for _, err := range client.Watch(context.Background(), name) {
			if err != nil {
				log.Fatal("a watch has ended: ", err)
			}
		}
	}()
	for {
		// The work never succeeds: it ends only when the client tells it to stop.
		_ = client.WithLock(context.Background(), name, func(ctx context.Context, _ *lockstep.Grant) error {
			f.hold(ctx.Done())
			return ctx.Err()
		}, lockstep.TTL(ttl))
		time.Sleep(100 * time.Millisecond)
	}
}
