package lockstep

import (
	"context"
	"slices"
	"sync"
	"time"
)

// A TLS handshake can outlast the request that started it. The pool keeps this many
// such connections per route: one for a renewal and one for a watch.
const pendingHandshakesMax = 2

// A node closes a connection whose handshake takes longer than this.
const handshakeWaitMax = 10 * time.Second

// A pool holds the idle connections. While the client has a lease, the pool
// reserves the newest connection of each route for renewals and releases.
type pool struct {
	client *Client
	mu     sync.Mutex
	idle   []*connection // the newest first
}

func (p *pool) mustLeaveReserved(k *call) bool { return !k.isUpkeep && p.client.renewer.hasLeases() }

// take returns an idle connection, or one in its handshake, or a new one.
func (p *pool) take(k *call) *connection {
	skip := p.mustLeaveReserved(k)
	p.mu.Lock()
	defer p.mu.Unlock()
	found := -1
	for i, c := range p.idle {
		if c.route != k.route || !c.isOpen() {
			continue
		}
		if !c.isReady() {
			// A single endpoint may be a balancer that sent this handshake to a dead node.
			if !p.client.routes.hasOneEndpoint() {
				found = i
			}
		} else if skip {
			skip = false
		} else {
			found = i
			break
		}
	}
	if found < 0 {
		return newConnection(p.client, k.route)
	}
	c := p.idle[found]
	p.idle = slices.Delete(p.idle, found, found+1)
	return c
}

// hasConnection reports whether a request to the route needs no new handshake.
func (p *pool) hasConnection(to route) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return slices.ContainsFunc(p.idle, func(c *connection) bool {
		return c.route.endpoint == to.endpoint && (to.address == "" || c.route == to) && c.isReady()
	})
}

// awaitHandshake waits for a handshake that an earlier request started, and returns its route.
// A restarted node serves handshakes in order of arrival, so a new one would finish later.
func (p *pool) awaitHandshake(ctx context.Context) (route, bool) {
	var pending *connection
	p.mu.Lock()
	if i := slices.IndexFunc(p.idle, func(c *connection) bool { return c.isOpen() && !c.wasUsed }); i >= 0 {
		pending = p.idle[i]
	}
	p.mu.Unlock()

	if pending == nil {
		return route{}, false
	}
	select {
	case <-ctx.Done():
	case <-pending.socket.Load().dialed:
	case <-time.After(time.Until(pending.socket.Load().openedAt.Add(handshakeWaitMax))):
	}
	return pending.route, pending.isReady()
}

// giveBack returns a connection to the pool after a response, or if it never sent its request.
func (p *pool) giveBack(given *connection) {
	ready, room := given.isReady(), pendingHandshakesMax
	if ready {
		room = callsMax
	}
	p.discard(func(c *connection) bool { return !c.isOpen() || ready && c.suspect && c.route == given.route })
	p.mu.Lock()
	for _, c := range p.idle {
		if c.route == given.route && c.isReady() == ready {
			room--
		}
	}
	keep := room > 0 && given.isOpen() && p.client.open.Err() == nil
	if keep {
		given.idleSince, given.suspect, given.wasUsed = time.Now(), false, ready
		p.idle = slices.Insert(p.idle, 0, given)
	}
	p.mu.Unlock()
	if !keep {
		given.close()
	}
}

// resetIdleTime keeps closeStale from closing a connection that has just finished its handshake.
// It reports whether the connection is in the pool.
func (p *pool) resetIdleTime(c *connection) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	c.idleSince = time.Now()
	return slices.Contains(p.idle, c)
}

// closeStale closes the idle connections to the call's endpoint that have not responded since
// the given time, because a balancer that drops one connection has often dropped them all.
// If the call must leave the reserved connection, closeStale only marks that one as suspect.
func (p *pool) closeStale(k *call, since time.Time) {
	reserves, seen := p.mustLeaveReserved(k), map[route]bool{}
	p.discard(func(c *connection) bool {
		if c.route.endpoint != k.route.endpoint || !c.isReady() {
			return false
		}
		reserved := reserves && !seen[c.route]
		seen[c.route] = true
		c.suspect = c.suspect || !c.idleSince.After(since)
		return c.suspect && !reserved
	})
}

func (p *pool) discardAll() { p.discard(func(*connection) bool { return true }) }

func (p *pool) discard(unwanted func(*connection) bool) {
	var discarded []*connection
	p.mu.Lock()
	p.idle = slices.DeleteFunc(p.idle, func(c *connection) bool {
		if !unwanted(c) {
			return false
		}
		discarded = append(discarded, c)
		return true
	})
	p.mu.Unlock()
	for _, c := range discarded {
		c.close() // Sending the TLS close_notify can block, so this runs outside the lock.
	}
}
