//go:build linux

package run

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"
)

// The child writes its id after it has got its session and its environment.
const (
	child    = ` sh -c 'echo $$ > "$0"; exec sleep 600' "$0"`
	detached = "env -i setsid" + child + " &"
	daemon   = "env -u LOCKSTEP_RUN setsid --fork" + child + ";"
	hidden   = "env -i setsid --fork" + child + ";"
)

func TestChildStaysWithTheCommandOnlyIfASignalHasTakenItsParent(t *testing.T) {
	killFirst := func(c *command) { c.signalFirst(syscall.SIGKILL) }
	interrupt := func(c *command) { c.signalGroup(syscall.SIGTERM) }
	notify := func(c *command) { c.signalFirst(syscall.SIGUSR1) }
	tests := []struct {
		name, script string
		age          time.Duration // of the child at the end of the first process
		end          func(*command)
		stays        bool
	}{
		{"interruption", detached, 0, interrupt, true},
		{"interruption that the command handles", "trap 'exit 0' TERM;" + detached, 0, interrupt, true},
		{"death", detached, 0, killFirst, true},
		{"death, and an old child without the id", "env -u LOCKSTEP_RUN setsid" + child + " &", time.Hour, killFirst, true},
		{"status of a signal", "trap 'exit 137' USR1;" + detached, time.Hour, notify, true},
		{"death of another signal", detached, time.Hour, func(c *command) { c.signalFirst(syscall.SIGPIPE) }, true},
		{"wrong usage of git", "trap 'exit 129' USR1;" + detached, time.Hour, notify, false},
		{"broken pipe in a script", "trap 'exit 141' USR1;" + detached, time.Hour, notify, false},
		{"status of the program's own", "trap 'exit 150' USR1;" + detached, time.Hour, notify, false},
		{"new hidden daemon and status of a signal", "trap 'exit 137' USR1;" + hidden, 0, notify, false},
		{"new hidden daemon and death that a trap can precede", hidden, 0, func(c *command) { c.signalFirst(syscall.SIGTERM) }, false},
		{"success", "trap 'exit 0' USR1;" + detached, 0, notify, false},
		{"daemon and interruption", hidden, 0, interrupt, false},
		{"old daemon and death", hidden, time.Hour, killFirst, false},
		{"new daemon and death", daemon, 0, killFirst, false},
	}
	all, err := adoptOrphans()
	if err != nil {
		t.Fatal(err)
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			// The clock stands still at the start, so each process is new until the test moves it.
			clock, present := now, now()
			now = func() time.Duration { return present }
			defer func() { now = clock }()
			c, pid := startScript(t, all, test.script)
			c.poll()
			present += test.age
			test.end(c)
			await(t, func() bool { return c.poll().hasExited })
			if test.stays {
				present += time.Hour
				if c.poll().hasEnded || !slices.Contains(c.members(), pid) {
					t.Fatal("the child has left")
				}
				c.signalAll(syscall.SIGKILL)
			}
			await(t, func() bool {
				present += tick
				return c.poll().hasEnded
			})
			if slices.Contains(c.state.daemons, pid) == test.stays {
				t.Error("the daemons are", c.state.daemons)
			}
		})
	}
}

// startScript returns the command, and the id of its child, which sleeps by then.
func startScript(t *testing.T, all *descendants, script string) (*command, int) {
	file := filepath.Join(t.TempDir(), "pid")
	script += ` : > "$0.ready"; while :; do sleep 0.05; done`
	variables := map[string]string{"LOCKSTEP_RUN": "id-of-the-run", "LOCKSTEP_LOCK_TOKEN": "1"}
	first, err := startProgram([]string{shell, "-c", script, file}, variables, standardFiles, 0)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		await(t, func() bool {
			signalGroups(all.children(), syscall.SIGKILL)
			return !reap(0, func(int, syscall.WaitStatus) {})
		})
	})
	var pid int
	await(t, func() bool {
		text, _ := os.ReadFile(file)
		if len(text) == 0 || !exists(file+".ready") {
			return false
		}
		pid = pidsIn(text)[0]
		words, _ := os.ReadFile("/proc/" + strings.TrimSpace(string(text)) + "/cmdline")
		return strings.HasPrefix(string(words), "sleep")
	})
	return newCommand(all, first, variables["LOCKSTEP_RUN"]), pid
}

func await(t *testing.T, condition func() bool) {
	t.Helper()
	for end := time.Now().Add(time.Minute); !condition(); time.Sleep(time.Millisecond) {
		if time.Now().After(end) {
			t.Fatal("the condition does not hold after a minute")
		}
	}
}
