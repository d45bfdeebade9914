//go:build linux && static

// Lockstep-run runs a command under a lock, a permit, a leadership or a claim.
// Build it with the script in this folder, which has the options that the linker needs.
package main

import (
	"os"
	_ "unsafe" // for go:linkname

	"lockstep.invalid/lockstep/clients/go/internal/run"
)

var version = "(not packaged)"

// The command must inherit the signals that the caller ignores and blocks. Go's runtime
// changes both before main, and has no API for the earlier state. TransparencyIT fails
// if a release of Go changes one of these variables.

//go:linkname handlersAtStart runtime.fwdSig
var handlersAtStart [65]uintptr

//go:linkname blockedAtStart runtime.initSigmask
var blockedAtStart [2]uint32

//go:linkname signalTable runtime.sigtable
var signalTable [65]struct {
	flags int32
	name  string
}

func main() {
	const ignore, notify, firstRealTime = 1, 1, 34
	caller := run.Signals{Blocked: uint64(blockedAtStart[1])<<32 | uint64(blockedAtStart[0])}
	for number := 1; number < len(handlersAtStart); number++ {
		if handlersAtStart[number] == ignore {
			caller.Ignored |= 1 << (number - 1)
		}
	}
	// The runtime reserves the signals 32 to 34 for a C library, which this program lacks.
	for number := firstRealTime - 2; number <= firstRealTime; number++ {
		signalTable[number].flags |= notify
	}
	os.Exit(run.Main(os.Args, version, caller))
}
