package lockstep

import (
	"context"
	"sync"
	"time"
)

const (
	outagePauseMax = 5 * time.Second
	// After this time without a failure, the next one begins a new outage.
	outageMemory = time.Minute
	// In a longer outage, only one call at a time tries to connect.
	shortOutageMax = 5 * time.Second
	yieldPause     = time.Second
)

// An outage is the time for which all calls have failed. It lets the pauses grow across calls.
type outage struct {
	mu               sync.Mutex
	ongoing          bool
	began, lastFault time.Duration
	over             chan struct{} // is closed at the end of a long outage
	slowRoute        route         // has last accepted a connection without a handshake in time
	slowAt           time.Duration
}

// pause records a failure, and returns a random pause of up to a quarter of the outage.
func (o *outage) pause(now time.Duration) time.Duration {
	o.mu.Lock()
	defer o.mu.Unlock()
	if !o.ongoing || now-o.lastFault > outageMemory {
		o.ongoing, o.began = true, now
	}
	o.lastFault = now
	return jitter(max(time.Millisecond, min((now-o.began)/4, outagePauseMax)))
}

// slowHandshake counts slow handshakes at two nodes as a long outage, because then the nodes are overloaded.
func (o *outage) slowHandshake(at route, now time.Duration) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.slowRoute.endpoint != nil && o.slowRoute != at && now-o.slowAt < outageMemory {
		if !o.ongoing || now-o.lastFault > outageMemory {
			o.began = now
		}
		o.ongoing, o.began, o.lastFault = true, min(o.began, now-2*shortOutageMax), now
	}
	o.slowRoute, o.slowAt = at, now
}

func (o *outage) isLong(now time.Duration) bool {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.ongoing && o.lastFault-o.began > shortOutageMax && now-o.lastFault <= outageMemory
}

func (o *outage) end() {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.ongoing && o.lastFault-o.began > shortOutageMax && o.over != nil {
		close(o.over)
		o.over = nil
	}
	o.ongoing = false
}

// sleep ends early when another call has ended a long outage.
func (o *outage) sleep(ctx context.Context, d time.Duration) {
	o.mu.Lock()
	if o.over == nil {
		o.over = make(chan struct{})
	}
	over := o.over
	o.mu.Unlock()
	select {
	case <-ctx.Done():
	case <-over:
	case <-time.After(d):
	}
}

// awaitTurn keeps the calls of a client from beginning a handshake each when the nodes return.
// It reports false if the time of the call ends first.
func (c *Client) awaitTurn(ctx context.Context, k *call, lastStart time.Duration) bool {
	k.endTurn = nil
	for k.isStream && c.delaysWatches() {
		if c.now() >= lastStart || !sleep(ctx, yieldPause) {
			return false
		}
		k.route = c.routes.first(false)
	}
	if k.isUpkeep || !c.outage.isLong(c.now()) {
		return true
	}
	waiting, cancel := context.WithTimeout(ctx, lastStart-c.now())
	defer cancel()
	if !c.reconnect.tryTake() {
		if !c.reconnect.take(waiting) {
			return false
		}
		k.route = c.routes.first(false) // The previous call may have found a node.
	}
	k.endTurn = sync.OnceFunc(c.reconnect.give)
	if found, ok := c.pool.awaitHandshake(waiting); ok {
		k.route = found
	} else if waiting.Err() != nil {
		k.endTurn()
		return false
	}
	return true
}

func (c *Client) hasShortCalls() bool { return c.shortCalls.Load()+c.abandoned.Load() > 0 }

// delaysWatches lets the other calls go first after a long outage. A watch keeps its connection for itself.
func (c *Client) delaysWatches() bool {
	return int64(c.now()) < c.watchesFrom.Load() ||
		c.outage.isLong(c.now()) && c.hasShortCalls() && !c.pool.hasConnection(c.routes.first(false))
}
