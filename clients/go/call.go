package lockstep

import (
	"bytes"
	"cmp"
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"lockstep.invalid/lockstep/clients/go/internal/config"
)

const (
	answerAgeMin = time.Minute // The cluster keeps a stored answer for this long.
	attemptMin   = 100 * time.Millisecond
	retryPause   = 100 * time.Millisecond
	loginRetries = 4
	forever      = 100 * 365 * 24 * time.Hour
)

// A call is a request with all its attempts.
type call struct {
	Request
	repeatable bool          // A second application does no harm, so it needs no key.
	isUpkeep   bool          // It renews or releases.
	isRenewal  bool          // The renewer sends it.
	isHedge    bool          // It runs beside an unanswered renewal, and has one attempt.
	isProbe    bool          // Its success moves no other call to its route.
	isStream   bool          // The caller reads the body.
	limit      time.Duration // replaces the timeouts of both the call and an attempt
	grantEnd   time.Duration // the deadline of the grant that it releases

	content      []byte
	key          string
	route        route
	maybeApplied bool
	failures     map[route]error
	metPlainPort bool
	lastRefusal  *Error
	endTurn      func() // lets the next call connect; or is nil

	hasQueued        bool
	hasQueuedForLoad bool // A node has served other calls meanwhile.
}

func (k *call) isWrite() bool { return k.Method != "GET" && k.Method != "HEAD" }

func (k *call) outcome() Outcome {
	if k.maybeApplied && k.isWrite() {
		return Unknown
	}
	return NotApplied
}

// hasMissedDeadline reports whether the caller's deadline has ended a request that should be short.
// If the call has spent its time behind calls that a node has served, that node is not at fault.
func (k *call) hasMissedDeadline(ctx context.Context) bool {
	return ctx.Err() == context.DeadlineExceeded && k.Wait == 0 && !k.hasQueuedForLoad
}

func (k *call) attemptLimit(timeout, now time.Duration) time.Duration {
	if k.grantEnd != 0 && now < k.grantEnd { // A silent node must leave time for the others.
		timeout = min(timeout, k.grantEnd-now)
	}
	return cmp.Or(k.limit, timeout/3)
}

func (c *Client) send(ctx context.Context, k *call) (response *Response, err error) {
	if c.config.MissesTestNode() {
		return nil, newError("not-the-test-node", NotApplied, "%v", config.ErrNotTheTestNode)
	}
	if raw, ok := k.Body.([]byte); ok || k.Body == nil {
		k.content = slices.Clone(raw) // net/http may still read it after a timeout.
	} else if k.content, err = json.Marshal(k.Body); err != nil {
		return nil, invalid("cannot encode the body: %v", err)
	} else if hasReplacedBytes(k.content) {
		return nil, invalid("a string in the body is not UTF-8: give a []byte, in a field such as value_base64")
	}
	timeout := cmp.Or(k.limit, c.config.Timeout)
	end := c.now() + timeout + k.Wait
	if k.Wait == 0 {
		lane := c.laneOf(k)
		if !lane.tryTake() && !c.queue(ctx, k, lane, timeout) {
			return nil, k.giveUp(ctx)
		}
		defer lane.give()
	}
	if k.key = k.Header.Get("Idempotency-Key"); k.key == "" && k.isWrite() && !k.repeatable {
		session := c.sessions.take()
		k.key = session.key()
		defer func() {
			// Otherwise the clean-up may still need the stored answer.
			if err == nil || !k.maybeApplied {
				c.sessions.give(session)
			}
		}()
	}
	return c.retry(ctx, k, timeout, end)
}

func (c *Client) laneOf(k *call) slots {
	switch {
	case k.isRenewal:
		return c.renewals
	case k.isUpkeep:
		return c.upkeep
	}
	return c.calls
}

// queue reports whether the call has got a slot in time.
func (c *Client) queue(ctx context.Context, k *call, lane slots, timeout time.Duration) bool {
	served := c.servedCalls.Load()
	queued, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	hasSlot := lane.take(queued)
	k.hasQueued, k.hasQueuedForLoad = true, c.servedCalls.Load() != served
	return hasSlot
}

func (c *Client) retry(ctx context.Context, k *call, timeout, timeoutEnd time.Duration) (*Response, error) {
	k.route, k.failures = c.routes.first(k.isRenewal), map[route]error{}
	if k.isRenewal && !c.pool.hasConnection(k.route) {
		k.route = c.routes.first(false) // The node may have closed it for a restart.
	}
	if !k.isStream && k.Wait == 0 {
		c.shortCalls.Add(1)
		defer c.shortCalls.Add(-1)
	}
	end, cluster := timeoutEnd, c.cluster.current()
	for moves, logins := 0, 0; ctx.Err() == nil; {
		if k.key != "" && !k.maybeApplied {
			end = min(timeoutEnd, c.now()+answerAgeMin+k.Wait)
		}
		// An attempt without time for its response would turn a refusal into an unknown outcome.
		lastStart := end - min(timeout/10, time.Second)
		if c.now() >= lastStart {
			break
		}
		if !c.awaitTurn(ctx, k, lastStart) {
			break
		}
		c.refreshCredentials(time.Second)
		response, err := c.attempt(ctx, k, k.attemptLimit(timeout, c.now()), end-c.now())
		if err == nil {
			c.served(k)
			return response, nil
		}
		refusal, isRefusal := err.(*Error)
		if isRefusal {
			k.lastRefusal = refusal
		} else if ctx.Err() != nil {
			// Otherwise callers with short deadlines would never leave a silent node.
			if k.hasMissedDeadline(ctx) {
				c.routes.failOver(k.route)
			}
			break
		}
		k.failures[k.route] = err
		k.metPlainPort = k.metPlainPort || errors.As(err, new(tls.RecordHeaderError))
		pause := func(d time.Duration) { sleep(ctx, min(d, lastStart-c.now())) }
		switch {
		case k.isHedge && !errors.Is(err, ErrLost):
			return nil, k.giveUp(ctx)
		case !isRefusal || refusal.isOfOneNode():
			if k.isRenewal {
				c.routes.clearRenewalRoute(k.route)
			}
			k.route = c.routes.failOver(k.route)
			moves++
			if count := c.routes.count(); moves%count == 0 {
				if k.trustsNoNode() {
					return nil, k.giveUp(ctx)
				}
				left := lastStart - c.now()
				c.outage.sleep(ctx, min(left, c.backoff(ctx, k, moves/count, left)))
				if found := c.routes.first(false); !k.isUpkeep && c.pool.hasConnection(found) {
					k.route = found // Another call has found a node meanwhile.
				}
			}
		case refusal.Code == "rate-limited": // A change of nodes would evade the limit.
			pause(refusal.retryAfter() + jitter(retryPause))
		case refusal.Status == 401 && c.credentials.Renewable() && logins < loginRetries:
			pause(time.Duration(logins) * 2 * retryPause) // The file may be half written.
			logins++
			c.refreshCredentials(0)
		default:
			c.served(k)
			return nil, k.refused(refusal, cluster == "" || cluster == c.cluster.current())
		}
	}
	return nil, k.giveUp(ctx)
}

