//go:build linux

// Package run is the program lockstep-run. It has two processes, and each ends the
// command if the other fails. ADR 51 gives the reasons.
//
//	guard             the process that the caller knows; catches signals, and runs the check
//	└── holder        own session; holds the grant, and starts and ends the command
//	    └── command   own session
package run

import (
	"fmt"
	"runtime"
	"slices"
	"time"
)

// holderWord is the first argument of the holder. The descriptor of its link and the caller's signals follow.
const holderWord = "--as-holder"

// Main runs the guard or the holder, and returns the exit status.
func Main(arguments []string, version string, caller Signals) int {
	runtime.GOMAXPROCS(1)
	defer flush(5 * time.Second)
	self, arguments := arguments[0], arguments[1:]
	descriptor := -1
	if len(arguments) > 2 && arguments[0] == holderWord {
		if _, err := fmt.Sscan(arguments[1], &descriptor, &caller.Ignored, &caller.Blocked); err == nil {
			arguments = arguments[2:]
		}
	}
	if len(arguments) == 1 && slices.Contains([]string{"version", "--version", "-V"}, arguments[0]) {
		fmt.Println("Lockstep", version)
		return 0
	}
	call, err := parse(arguments)
	switch {
	case err != nil:
		return report(err)
	case call.wantsHelp:
		fmt.Print(help(call.verb))
		return 0
	case descriptor >= 0:
		return report(hold(call, newLink(descriptor), caller))
	}
	return report(guardHolder(self, arguments, call, caller))
}
