// Endings is the Go program of the table of endings. EndingsIT describes its arguments and lines.
package main

import (
	"context"
	"errors"
	"fmt"
	"log"
	"os"
	"os/signal"
	"syscall"
	"time"

	lockstep "lockstep.invalid/lockstep/clients/go"
)

var (
	form, ending, name = os.Args[1], os.Args[2], os.Args[3]
	client             *lockstep.Client
	options            []lockstep.GrantOption
	cancel             context.CancelCauseFunc
	hasWorked          bool
)

var forms = map[string]func(context.Context) error{
	"lock":      func(ctx context.Context) error { return client.WithLock(ctx, name, work, options...) },
	"semaphore": func(ctx context.Context) error { return client.WithPermit(ctx, name, 1, work, options...) },
	"election":  func(ctx context.Context) error { return client.WithLeadership(ctx, name, work, options...) },
	"lock.nested": func(ctx context.Context) error {
		return client.WithLock(ctx, name, func(ctx context.Context, _ *lockstep.Grant) error {
			return client.WithLock(ctx, name+"/inner", work, lockstep.TTL(time.Hour))
		}, options...)
	},
}

// prepare adds the forms and options of later releases.
var prepare = func() {}

func main() {
	ttl, err := time.ParseDuration(os.Args[4] + "s")
	if err == nil {
		client, err = lockstep.New()
	}
	if err != nil {
		log.Fatal(err)
	}
	options = append(options, lockstep.TTL(ttl))
	prepare()
	signals := make(chan os.Signal, 1)
	signal.Notify(signals, syscall.SIGTERM)
	go func() {
		<-signals
		client.Close()
		os.Exit(0)
	}()
	var ctx context.Context
	ctx, cancel = context.WithCancelCause(context.Background())
	fmt.Println("caller", describe(forms[form](ctx)))
}

func work(ctx context.Context, grant *lockstep.Grant) error {
	if hasWorked {
		fmt.Println("again")
		cancel(nil)
		return nil
	}
	hasWorked = true
	fmt.Println("working")
	defer fmt.Println("ended")
	switch ending {
	case "return":
		return nil
	case "exception":
		return errors.New("own")
	case "cancel":
		cancel(nil)
	case "timeout":
		cancel(context.DeadlineExceeded)
	case "close":
		go client.Close()
	}
	<-ctx.Done()
	fmt.Printf("told context %s, check %s\n", describe(context.Cause(ctx)), describe(grant.Check()))
	if ending == "exit" {
		client.Close()
		os.Exit(3)
	}
	time.Sleep(time.Second) // The work cleans up.
	return ctx.Err()
}

func describe(err error) string {
	var failure *lockstep.Error
	switch {
	case err == nil:
		return "ok"
	case errors.As(err, &failure):
		return failure.Code
	case errors.Is(err, lockstep.ErrClosed):
		return "closed"
	case errors.Is(err, context.DeadlineExceeded):
		return "DeadlineExceeded"
	case errors.Is(err, context.Canceled):
		return "Canceled"
	}
	return err.Error()
}
