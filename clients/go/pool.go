package lockstep

import (
	"context"
	"slices"
	"sync"
	"time"
)

// A route keeps this many handshakes whose requests have ended: for a renewal and a watch.
const lateHandshakesMax = 2

// A node ends a handshake that has waited this long.
const handshakeWaitMax = 10 * time.Second

// A pool has the connections without a request. While the client has a lease,
// the newest one of each route serves only renewals and releases.
type pool struct {
	client *Client
	mu     sync.Mutex
	idle   []*connection // the newest first
}

func (p *pool) reservesAgainst(k *call) bool { return !k.isUpkeep && p.client.renewer.hasLeases() }

// take returns an idle connection, or one in its handshake, or a new one.
func (p *pool) take(k *call) *connection {
	skip := p.reservesAgainst(k)
	p.mu.Lock()
	defer p.mu.Unlock()
	found := -1
	for i, c := range p.idle {
		if c.route != k.route || !c.isOpen() {
			continue
		}
		if !c.isReady() {
			// Behind a balancer, the handshake may be with a dead machine.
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

// awaitHandshake waits for a handshake whose request has ended, and returns its route if it succeeds.
// A node that has just returned serves its queue in order, so a new handshake would end later.
func (p *pool) awaitHandshake(ctx context.Context) (route, bool) {
	var late *connection
	p.mu.Lock()
	if i := slices.IndexFunc(p.idle, func(c *connection) bool { return c.isOpen() && !c.wasUsed }); i >= 0 {
		late = p.idle[i]
	}
	p.mu.Unlock()

	if late == nil {
		return route{}, false
	}
	select {
	case <-ctx.Done():
	case <-late.socket.Load().dialed:
	case <-time.After(time.Until(late.socket.Load().openedAt.Add(handshakeWaitMax))):
	}
	return late.route, late.isReady()
}

// give takes back a connection that has responded, or has not got its request.
func (p *pool) give(given *connection) {
	ready, room := given.isReady(), lateHandshakesMax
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

// refresh counts the end of a handshake as a response. It reports whether the connection is idle.
func (p *pool) refresh(c *connection) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	c.idleSince = time.Now()
	return slices.Contains(p.idle, c)
}

// distrust closes the connections to the endpoint of a failed call that have
// not responded since the given time. A balancer may have forgotten them all.
func (p *pool) distrust(k *call, since time.Time) {
	reserves, seen := p.reservesAgainst(k), map[route]bool{}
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
		c.close() // The last message of TLS can block.
	}
}
