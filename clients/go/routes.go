package lockstep

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/url"
	"slices"
	"sync"
	"time"

	"lockstep.invalid/lockstep/clients/go/internal/config"
)

const addressAgeMax = 10 * time.Second

type endpoint struct {
	url  *url.URL
	next *endpoint

	// routes.mu guards these.
	addresses  []string
	lookedUpAt time.Duration
	lookUp     chan struct{} // is closed when the running look-up ends
	failure    error         // of the last look-up
}

// A route is an endpoint with one of its addresses, or with none before the look-up.
type route struct {
	*endpoint
	address string
}

func (r route) String() string {
	if r.address == "" || r.address == r.url.Hostname() {
		return r.url.String()
	}
	return r.url.String() + " at " + r.address
}

// updated replaces a missing or outdated address with the endpoint's first one.
// The caller holds routes.mu.
func (r route) updated() route {
	if len(r.addresses) > 0 && !slices.Contains(r.addresses, r.address) {
		r.address = r.addresses[0]
	}
	return r
}

// routes is the ring of all addresses. Calls stay with one until it fails.
type routes struct {
	config       config.Config
	endpoints    []*endpoint
	mu           sync.Mutex
	current      route
	renewalRoute route // the route that responded last and so has an open connection; may be empty
}

func newRoutes(urls []*url.URL, settings config.Config) *routes {
	r := &routes{config: settings}
	for _, u := range urls {
		e := &endpoint{url: u}
		if net.ParseIP(u.Hostname()) != nil {
			e.addresses, e.lookedUpAt = []string{u.Hostname()}, forever
		}
		r.endpoints = append(r.endpoints, e)
	}
	for i, e := range r.endpoints {
		e.next = r.endpoints[(i+1)%len(urls)]
	}
	r.current.endpoint = r.endpoints[0]
	return r
}

// first returns the route on which a call begins. Renewals keep their route
// until another route responds or a renewal fails.
func (r *routes) first(isRenewal bool) route {
	r.mu.Lock()
	defer r.mu.Unlock()
	if isRenewal && r.renewalRoute.endpoint != nil {
		return r.renewalRoute
	}
	return r.current
}

func (r *routes) setRenewalRoute(to route) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.renewalRoute = to
}

func (r *routes) moveTo(to route) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.current, r.renewalRoute = to, to
}

// except returns the other routes that have an address.
func (r *routes) except(one route) (others []route) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, e := range r.endpoints {
		for _, address := range e.addresses {
			if other := (route{e, address}); other != one {
				others = append(others, other)
			}
		}
	}
	return others
}

// setRenewalRouteIfEmpty lets renewals without a route use a connection that has just opened.
func (r *routes) setRenewalRouteIfEmpty(to route) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.renewalRoute.endpoint == nil {
		r.renewalRoute = to
	}
}

// clearRenewalRoute makes renewals use the current route if their own route has failed.
func (r *routes) clearRenewalRoute(failed route) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.renewalRoute.endpoint != nil && r.renewalRoute.updated() == failed.updated() {
		r.renewalRoute = route{}
	}
}

// hasOneEndpoint reports whether the nodes may be behind a balancer,
// where each new connection can lead to the same dead machine.
func (r *routes) hasOneEndpoint() bool { return len(r.endpoints) == 1 }

func (r *routes) count() (n int) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, e := range r.endpoints {
		n += max(1, len(e.addresses))
	}
	return n
}

// resolve gives the route an address. It waits for a look-up only if it has never had one.
func (r *routes) resolve(ctx context.Context, to route) (route, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	// Look up every endpoint now, because DNS may be down when a failover needs one.
	for _, e := range r.endpoints {
		r.refresh(e, addressAgeMax)
	}
	if to.addresses == nil {
		r.refresh(to.endpoint, 0)
		done := to.lookUp
		r.mu.Unlock()
		select {
		case <-done:
		case <-ctx.Done():
		}
		r.mu.Lock()
	}
	if to.addresses == nil && to.failure != nil {
		return to, fmt.Errorf("the look-up gave no address: %v", to.failure)
	} else if to.addresses == nil {
		return to, errors.New("the look-up gave no address")
	}
	return to.updated(), nil
}

// failOver returns the next route. All calls move to it, unless they have already left this one.
func (r *routes) failOver(failed route) route {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.refresh(failed.endpoint, time.Second)
	next := route{endpoint: failed.next}
	if i := slices.Index(failed.addresses, failed.address) + 1; i > 0 && i < len(failed.addresses) {
		next = route{failed.endpoint, failed.addresses[i]}
	}
	if r.current.updated() == failed.updated() {
		r.current = next
	}
	return next
}

// refresh starts a look-up if the last one is too old. The caller holds r.mu.
func (r *routes) refresh(e *endpoint, maxAge time.Duration) {
	if e.lookUp != nil || e.lookedUpAt != 0 && r.config.Now()-e.lookedUpAt < maxAge {
		return
	}
	e.lookUp = make(chan struct{})
	go func() {
		ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
		defer cancel()
		found, err := r.config.LookUp(ctx, e.url.Hostname())
		r.mu.Lock()
		defer r.mu.Unlock()
		if err == nil && len(found) > 0 {
			// DNS may rotate its answers. A stable order lets a failover reach every address.
			e.addresses = slices.DeleteFunc(e.addresses, func(a string) bool { return !slices.Contains(found, a) })
			for _, address := range found {
				if !slices.Contains(e.addresses, address) {
					e.addresses = append(e.addresses, address)
				}
			}
		}
		close(e.lookUp)
		e.lookUp, e.lookedUpAt, e.failure = nil, r.config.Now(), err
	}()
}
