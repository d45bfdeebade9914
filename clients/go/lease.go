package lockstep

import (
	"cmp"
	"context"
	"time"
)

const (
	defaultTTL = 15 * time.Second
	// A call waits this long for its clean-up, because the program may exit next.
	cleanUpWait = 2 * time.Second
	// A request that the cluster has not seen for this long no longer arrives.
	arrivalMax = 2 * time.Minute
)

// leased is the response to a request that creates, renews or waits with a lease.
type leased struct {
	lease  string
	token  int64
	ticket string // is set while the request waits
	expiry expiry
	period string
	due    time.Time
}

type leaseTimes struct {
	TTL        int64 `json:"ttl_ms"`
	Waited     int64 `json:"waited_ms"`
	RenewAfter int64 `json:"renew_after_ms"`
	ExpiresIn  int64 `json:"expires_in_ms"`
}

// from counts from the sending, because the response may have been slow.
func (t leaseTimes) from(sentAt time.Duration) expiry {
	at := func(ms int64) time.Duration { return sentAt + time.Duration(t.Waited+ms)*time.Millisecond }
	return expiry{time.Duration(t.TTL) * time.Millisecond, at(0), at(t.RenewAfter), at(t.ExpiresIn - t.TTL/4), at(t.ExpiresIn)}
}

func (c *Client) sendForLease(ctx context.Context, k *call) (leased, error) {
	response, err := c.send(ctx, k)
	if err != nil {
		return leased{}, err
	}
	var body struct {
		ID, Lease, Ticket string
		Period            string
		Due               time.Time
		Token             int64
		leaseTimes
	}
	if err := response.Decode(&body); err != nil || response.Status == 202 {
		return leased{ticket: body.Ticket}, err
	}
	return leased{
		lease: cmp.Or(body.Lease, body.ID), token: body.Token, expiry: body.from(response.sentAt),
		period: body.Period, due: body.Due,
	}, nil
}

func leaseRenewal(id string) Request {
	return Request{Method: "POST", Path: "/v1/leases/" + id + ":renew"}
}

func leaseDeletion(id string) Request {
	return Request{Method: "DELETE", Path: "/v1/leases/" + id}
}

func (c *Client) createLease(ctx context.Context, ttl time.Duration) (leased, error) {
	return c.create(ctx, Request{Method: "POST", Path: "/v1/leases", Body: fields{"ttl": millis(ttl)}}, ttl, leaseDeletion)
}

// create sends a request that creates a lease. After an unknown outcome it
// finds and ends that lease. A retry could take a grant that the call never got.
func (c *Client) create(ctx context.Context, request Request, ttl time.Duration, ending func(lease string) Request) (leased, error) {
	creation := &call{Request: request}
	created, err := c.sendForLease(ctx, creation)
	if err == nil || !creation.maybeApplied {
		return created, err
	}
	var stored struct{ Lease string }
	arrivalEnd := c.now() + arrivalMax
	c.cleanUp(ttl, func() bool {
		if stored.Lease == "" {
			question := Request{Method: "GET", Path: "/v1/requests/" + Escape(creation.key)}
			response, err := c.send(context.Background(), &call{Request: question})
			if details(err).Code == "request-not-found" {
				return c.now() >= arrivalEnd
			}
			if err != nil || response.Decode(&stored) != nil || stored.Lease == "" {
				return isSettled(err)
			}
		}
		return c.tryEnd(ending(stored.Lease))
	}, func() {})
	return created, err
}

// abandon ends a lease or grant, in the background if necessary.
func (c *Client) abandon(ttl time.Duration, ending Request) {
	c.abandoned.Add(1)
	c.cleanUp(ttl, func() bool { return c.tryEnd(ending) }, func() { c.abandoned.Add(-1) })
}

func (c *Client) tryEnd(ending Request) bool {
	_, err := c.send(context.Background(), &call{Request: ending, repeatable: true})
	return isSettled(err)
}

// After a 401, new credentials may arrive.
func isSettled(err error) bool { return !isTemporary(err) && details(err).Status != 401 }

// cleanUp repeats try until it reports true, the lease has expired, or the client is closed.
func (c *Client) cleanUp(ttl time.Duration, try func() bool, ended func()) {
	first, tried := context.WithCancel(context.Background())
	end := c.now() + ttl + arrivalMax
	go func() {
		defer tried()
		defer ended()
		for !try() && c.now() < end {
			tried()
			if !sleep(c.open, jitter(time.Second)) {
				return
			}
		}
	}()
	sleep(first, min(cleanUpWait, c.config.Timeout))
}
