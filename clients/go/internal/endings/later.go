package main

import (
	"context"
	"time"

	lockstep "lockstep.invalid/lockstep/clients/go"
)

func init() {
	prepare = func() {
		if ending == "max-hold" {
			options = append(options, lockstep.MaxHold(3*time.Second))
		}
		forms["election.run"] = func(ctx context.Context) error { return client.Campaign(ctx, name, work, options...) }
		forms["once"] = func(ctx context.Context) error {
			_, err := client.OnceFor(ctx, name, "p", func(ctx context.Context, grant *lockstep.Grant) error {
				if err := work(ctx, grant); ctx.Err() == nil {
					return err
				}
				return nil // The client must not take this for a success.
			}, options...)
			return err
		}
	}
}
