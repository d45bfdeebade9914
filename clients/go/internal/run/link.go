//go:build linux

package run

import (
	"bufio"
	"fmt"
	"os"
	"syscall"
)

// The kinds of messages. Each has one number.
const (
	// From the holder:
	deadlineMessage = "deadline" // The grant lasts until this time.
	startedMessage  = "started"  // The command runs with this token.
	doneMessage     = "done"     // No process of the command is left.

	// From the guard:
	seenMessage      = "seen"      // The guard knows this deadline, so it is not stopped.
	signalMessage    = "signal"    // The guard has received this signal.
	unhealthyMessage = "unhealthy" // The check has failed this many times in a row.
)

type message struct {
	kind   string
	number int64
}

// A link is one end of the socket between the guard and the holder.
type link struct {
	socket   *os.File
	received chan message // is closed when the other process has ended
}

func newLink(descriptor int) *link {
	syscall.CloseOnExec(descriptor)
	_ = syscall.SetNonblock(descriptor, true) // It only saves a thread.
	l := &link{os.NewFile(uintptr(descriptor), "link"), make(chan message)}
	go func() {
		defer close(l.received)
		for lines := bufio.NewScanner(l.socket); lines.Scan(); {
			var m message
			_, _ = fmt.Sscan(lines.Text(), &m.kind, &m.number) // This program has written the line.
			l.received <- m
		}
	}()
	return l
}

// send ignores a failure, because the end of received reports it.
func (l *link) send(kind string, number int64) { fmt.Fprintln(l.socket, kind, number) }
