package clock

import (
	"fmt"
	"os"
	"runtime"
	"testing"
	"time"
)

func TestForwardJumpsCountAndBackwardJumpsDoNot(t *testing.T) {
	var monotonic, wall time.Duration
	now := withJumps(func() time.Duration { return monotonic }, func() time.Duration { return wall })
	for _, step := range [][3]time.Duration{{1, 1, 1}, {1, 61, 61}, {2, 2, 62}, {2, 12, 72}} {
		monotonic, wall = step[0]*time.Second, step[1]*time.Second
		if got := now(); got != step[2]*time.Second {
			t.Errorf("step %d: got %v", step, got)
		}
	}
}

func TestSystemClockIsTheBootClockOnLinux(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("needs Linux")
	}
	before := System()().Seconds()
	text, _ := os.ReadFile("/proc/uptime")
	var uptime float64
	if _, err := fmt.Sscan(string(text), &uptime); err != nil || uptime < before-0.02 || uptime > System()().Seconds() {
		t.Errorf("the clock shows %v, and the uptime is %s", before, text)
	}
}