// served ignores renewals and releases, because an overloaded node may serve nothing else.
func (c *Client) served(k *call) {
	c.logChangeOfNode(k.route)
	if !k.isUpkeep {
		c.servedCalls.Add(1)
		c.outage.end()
	}
}

// backoff returns the pause after a round. A long one leaves time for a last round.
func (c *Client) backoff(ctx context.Context, k *call, round int, left time.Duration) time.Duration {
	own := jitter(min(time.Second, 25*time.Millisecond<<min(round, 6)))
	if k.isUpkeep {
		return own
	}
	if deadline, ok := ctx.Deadline(); ok {
		left = min(left, time.Until(deadline))
	}
	return max(own, min(c.outage.pause(c.now()), max(time.Second, left-time.Second/2)))
}

// hasReplacedBytes recognizes the escape that json.Marshal writes for a byte that is not UTF-8.
// It writes the character U+FFFD itself without an escape.
func hasReplacedBytes(marshaled []byte) bool {
	return bytes.Contains(bytes.ReplaceAll(marshaled, []byte(`\\`), nil), []byte(`\ufffd`))
}

func (c *Client) refreshCredentials(maxAge time.Duration) {
	changed, err := c.credentials.Refresh(c.now(), maxAge)
	if err != nil {
		c.warn("the client keeps its last credentials", "error", err)
	}
	if changed {
		c.pool.discardAll()
	}
}

// refused gives a refusal the outcome of the whole call.
func (k *call) refused(refusal *Error, sameCluster bool) error {
	// A retry with a key gets these statuses only as the stored answer to the first attempt.
	if k.key != "" && sameCluster && slices.Contains([]int{404, 409, 410, 412, 423}, refusal.Status) {
		k.maybeApplied = false
	} else if refusal.Outcome != Applied {
		refusal.Outcome = k.outcome()
	}
	return refusal
}

func (k *call) trustsNoNode() bool {
	for _, err := range k.failures {
		if !errors.As(err, new(*tls.CertificateVerificationError)) {
			return false
		}
	}
	return len(k.failures) > 0
}

func (k *call) giveUp(ctx context.Context) error {
	if ctx.Err() != nil {
		return stopped(ctx, k.outcome())
	}
	e := &Error{Code: "unreachable", Outcome: k.outcome(), cause: ErrUnavailable}
	if k.hasQueued && len(k.failures) == 0 {
		e.Message = fmt.Sprintf("the call timed out in the client's queue, behind %d calls in progress: "+
			"make fewer calls at once, raise the timeout, or check that the nodes respond", callsMax)
		return e
	}
	remedy := "check the endpoints, and that the nodes run"
	if k.metPlainPort {
		remedy = "if the port has no TLS, write the endpoint with http://, which encrypts nothing"
	}
	var tried []string
	for route, err := range k.failures {
		tried = append(tried, fmt.Sprintf("%v (%v)", route, err))
		if errors.Is(err, errForeign) {
			e.Code = "bad-response"
			remedy = "check that each endpoint is a Lockstep node, or a proxy that reaches one and passes the headers Lockstep-*"
		}
	}
	slices.Sort(tried)
	if last := k.lastRefusal; last != nil {
		e.Code, e.Status, e.Problem, remedy = last.Code, last.Status, last.Problem, "try again later"
	} else if k.trustsNoNode() { // That is a wrong setting, and no outage.
		e.cause, remedy = nil, "give the cluster's ca.crt, and use a host name of the node's certificate"
	}
	e.Message = fmt.Sprintf("no node could serve the call: %s: %s",
		cmp.Or(strings.Join(tried, ", "), "it timed out behind other calls"), remedy)
	return e
}

func (e *Error) isOfOneNode() bool {
	return slices.Contains([]int{408, 502, 503, 504}, e.Status) ||
		e.Code == "answers-full" || e.Code == "too-many-connections"
}

func (e *Error) retryAfter() time.Duration {
	var problem struct {
		Millis time.Duration `json:"retry_after_ms"`
	}
	_ = json.Unmarshal(e.Problem, &problem) // The field is only a hint.
	return problem.Millis * time.Millisecond
}

func jitter(limit time.Duration) time.Duration { return limit/2 + rand.N(limit/2) }
