//go:build linux

package run

import (
	"fmt"
	"strconv"
	"strings"
	"time"
)

const (
	day      = 24 * time.Hour
	everyMax = 366 * day
)

// A call has the arguments of the program.
type call struct {
	verb, name string
	words      []string          // the command
	values     map[string]string // of the options, by their long names
	wantsHelp  bool
	err        error // the first fault of the arguments

	ttl, wait, every, grace, maxHold, checkInterval, checkTimeout time.Duration
	limit, permits, conflictStatus, checkFailures                 int
}

func (c *call) subject() string {
	nouns := map[string]string{"lock": "lock", "elect": "leadership of", "semaphore": "semaphore", "once": "job"}
	return fmt.Sprintf("the %s '%s'", nouns[c.verb], c.name)
}

func (c *call) has(option string) bool {
	_, found := c.values[option]
	return found
}

func (c *call) isSet(flag string) bool { return c.has(flag) && c.values[flag] != "false" }

// isJob reports whether "lockstep jobs" lists the run.
func (c *call) isJob() bool {
	return c.verb == "once" || c.isSet("--job") || c.has("--every") || c.has("--cron")
}

func (c *call) refuse(format string, args ...any) {
	if c.err == nil {
		c.err = usage(format, args...)
	}
}

func (c *call) refuseWithHint(format string, args ...any) {
	c.refuse("%s; %s", fmt.Sprintf(format, args...), c.seeHelp())
}

func (c *call) seeHelp() string { return "see 'lockstep-run " + c.verb + " --help'" }

func (c *call) duration(option string, usual time.Duration) time.Duration {
	if !c.has(option) {
		return usual
	}
	value, err := parseDuration(c.values[option])
	if err != nil {
		c.refuseWithHint("invalid value for option '%s': %v", option, err)
	}
	return value
}

func (c *call) durationIn(option string, usual, least, most time.Duration, bounds string) time.Duration {
	value := c.duration(option, usual)
	if c.has(option) && (value < least || value > most) {
		c.refuse("%s is %s: give %s", option, formatDuration(value), bounds)
	}
	return value
}

func (c *call) integer(option string, usual int) int {
	if !c.has(option) {
		return usual
	}
	value, err := strconv.ParseInt(c.values[option], 10, 32)
	if err != nil {
		c.refuseWithHint("invalid value for option '%s': '%s' is not an integer, or is too large", option, c.values[option])
	}
	return int(value)
}

func (c *call) validate() {
	c.ttl = c.durationIn("--ttl", 15*time.Second, 2*time.Second, day, "2s to 24h")
	c.wait = c.duration("--wait", map[string]time.Duration{"elect": durationMax}[c.verb])
	c.maxHold = c.durationIn("--max-hold", 0, time.Millisecond, 365*day, "1ms to 365d")
	c.limit, c.permits = c.integer("--limit", 1), c.integer("--permits", 1)
	c.duration("--timeout", 0)
	c.conflictStatus = c.integer("--conflict-exit-code", busy)
	if c.conflictStatus < 0 || c.conflictStatus > 255 {
		c.refuse("--conflict-exit-code is %d: give 0 to 255", c.conflictStatus)
	}
	if format := strings.ToLower(c.values["--output"]); c.has("--output") && format != "table" && format != "json" {
		c.refuse("FORMAT is not valid: give table or json")
	}
	c.validateJob()
	c.checkInterval, c.checkTimeout = c.duration("--check-interval", 10*time.Second), c.duration("--check-timeout", 5*time.Second)
	c.checkFailures = c.integer("--check-failures", 3)
	isChecked := c.has("--check") || c.has("--check-interval") || c.has("--check-timeout") || c.has("--check-failures")
	switch {
	case isChecked && strings.TrimSpace(c.values["--check"]) == "":
		c.refuse("the check has no command: give one with --check")
	case c.checkFailures < 1 || c.checkInterval == 0 || c.checkTimeout == 0:
		c.refuse("--check-interval, --check-timeout and --check-failures must be above 0")
	case isChecked && checkWords(c.values["--check"]) == nil:
		c.refuse("--check needs %s, which is missing: give only a program and its arguments", shell)
	}
}

func (c *call) validateJob() {
	c.grace = c.durationIn("--grace", 0, time.Second, 7*day, "1s to 7d")
	if c.verb == "once" && !c.has("--period") {
		c.every = c.durationIn("--every", 0, time.Second, durationMax, "at least 1s")
	} else {
		c.every = c.durationIn("--every", 0, time.Second, everyMax, "1s to 366d")
	}
	switch scheduled, hasPeriod := c.has("--cron"), c.has("--every") || c.has("--period"); {
	case !scheduled && (c.has("--zone") || c.has("--grace") || c.has("--due")):
		c.refuse("--zone, --grace and --due need a schedule: add --cron, as in --cron '0 3 * * *'")
	case scheduled && !c.has("--zone"):
		c.refuse("--cron needs --zone: give the zone of your scheduler, as in --zone Europe/Berlin")
	case scheduled && hasPeriod && c.verb == "lock":
		c.refuse("give either --cron or --every, not both")
	case scheduled && hasPeriod:
		c.refuse("--cron selects the period: omit --every and --period")
	case !scheduled && !hasPeriod && c.verb == "once":
		c.refuse("give --cron and --zone, or --every, as in --every 24h, or --period")
	}
}

// period names the period of a job without a schedule, as all clients do.
func (c *call) period() string {
	if c.has("--period") {
		return c.values["--period"]
	}
	now := time.Now().UnixMilli()
	start := time.UnixMilli(now - now%c.every.Milliseconds()).UTC()
	return strings.Replace(start.Format("2006-01-02T15:04:05.000Z"), ".000Z", "Z", 1)
}
