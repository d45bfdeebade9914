package lockstep

import (
	"context"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"strings"
	"time"
)

// A poll is short, so that the client soon leaves a node that has become silent.
const pollMax = 5 * time.Second

// A request can name this many grants of its caller.
const holdingMax = 16

// A kind has the words of the HTTP API for one type of grant.
type kind struct{ name, acquire, release, noun string }

var (
	lockKind      = kind{"lock", "acquire", "release", "the lock"}
	semaphoreKind = kind{"semaphore", "acquire", "release", "the permit of"}
	electionKind  = kind{"election", "campaign", "resign", "the leadership of"}
	onceKind      = kind{"once", "claim", "", "the claim of"}
)

// An acquisition gets one grant, at once or after a wait in the queue.
type acquisition struct {
	client    *Client
	kind      kind
	name      string
	ttl, wait time.Duration
	fields    fields
	schedule  *Schedule

	header         http.Header // has the options that are no fields of the body
	maxHold        time.Duration
	failOnDeadlock bool

	end    time.Duration // of the wait
	queued bool          // The client has created the lease, so a release does not end it.
	warned bool
	hasRun bool // The client has called the work.
}

func (a *acquisition) subject() string { return fmt.Sprintf("%s %q", a.kind.noun, a.name) }

func (a *acquisition) path() string {
	if a.kind == onceKind {
		return "/v1/once/" + Escape(a.name)
	}
	return "/v1/" + a.kind.name + "s/" + Escape(a.name)
}

func (a *acquisition) left() time.Duration { return a.end - a.client.now() }

func (a *acquisition) post(verb string, body fields) Request {
	return Request{Method: "POST", Path: a.path() + ":" + verb, Body: body}
}

func (a *acquisition) request(body fields) Request {
	maps.Copy(body, a.fields)
	request := a.post(a.kind.acquire, body)
	if request.Header = a.header.Clone(); a.wait > 0 {
		request.Header.Set("Lockstep-Waiting", "true")
	}
	if a.fields["names"] != nil {
		request.Path = "/v1/locks:acquire"
	}
	return request
}

// renewal renews the grant itself, because its lease can outlive a forced release.
func (a *acquisition) renewal(lease string) Request {
	if a.kind == onceKind {
		return leaseRenewal(lease)
	}
	return a.post("renew", fields{"lease": lease})
}

func (a *acquisition) release(lease string) Request {
	if a.kind == onceKind {
		return leaseDeletion(lease)
	}
	return a.post(a.kind.release, fields{"lease": lease})
}

func (a *acquisition) abandon(lease string) {
	if a.queued {
		a.client.abandon(a.ttl, leaseDeletion(lease))
	} else {
		a.client.abandon(a.ttl, a.release(lease))
	}
}

func (a *acquisition) acquire(ctx context.Context) (granted leased, err error) {
	a.end = a.client.now() + min(a.wait, forever)
	for pause := retryPause; ; pause = min(2*pause, pollMax) {
		a.awaitCleanUps(ctx)
		if a.queued {
			granted, err = a.queue(ctx)
		} else { // This needs only one request, and no permission for leases.
			granted, err = a.client.create(ctx, a.request(fields{"ttl": millis(a.ttl)}), a.ttl, a.release)
		}
		if err == nil {
			if err = a.confirm(ctx, &granted); err == nil {
				return granted, nil
			}
			a.abandon(granted.lease)
		}
		if run := a.client.config.Run; run != nil {
			run.Refused(err)
		}
		switch {
		case a.left() <= 0:
			return granted, err
		case details(err).Code == "period-running": // A period has no queue, so the client asks again.
			a.keepDue(err)
			sleep(ctx, min(a.left(), jitter(pause)))
		case details(err).Is(ErrBusy): // errors.Is would also match the cause of a context.
			a.queued = true
		case isTemporary(err) || details(err).Is(ErrLost):
			a.pause(ctx, err)
		default:
			return granted, err
		}
	}
}

// awaitCleanUps lets the release of a lost grant find the first node after a long outage.
// Otherwise the client would queue behind its own grant, which takes a lease and a second connection.
func (a *acquisition) awaitCleanUps(ctx context.Context) {
	c := a.client
	for c.abandoned.Load() > 0 && c.outage.isLong(c.now()) && a.left() > c.config.Timeout && ctx.Err() == nil {
		c.outage.sleep(ctx, yieldPause)
	}
}

