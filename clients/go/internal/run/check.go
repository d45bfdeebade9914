//go:build linux

package run

import (
	"fmt"
	"os"
	"strings"
	"syscall"
	"time"
)

// A check runs the user's check of a leader at intervals, and counts its failures in a row.
// It belongs to the guard, so that the holder's descendants are only those of the command.
type check struct {
	call     *call
	token    int64
	due      <-chan time.Time // the next start, or the timeout of the running check; nil before the first and after the last
	pid      int              // of the running check, or 0
	failures int              // in a row
}

// checkWords returns nil if the script needs a shell, and there is none.
func checkWords(script string) []string {
	if exists(shell) {
		return []string{shell, "-c", script}
	} else if strings.ContainsAny(script, "\"'`\\$|&;<>()*\n") {
		return nil
	}
	return strings.Fields(script)
}

func (k *check) begin(token int64) {
	if k.call.has("--check") {
		k.token, k.due = token, time.After(k.call.checkInterval)
	}
}

func (k *check) advance(holder *link) {
	if k.pid != 0 {
		k.finish("took longer than "+formatDuration(k.call.checkTimeout), holder)
	} else if err := k.start(); err != nil {
		k.finish("could not start: "+err.Error(), holder)
	}
}

func (k *check) start() error {
	input, end, err := os.Pipe()
	if err != nil {
		return err
	}
	defer input.Close()
	end.Close()
	files := []uintptr{input.Fd(), 2, 2}
	if null, err := os.OpenFile(os.DevNull, os.O_WRONLY, 0); err == nil {
		defer null.Close()
		files[1] = null.Fd()
	}
	words := checkWords(k.call.values["--check"])
	if words == nil {
		return fmt.Errorf("%s is missing", shell)
	}
	variables := map[string]string{"LOCKSTEP_LOCK_NAME": k.call.name, "LOCKSTEP_LOCK_TOKEN": fmt.Sprint(k.token)}
	k.pid, err = startProgram(words, variables, files, 0)
	k.due = time.After(k.call.checkTimeout)
	return err
}

func (k *check) exited(status int, holder *link) {
	k.pid = 0
	if status == 0 {
		k.failures, k.due = 0, time.After(k.call.checkInterval)
	} else {
		k.finish(fmt.Sprint("exited with status ", status), holder)
	}
}

func (k *check) finish(failure string, holder *link) {
	k.stop()
	k.failures++
	warn("the check %s (failure %d of %d)", failure, k.failures, k.call.checkFailures)
	if k.failures < k.call.checkFailures {
		k.due = time.After(k.call.checkInterval)
	} else {
		go holder.send(unhealthyMessage, int64(k.failures))
	}
}

func (k *check) stop() {
	if k.pid != 0 {
		_ = syscall.Kill(-k.pid, syscall.SIGKILL) // It may just have exited.
	}
	k.pid, k.due = 0, nil
}
