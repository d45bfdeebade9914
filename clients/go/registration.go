package lockstep

import (
	"context"
	"errors"
	"slices"
	"time"
)

// A Registration is a key that lives as long as the program.
type Registration struct {
	client *Client
	key    string
	value  []byte
	ttl    time.Duration
	cancel context.CancelFunc
	done   chan struct{}

	lease    string
	keeper   *keeper // is nil without a lease
	revision int64   // that of the last successful write
	isTaken  bool    // Another client has taken the key off the lease.
}

// Register writes a key that ends with Close, or ttl after the death of the
// program. The client writes the key again if it expires in an outage or is
// deleted, if a restore has undone the write, or if the key changes on its lease.
// The context limits only the first write.
func (c *Client) Register(ctx context.Context, key string, value []byte, ttl time.Duration) (*Registration, error) {
	ctx, cancel := c.whileOpen(ctx)
	defer cancel()
	r := &Registration{client: c, key: key, value: slices.Clone(value), ttl: ttl, done: make(chan struct{})}
	// Without the permission to read, the client would never notice a deletion.
	if _, err := c.Get(ctx, key); err != nil && !errors.Is(err, ErrNotFound) {
		return nil, err
	}
	if err := r.write(ctx); err != nil {
		return nil, err
	}
	ctx, r.cancel = context.WithCancel(c.open)
	c.registrations.Store(r, nil)
	go r.maintain(ctx)
	return r, nil
}

// Close deletes the key, unless another client has written it since.
// During an outage it returns first, and the key expires.
func (r *Registration) Close() {
	r.cancel()
	<-r.done
}

// write puts the key on a new lease, and only then ends the old one.
func (r *Registration) write(ctx context.Context) error {
	c := r.client
	created, err := c.createLease(ctx, r.ttl)
	if err != nil {
		return err
	}
	keeper := c.keep(context.Background(), "the registration", created, nil)
	lease := created.lease
	revision, err := c.Put(ctx, r.key, r.value, func(w *write) { w.Query.Set("lease", created.lease) })
	if err == nil {
		keeper, lease, r.keeper, r.lease = r.keeper, r.lease, keeper, lease
		r.revision = revision
	}
	r.endLease(keeper, lease)
	return err
}

func (r *Registration) endLease(keeper *keeper, lease string) {
	if keeper != nil {
		keeper.stop()
		r.client.abandon(r.ttl, leaseDeletion(lease))
	}
}

func (r *Registration) maintain(ctx context.Context) {
	defer close(r.done)
	defer r.client.registrations.Delete(r)
	for sleep(ctx, min(r.ttl, defaultTTL)/3) {
		if r.keeper.lost.Err() == nil && !r.needsRepair(ctx) {
			continue
		}
		if err := r.write(ctx); err != nil && ctx.Err() == nil {
			r.client.warn("the key is not registered, and the client keeps trying", "key", r.key, "error", err)
		}
	}
	r.endLease(r.keeper, r.lease)
}

// needsRepair leaves a later write that has taken the key off the lease, so
// that two clients do not fight over the key.
func (r *Registration) needsRepair(ctx context.Context) bool {
	found, err := r.client.Get(ctx, r.key)
	if err != nil {
		return errors.Is(err, ErrNotFound)
	}
	isTaken := found.ModRevision > r.revision && found.Lease != r.lease
	if isTaken && !r.isTaken {
		r.client.warn("another client has written the key: give each instance its own key", "key", r.key)
	}
	r.isTaken = isTaken
	return found.ModRevision < r.revision || found.ModRevision > r.revision && found.Lease == r.lease
}
