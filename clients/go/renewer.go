package lockstep

import (
	"context"
	"encoding/json"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

const (
	// Timers stop while the machine sleeps, so the renewer reads the clock at this interval.
	tick      = 100 * time.Millisecond
	bulkMax   = 10_000
	bulkPause = time.Minute
)

// A renewer renews all leases and grants of a client, in bulk if several are due.
// Its timer runs only while the client has a lease, and never waits for the network.
type renewer struct {
	client        *Client
	bulkAllowedAt atomic.Int64
	socket        atomic.Pointer[socket] // of the last renewal

	mu      sync.Mutex
	keepers map[*keeper]bool
	stop    context.CancelFunc // ends the timer
}

func (r *renewer) add(k *keeper) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if len(r.keepers) == 0 {
		running, stop := context.WithCancel(context.Background())
		r.keepers, r.stop = map[*keeper]bool{}, stop
		go func() {
			ticks := time.Tick(tick)
			for {
				select {
				case <-running.Done():
					return
				case <-ticks:
					r.tick()
				}
			}
		}()
	}
	r.keepers[k] = true
}

func (r *renewer) remove(k *keeper) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if delete(r.keepers, k); len(r.keepers) == 0 {
		r.stop()
	}
}

func (r *renewer) hasLeases() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return len(r.keepers) > 0
}

// isIdle reports whether a tick has nothing to do. It saves most ticks a copy of the keepers.
func (r *renewer) isIdle(now time.Duration) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	for k := range r.keepers {
		if e := k.times(); now >= min(e.renewAt, e.doubtAt) || k.isOverdue() || k.running.Err() != nil {
			return false
		}
	}
	s := r.socket.Load()
	return s == nil || !s.closed.Load()
}

func (r *renewer) tick() {
	now, size := r.client.now(), 1
	if r.isIdle(now) {
		return
	}
	r.mu.Lock()
	keepers := slices.Collect(maps.Keys(r.keepers))
	r.mu.Unlock()
	// A stopping node closes the connection after a renewal. Renew at the next node at once.
	if s := r.socket.Load(); s != nil && s.closed.Load() && r.socket.CompareAndSwap(s, nil) {
		for _, k := range keepers {
			k.hurry(now)
		}
	}
	if int64(now) >= r.bulkAllowedAt.Load() {
		size = bulkMax
	}
	early := size > 1 && slices.ContainsFunc(keepers, func(k *keeper) bool { return k.isDue(now) })
	var due, unanswered []*keeper
	for _, k := range keepers {
		switch k.check(); {
		case k.running.Err() != nil:
			r.remove(k)
		case k.beginRenewal(now, early):
			due = append(due, k)
		case r.client.routes.hasOneEndpoint() && k.beginHedge(now):
			unanswered = append(unanswered, k)
		}
	}
	for batch := range slices.Chunk(due, size) {
		go r.renew(batch, false)
	}
	// A hedge is a second request beside an unanswered renewal. Send at most one per tick,
	// because many would use up the concurrent requests that renewals need.
	if len(unanswered) > 0 && len(unanswered) <= size {
		go r.renew(unanswered, true)
	}
}

func (r *renewer) renew(batch []*keeper, isHedge bool) {
	if len(batch) > 1 {
		r.renewInBulk(batch, isHedge)
		return
	}
	k := batch[0]
	renewed, err := r.client.sendForLease(k.running, r.call(k.renewal, batch, isHedge))
	k.record(renewed.expiry, err, isHedge)
}

// call limits a renewal to a third of the shortest time to expiry, to leave time for other nodes.
func (r *renewer) call(request Request, batch []*keeper, isHedge bool) *call {
	limit, now := r.client.config.Timeout, r.client.now()
	for _, k := range batch {
		limit = min(limit, (k.times().deadline-now)/3)
	}
	return &call{Request: request, repeatable: true, isUpkeep: true, isRenewal: true, isHedge: isHedge, limit: max(attemptMin, limit)}
}

type bulkResult struct {
	leaseTimes
	Lost           []json.RawMessage
	LostIncomplete bool `json:"lost_incomplete"`
	GrantsHeld     int  `json:"grants_held"`
}

// confirms reports whether the result renews the lease and shows that its grant still exists.
// A lease can outlive its grant, as after a forced release.
func (b bulkResult) confirms(k *keeper) bool {
	return b.ExpiresIn > 0 && (!k.hasGrant || len(b.Lost) == 0 && !b.LostIncomplete && b.GrantsHeld == 1)
}

// renewInBulk falls back to a single renewal for each lease that the response does not confirm.
func (r *renewer) renewInBulk(batch []*keeper, isHedge bool) {
	results, sentAt, err := r.sendBulk(batch, isHedge)
	// The user may lack the permission for leases, or a proxy may block this path.
	refused := err != nil && isSettled(err) && details(err).Code != "cancelled" || details(err).Code == "bad-response"
	if refused {
		r.bulkAllowedAt.Store(int64(r.client.now() + bulkPause))
	}
	for i, k := range batch {
		switch {
		case err != nil && !refused:
			k.record(expiry{}, err, isHedge)
		case i < len(results) && results[i].confirms(k):
			k.record(results[i].from(sentAt), nil, isHedge)
		case !isHedge:
			go r.renew(batch[i:i+1], false)
		}
	}
}

// sendBulk gives up when all keepers have stopped.
func (r *renewer) sendBulk(batch []*keeper, isHedge bool) ([]bulkResult, time.Duration, error) {
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	go func() {
		defer cancel()
		for _, k := range batch {
			select {
			case <-k.running.Done():
			case <-ctx.Done():
			}
		}
	}()
	ids := make([]string, len(batch))
	for i, k := range batch {
		ids[i] = k.lease
	}
	request := Request{Method: "POST", Path: "/v1/leases:renew", Body: fields{"ids": ids}}
	response, err := r.client.send(ctx, r.call(request, batch, isHedge))
	if err != nil {
		return nil, 0, err
	}
	var body struct{ Results []bulkResult }
	if err := response.Decode(&body); err != nil {
		return nil, 0, err
	}
	return body.Results, response.sentAt, nil
}
