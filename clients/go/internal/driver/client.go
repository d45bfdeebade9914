package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	lockstep "lockstep.invalid/lockstep/clients/go"
	"lockstep.invalid/lockstep/clients/go/internal/config"
)

type client struct {
	*lockstep.Client
	jumped  atomic.Int64
	lookUps atomic.Pointer[command]
	tasks   sync.Map
}

func connect(cmd command) (c *client, err error) {
	c = new(client)
	c.lookUps.Store(new(command))
	c.Client, err = lockstep.New(
		lockstep.WithEndpoints(cmd.Endpoints...),
		lockstep.WithTimeout(cmd.Timeout.duration()),
		lockstep.WithCertificates(cmd.Certificates),
		lockstep.WithTokenFile(cmd.TokenFile),
		lockstep.WithLogger(nil),
		func(settings *config.Config) {
			settings.Now = c.now
			settings.LookUp = func(_ context.Context, host string) ([]string, error) {
				mode := c.lookUps.Load()
				time.Sleep(mode.Delay.duration())
				if mode.Fail || host != cmd.Host {
					return nil, errors.New("unknown host")
				}
				return cmd.Addresses, nil
			}
		})
	return c, err
}

func (c *client) now() time.Duration { return bootTime() + time.Duration(c.jumped.Load()) }

func (c *client) perform(cmd command, result message) error {
	known, _ := c.tasks.LoadOrStore(cmd.Handle, newTask(c, cmd))
	t, ctx, key := known.(*task), context.Background(), cmd.Key+string(cmd.KeyBytes)
	switch cmd.Do {
	case "acquire":
		return t.acquire(cmd, result)
	case "release":
		t.leave()
		return <-t.ended
	case "lead":
		return t.lead(cmd)
	case "use":
		return t.use(cmd, result)
	case "leave", "finish_work":
		t.leave()
	case "cancel", "interrupt":
		t.cancel(errInterrupt)
	case "state", "inspect", "jump_clock":
		c.jumped.Add(int64(cmd.Jump.duration()))
		result["state"] = t.state()
		result["block"] = t.block.Load()
	case "look_ups":
		c.lookUps.Store(&cmd)
	case "crowd":
		return atOnce(cmd.Count, func() error {
			if c.hold(ctx, cmd, func(context.Context, *lockstep.Grant) error { return nil }) == nil {
				return errors.New("a caller got the busy grant")
			}
			return nil
		})
	case "put", "put_many":
		return atOnce(max(1, cmd.Count), func() error {
			_, err := c.Put(ctx, key, append([]byte(cmd.Value), cmd.ValueBytes...))
			return err
		})
	case "get":
		found, err := c.Get(ctx, key)
		result["value"], result["value_base64"] = string(found.Value), found.Value
		return err
	case "add":
		return c.add(ctx, key, cmd.Delta, result)
	case "watch":
		go t.watch(cmd.Prefix)
	case "close":
		c.Close()
		for _, t := range c.tasks.Range {
			t.(*task).leave()
		}
	default:
		return fmt.Errorf("unknown command %q", cmd.Do)
	}
	return nil
}

func (c *client) hold(ctx context.Context, cmd command, work lockstep.Work) error {
	options := []lockstep.GrantOption{lockstep.TTL(cmd.TTL.duration())}
	if !cmd.Endless {
		options = append(options, lockstep.MaxWait(cmd.Wait.duration()))
	}
	switch cmd.Kind {
	case "lock":
		return c.WithLock(ctx, cmd.Name, work, options...)
	case "shared":
		return c.WithLock(ctx, cmd.Name, work, append(options, lockstep.Shared())...)
	case "locks":
		return c.WithLocks(ctx, []string{cmd.Name, cmd.Name + "-2"}, work, options...)
	case "once":
		ran, err := c.OnceFor(ctx, cmd.Name, "p", work, options...)
		if !ran && err == nil {
			return lockstep.ErrBusy
		}
		return err
	case "semaphore":
		return c.WithPermit(ctx, cmd.Name, 1, work, options...)
	case "election":
		return c.WithLeadership(ctx, cmd.Name, work, options...)
	}
	return fmt.Errorf("unknown kind %q", cmd.Kind)
}

func (c *client) add(ctx context.Context, key string, delta int, result message) error {
	path := "/v1/counters/" + lockstep.Escape(key) + ":add"
	response, err := c.Do(ctx, lockstep.Request{Method: "POST", Path: path, Body: message{"delta": delta}})
	if err != nil {
		return err
	}
	var sum struct{ Value json.Number }
	err = response.Decode(&sum)
	result["value"] = sum.Value
	return err
}

func atOnce(count int, action func() error) error {
	errs := make([]error, count)
	var group sync.WaitGroup
	for i := range errs {
		group.Go(func() { errs[i] = action() })
	}
	group.Wait()
	return errors.Join(errs...)
}
