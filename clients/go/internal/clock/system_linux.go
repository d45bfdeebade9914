package clock

import (
	"syscall"
	"time"
	"unsafe"
)

// System returns CLOCK_BOOTTIME, unless a sandbox hides it.
func System() Clock {
	if bootTime() == 0 {
		return portable()
	}
	return bootTime
}

func bootTime() time.Duration {
	const clockBoottime = 7
	var now syscall.Timespec
	syscall.RawSyscall(syscall.SYS_CLOCK_GETTIME, clockBoottime, uintptr(unsafe.Pointer(&now)), 0)
	return time.Duration(now.Nano())
}