// confirm renews a grant that has arrived too late to be relied on.
func (a *acquisition) confirm(ctx context.Context, granted *leased) error {
	if a.client.now() >= granted.expiry.doubtAt {
		renewed, err := a.client.sendForLease(ctx, &call{Request: a.renewal(granted.lease), repeatable: true, isUpkeep: true})
		if err != nil {
			return err
		}
		if granted.expiry = renewed.expiry; a.client.now() >= granted.expiry.doubtAt {
			return lostError(a.subject(), "the cluster responds too slowly: give a longer TTL")
		}
	}
	if ctx.Err() != nil {
		return stopped(ctx, Unknown)
	}
	return nil
}

// queue waits with a lease and a durable ticket, so its position survives failed nodes.
// Deleting the lease cancels the wait, also for a request that arrives late.
func (a *acquisition) queue(ctx context.Context) (leased, error) {
	c := a.client
	// The cluster must see each wait that can be part of a deadlock.
	if len(c.heldIn(ctx)) == 0 {
		turns, leave := c.lines.join(a.path())
		defer leave()
		waiting, cancel := context.WithTimeout(ctx, a.left())
		defer cancel()
		if !turns.take(waiting) {
			return leased{}, a.notGranted(ctx)
		}
		defer turns.give()
	}
	created, err := c.createLease(ctx, a.ttl)
	if err != nil {
		return created, err
	}
	position := c.keep(ctx, "the position in the queue for "+a.subject(), created, nil)
	granted, err := a.awaitGrant(ctx, created.lease)
	position.stop()
	if err != nil {
		a.abandon(created.lease)
	}
	granted.expiry = position.times()
	return granted, err
}

func (a *acquisition) awaitGrant(ctx context.Context, lease string) (leased, error) {
	newUntil := a.client.now() + pollMax
	for ticket := ""; ; {
		polled, err := a.poll(ctx, lease, ticket, a.client.now() < newUntil)
		switch {
		case isTemporary(err) && a.left() > 0:
			a.pause(ctx, err)
		case err != nil:
			return polled, err
		case polled.ticket == "" && ticket != "" && a.schedule != nil && polled.due.IsZero():
			ticket = "" // A ticket has no due time. A repeated acquire returns the same grant with it.
		case polled.ticket == "":
			return polled, nil
		case a.left() <= 0:
			return polled, a.notGranted(ctx)
		default:
			ticket = polled.ticket
		}
	}
}

// poll enters the queue or asks for the ticket. Without a free slot it waits here, not at the node.
func (a *acquisition) poll(ctx context.Context, lease, ticket string, isNew bool) (leased, error) {
	var wait time.Duration
	if a.client.polls.tryTake() {
		defer a.client.polls.give()
		wait = max(0, min(a.left(), pollMax))
	} else if isNew && a.client.newPolls.tryTake() {
		defer a.client.newPolls.give()
		wait = max(0, min(a.left(), pollMax))
	} else if ticket != "" {
		sleep(ctx, min(a.left(), jitter(time.Second)))
	}
	request := Request{Method: "GET", Path: a.path(), Query: url.Values{"ticket": {ticket}, "wait": {millis(wait)}}}
	if ticket == "" {
		request = a.request(fields{"lease": lease, "keep": true, "wait": millis(wait)})
		maps.Copy(request.Header, a.deadlockHeader(ctx))
	}
	request.Wait = wait
	return a.client.sendForLease(ctx, &call{Request: request})
}

func (a *acquisition) deadlockHeader(ctx context.Context) http.Header {
	header := http.Header{}
	if held := a.client.heldIn(ctx); held != nil {
		header.Set("Lockstep-Holding", strings.Join(held[:min(len(held), holdingMax)], ","))
	}
	if a.failOnDeadlock {
		header.Set("Lockstep-On-Deadlock", "fail")
	}
	return header
}

func (a *acquisition) pause(ctx context.Context, err error) {
	if !a.warned {
		a.warned = true
		a.client.warn("the wait goes on after a failure", a.kind.name, a.name, "error", err)
	}
	a.client.outage.sleep(ctx, min(a.left(), max(retryPause, a.client.outage.pause(a.client.now()))))
}

func (a *acquisition) notGranted(ctx context.Context) error {
	if ctx.Err() != nil {
		return stopped(ctx, NotApplied)
	}
	return newError("lock-held", NotApplied, "%s was not free within %v", a.subject(), a.wait)
}
