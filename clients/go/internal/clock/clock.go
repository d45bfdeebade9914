// Package clock has a clock that also counts while the machine is suspended.
// The monotonic clock of package time stops then, and a lease does not.
package clock

import (
	"sync"
	"time"
)

// A Clock returns the time since an arbitrary origin.
type Clock func() time.Duration

const jumpMin = 30 * time.Millisecond

func portable() Clock {
	start := time.Now()
	return withJumps(
		func() time.Duration { return time.Since(start) },
		func() time.Duration { return time.Duration(time.Now().UnixNano()) })
}

// withJumps adds each forward jump of the wall clock, because it may be a suspension.
func withJumps(monotonic, wall Clock) Clock {
	var mu sync.Mutex
	var jumps time.Duration
	lead := wall() - monotonic()
	return func() time.Duration {
		mu.Lock()
		defer mu.Unlock()
		// Two readings enclose the wall clock's, so a pause of this thread is no jump.
		before, now, after := monotonic(), wall(), monotonic()
		if jump := now - after - lead; jump > jumpMin {
			jumps += jump
			lead += jump
		} else if lead-(now-before) > jumpMin {
			lead = now - before
		}
		return after + jumps
	}
}
