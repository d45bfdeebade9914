//go:build !linux

package clock

// System returns the monotonic clock plus the forward jumps of the wall clock.
func System() Clock {
	return portable()
}
