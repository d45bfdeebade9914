//go:build linux

package run

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"syscall"
	"testing"
	"time"
)

// The child writes its id after it has got its session and its environment.
const (
	child    = ` sh -c 'echo $$ > "$0"; exec sleep 600' "$0"`
	detached = "env -i setsid" + child + " &"
	daemon   = "env -u LOCKSTEP_RUN setsid --fork" + child + ";"
	// A daemon that hides its environment, as nginx and Redis do.
	hidden = "env -u LOCKSTEP_RUN setsid --fork env -i" + child + ";"
	// A daemon whose setsid has not exited yet.
	slowDaemon = "env -u LOCKSTEP_RUN setsid --fork --wait env -i" + child + " &"
	// A program whose child gets a session and starts no other program.
	forks    = ` perl -MPOSIX -e 'if (!fork) { setsid; open F, ">", shift; print F $$; close F } sleep 600' "$0"`
	becomes  = `: > "$0.ready"; exec`
	andWaits = ` perl -e 'system @ARGV; sleep 600'`
)

func TestChildStaysWithTheCommandOnlyIfASignalHasTakenItsParent(t *testing.T) {
	const unseen = -1 // No poll comes between the start of the child and the end of the first process.
	killFirst := func(c *command) { c.signalFirst(syscall.SIGKILL) }
	killGroup := func(c *command) { c.signalGroup(syscall.SIGKILL) }
	interrupt := func(c *command) { c.signalGroup(syscall.SIGTERM) }
	notify := func(c *command) { c.signalFirst(syscall.SIGUSR1) }
	tests := []struct {
		name, script string
		delay        time.Duration // between the last poll and the end of the first process
		end          func(*command)
		stays        bool
	}{
		{"interruption", detached, unseen, interrupt, true},
		{"interruption that the command handles", "trap 'exit 0' TERM;" + detached, unseen, interrupt, true},
		{"death", detached, 0, killFirst, true},
		{"death just before a search of the tree", detached, treeInterval, killFirst, true},
		{"death and a child without the id", "env -u LOCKSTEP_RUN setsid" + child + " &", 0, killFirst, true},
		{"death of another signal", detached, 0, func(c *command) { c.signalFirst(syscall.SIGPIPE) }, true},
		{"death of the group and a grandchild", "(" + detached + " wait) &", 0, killGroup, true},
		{"death and a new worker", becomes + " env -i" + forks + ";", unseen, killFirst, true},
		{"success", "trap 'exit 0' USR1;" + detached, time.Hour, notify, false},
		{"exit 130", "trap 'exit 130' USR1;" + detached, time.Hour, notify, false},
		{"exit 137", "trap 'exit 137' USR1;" + detached, time.Hour, notify, false},
		{"exit 143", "trap 'exit 143' USR1;" + detached, time.Hour, notify, false},
		{"daemon and interruption", hidden, 0, interrupt, false},
		{"daemon and death", daemon, unseen, killFirst, false},
		{"old hidden daemon and death", hidden, time.Hour, killFirst, false},
		{"new hidden daemon and death", hidden, 0, killFirst, false},
		{"unseen hidden daemon and death", hidden, unseen, killFirst, false},
		{"daemon that loses its parent with the death", slowDaemon, time.Hour, killGroup, false},
		{"worker of a hidden daemon and death", "env -u LOCKSTEP_RUN setsid --fork env -i" + forks + ";", unseen, killFirst, false},
		{"worker of a daemon of the same program and death",
			becomes + andWaits + " env -u LOCKSTEP_RUN setsid --fork" + forks + ";", unseen, killFirst, false},
	}
	all, err := adoptOrphans()
	if err != nil {
		t.Fatal(err)
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			clock, present := now, now()
			now = func() time.Duration { return present }
			defer func() { now = clock }()
			c, pid := startScript(t, all, test.script)
			if test.delay != unseen {
				c.poll()
				present += test.delay
			}
			test.end(c)
			await(t, func() bool { return isZombie(c.first) })
			if !c.poll().hasExited {
				t.Fatal("the poll has missed the exit")
			}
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
			if exists(fmt.Sprint("/proc/", pid)) == test.stays {
				t.Error("wrong fate of the child", pid)
			}
		})
	}
}

func TestSearchFindsAChildWhoseParentExitsMeanwhile(t *testing.T) {
	all, err := adoptOrphans()
	if err != nil {
		t.Fatal(err)
	}
	c, pid := startScript(t, all, detached)
	found := all.below(func(int) (isSpared bool) {
		c.signalFirst(syscall.SIGKILL)
		await(t, func() bool { return isZombie(c.first) })
		return false
	})
	if !slices.Contains(found, pid) {
		t.Error("the search has missed", pid, "and found", found)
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
		return nameOf(pid) != "sh"
	})
	return newCommand(all, first, variables["LOCKSTEP_RUN"], false), pid
}

func isZombie(pid int) bool {
	stat, _ := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
	return bytes.Contains(stat, []byte(") Z "))
}

func await(t *testing.T, condition func() bool) {
	t.Helper()
	for end := time.Now().Add(time.Minute); !condition(); time.Sleep(time.Millisecond) {
		if time.Now().After(end) {
			t.Fatal("the condition does not hold after a minute")
		}
	}
}
