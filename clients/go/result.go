package lockstep

import (
	"context"
	"errors"
	"fmt"
	"regexp"
)

const succeeded = "success"

var notASCII = regexp.MustCompile(`[^ -~]`)

// result returns the value of Lockstep-Result. It has no message, because all readers of the name see it.
func (g *Grant) result(ctx context.Context, err error) string {
	_ = g.keeper.check() // It ends ctx if the process was paused for too long.
	if run := g.of.client.config.Run; run != nil && run.Result != "" {
		return run.Result
	}
	var exit interface{ ExitCode() int }
	switch cause := context.Cause(ctx); {
	case cause != nil && g.keeper.isOverdue():
		return "stopped;max-hold"
	case errors.Is(cause, ErrClosed):
		return "stopped;closed"
	case errors.Is(cause, ErrInDoubt) || errors.Is(cause, ErrLost):
		return "stopped;doubt"
	case cause != nil:
		return "stopped;cancelled"
	case err == nil:
		return succeeded
	case errors.As(err, &exit):
		return fmt.Sprint("failure;exit status ", exit.ExitCode())
	}
	return fmt.Sprintf("failure;%.64s", notASCII.ReplaceAllString(fmt.Sprintf("%T", err), "?"))
}
