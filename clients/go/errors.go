package lockstep

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
)

// An Outcome says whether a failed call has changed the cluster.
type Outcome string

// After Unknown, read the state before you repeat a write.
const (
	Applied    Outcome = "applied"
	NotApplied Outcome = "not_applied"
	Unknown    Outcome = "unknown"
)

// Each of these matches a family of [Error] codes in [errors.Is].
var (
	ErrBusy        = errors.New("lockstep: another client has the grant")
	ErrInDoubt     = errors.New("lockstep: the grant is in doubt")
	ErrLost        = errors.New("lockstep: the grant has ended")
	ErrDeadlock    = errors.New("lockstep: the wait is part of a deadlock")
	ErrCondition   = errors.New("lockstep: the condition does not hold")
	ErrNotFound    = errors.New("lockstep: not found")
	ErrUnavailable = errors.New("lockstep: no node could serve the call in time")
	ErrClosed      = errors.New("lockstep: the client is closed")
)

// ErrAfterWork matches the error of a call whose function has returned nil, but whose
// grant was lost or could not be released. A retry would repeat the finished work.
var ErrAfterWork = errors.New("lockstep: the function has succeeded before the failure")

// An Error is the failure of a call, after all retries that were safe.
type Error struct {
	Code    string // of the HTTP API or of the client; it never changes its meaning
	Outcome Outcome
	Message string
	Status  int             // of the response, or 0
	Problem json.RawMessage // the body of the response, with fields such as "holder"
	cause   error

	afterWork bool
}

func (e *Error) Error() string { return "lockstep: " + e.Code + ": " + e.Message }

// Unwrap returns the cause, such as the error of a context.
func (e *Error) Unwrap() error { return e.cause }

// Is reports whether target stands for the family of the error's code.
func (e *Error) Is(target error) bool {
	if target == ErrAfterWork {
		return e.afterWork
	}
	switch e.Code {
	case "lock-held", "period-running":
		return target == ErrBusy
	case "grant-in-doubt":
		return target == ErrInDoubt
	case "grant-lost", "grant-forgotten", "not-holder", "stale-token",
		"lease-expired", "lease-not-found", "ticket-ended", "ticket-not-found":
		return target == ErrLost
	case "deadlock":
		return target == ErrDeadlock
	case "revision-mismatch", "key-exists", "key-missing", "out-of-bounds":
		return target == ErrCondition
	case "key-not-found", "election-vacant":
		return target == ErrNotFound
	}
	return false
}

func newError(code string, outcome Outcome, format string, args ...any) *Error {
	return &Error{Code: code, Outcome: outcome, Message: fmt.Sprintf(format, args...)}
}

func invalid(format string, args ...any) error {
	return newError("invalid-argument", NotApplied, format, args...)
}

// stopped returns the error of a call whose context has ended.
func stopped(ctx context.Context, outcome Outcome) error {
	cause := context.Cause(ctx)
	if cause == ErrClosed {
		return &Error{Code: "closed", Outcome: outcome, Message: "the client is closed: create a new one", cause: cause}
	}
	return &Error{Code: "cancelled", Outcome: outcome, Message: cause.Error(), cause: errors.Join(ctx.Err(), cause)}
}

// details returns the Error in err, or an empty one.
func details(err error) *Error {
	e := new(Error)
	errors.As(err, &e)
	return e
}

// isTemporary reports whether the same call may succeed later.
func isTemporary(err error) bool {
	e := details(err)
	return e.cause == ErrUnavailable || e.Status >= 500
}
