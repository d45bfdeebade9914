package lockstep

import (
	"sync"
	"time"
)

const (
	outagePauseMax = 5 * time.Second
	// After this time without a failure, the next one begins a new outage.
	outageMemory = time.Minute
	// In a longer outage, only one call at a time tries to connect.
	shortOutageMax = 5 * time.Second
)

// An outage is the time for which all calls have failed. It lets the pauses grow across calls.
type outage struct {
	mu               sync.Mutex
	ongoing          bool
	began, lastFault time.Duration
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

func (o *outage) isLong(now time.Duration) bool {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.ongoing && o.lastFault-o.began > shortOutageMax && now-o.lastFault <= outageMemory
}

func (o *outage) end() {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.ongoing = false
}
