//go:build linux

package run

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"
)

var (
	verbs     = []string{"lock", "elect", "semaphore", "once"}
	summaries = map[string]string{
		"lock":      "Run a command while holding a lock.",
		"elect":     "Wait to be elected, and run a command as the leader.",
		"semaphore": "Run a command while holding permits of a semaphore.",
		"once":      "Run a command on one host, until it has succeeded once in a period.",
	}
	shortOptions = map[string]string{"-E": "--conflict-exit-code", "-o": "--output", "-h": "--help"}
	optionName   = regexp.MustCompile(`^(-[a-zA-Z]|--[a-z][a-z-]{0,23})$`)
)

// An option without a label is a flag. One without verbs belongs to all.
type option struct{ name, label, verbs, help string }

var options = []option{
	{"--limit", "N", "semaphore", "The number of permits, which all holders must give."},
	{"--permits", "N", "semaphore", "The number of permits to take (default 1)."},
	{"--wait", "DURATION", "lock semaphore", "How long to wait (default 0s)."},
	{"--wait", "DURATION", "elect", "How long to wait to be elected (default: no limit)."},
	{"--shared", "", "lock", "Share the lock with other holders that give --shared."},
	{"--job", "", "lock", "Let 'lockstep jobs' list the runs under this lock."},
	{"--cron", "EXPR", "lock once", "The times at which the job is due. Sets LOCKSTEP_DUE."},
	{"--zone", "ZONE", "lock once", "The time zone of --cron, such as Europe/Berlin or UTC."},
	{"--grace", "DURATION", "lock once", "How long after a due time a run may begin (default 10m)."},
	{"--due", "TIME", "lock once", "Catch up on an earlier due time, such as 2027-03-01T03:00."},
	{"--every", "DURATION", "lock", "As --job. The job is late after a period without a success."},
	{"--every", "DURATION", "once", "The length of a period. Periods count from 1970."},
	{"--period", "TEXT", "once", "The name of the period, such as a date."},
	{"--max-hold", "DURATION", "lock semaphore once", "Stop the command after this time, and exit with 76."},
	{"--fail-on-deadlock", "", "lock semaphore", "Exit with 75 if the wait is part of a deadlock."},
	{"--value", "TEXT", "elect", "The value to publish as the leader, such as an address."},
	{"--check", "COMMAND", "elect", "A command that exits with 0 while the leader is healthy."},
	{"--check-interval", "DURATION", "elect", "The pause before each check (default 10s)."},
	{"--check-timeout", "DURATION", "elect", "The time after which a check has failed (default 5s)."},
	{"--check-failures", "COUNT", "elect", "The failures in a row that stop the command (default 3)."},
	{"--ttl", "DURATION", "", "The grant ends after this time without a renewal (default 15s)."},
	{"--owner", "TEXT", "", "The name that others see as the holder (default: PID@HOST)."},
	{"--conflict-exit-code", "STATUS", "", "Or -E. The exit status if others hold the grant (default 75)."},
	{"--endpoints", "URLS", "", "The URLs of the nodes, separated by commas."},
	{"--socket", "FILE", "", "The admin.sock of a node. It replaces the endpoints."},
	{"--certs", "DIR", "", "The folder that 'lockstep certs user' wrote."},
	{"--auth-token-file", "FILE", "", "A file with the auth token of a user."},
	{"--timeout", "DURATION", "", "The time for one request with all its retries (default 10s)."},
	{"--client-config", "FILE", "", "The file of settings."},
	{"--output", "FORMAT", "", "Or -o. table or json. It has no effect here."},
	{"--help", "", "", "Or -h. Print this help."},
}

func optionsOf(verb string) []option {
	return slices.DeleteFunc(slices.Clone(options), func(o option) bool {
		return o.verbs != "" && !strings.Contains(o.verbs, verb)
	})
}

func help(verb string) string {
	if verb == "" {
		text := "Usage: lockstep-run COMMAND NAME [OPTIONS] -- PROGRAM...\n\n"
		for _, verb := range verbs {
			text += fmt.Sprintf("  %-11s %s\n", verb, summaries[verb])
		}
		return text + "\n'lockstep-run COMMAND --help' lists the options.\n"
	}
	text := "Usage: lockstep-run " + verb + " NAME [OPTIONS] -- COMMAND...\n" + summaries[verb] + `
If renewals fail, the command and its children get SIGTERM when a quarter of the ttl is left,
and SIGKILL half a second before its end. The exit status is then 76, and otherwise that of the
command. The command gets LOCKSTEP_LOCK_NAME and LOCKSTEP_LOCK_TOKEN in its environment.

`
	for _, o := range optionsOf(verb) {
		text += fmt.Sprintf("  %-28s %s\n", o.name+" "+o.label, o.help)
	}
	return text
}

// parse quotes an argument only if it has the form of an option, because a value may be a secret.
func parse(arguments []string) (*call, error) {
	c := &call{values: map[string]string{}}
	if len(arguments) > 0 && slices.Contains([]string{"help", "-h", "--help"}, arguments[0]) {
		c.wantsHelp, arguments = true, arguments[1:]
		if len(arguments) == 0 {
			return c, nil
		}
	}
	if err := c.readVerb(arguments); err != nil {
		return nil, err
	}
	var names []string
	rest := arguments[1:]
	for len(rest) > 0 && rest[0] != "--" && c.err == nil {
		if word := rest[0]; len(word) > 1 && word[0] == '-' {
			rest = c.readOption(word, rest[1:])
		} else {
			names, rest = append(names, word), rest[1:]
		}
	}
	c.wantsHelp = c.wantsHelp || c.has("--help")
	if c.wantsHelp {
		return c, nil
	}
	switch words := max(0, len(rest)-1); {
	case c.verb == "semaphore" && !c.has("--limit"):
		c.refuseWithHint("missing required option: '--limit=N'")
	case len(names)+words == 0:
		c.refuseWithHint("missing required parameters: 'NAME', 'COMMAND'")
	case len(names)+words == 1:
		c.refuseWithHint("missing required parameter: 'COMMAND'")
	case len(names) != 1:
		c.refuse("give one name and the options, then --, then the command: NAME [OPTIONS] -- COMMAND")
	case !utf8.ValidString(names[0]):
		c.refuse("the name is not UTF-8: convert it")
	default:
		c.name, c.words = names[0], rest[1:]
		c.validate()
	}
	return c, c.err
}

func (c *call) readVerb(arguments []string) error {
	remedy := "give one of " + strings.Join(verbs, ", ")
	switch {
	case len(arguments) == 0:
		return usage("lockstep-run needs a command: %s", remedy)
	case strings.HasPrefix(arguments[0], "-"):
		return usage("options follow the command, as in 'lockstep-run COMMAND [OPTIONS]': %s", remedy)
	case !slices.Contains(verbs, arguments[0]):
		if meant := nearest(arguments[0], verbs); meant != "" {
			remedy = "did you mean 'lockstep-run " + meant + "'?"
		}
		return usage("lockstep-run has no command '%s': %s", arguments[0], remedy)
	}
	c.verb = arguments[0]
	return nil
}

// readOption returns the arguments that follow the option and its value.
func (c *call) readOption(word string, rest []string) []string {
	found, value, hasValue := c.findOption(word)
	switch title := strings.TrimSuffix(fmt.Sprintf("'%s' (%s)", found.name, found.label), " ()"); {
	case found.name == "":
		c.refuseOption(word)
	case c.has(found.name):
		c.refuseWithHint("option %s should be specified only once", title)
	case found.label == "":
		value = strings.ToLower(value)
		if value != "" && value != "true" && value != "false" {
			c.refuseWithHint("invalid value for option %s: it takes no value", title)
		}
	case hasValue:
	case len(rest) == 0:
		c.refuseWithHint("missing required parameter for option %s", title)
	default:
		if next, _, _ := c.findOption(rest[0]); next.name != "" || rest[0] == "--" {
			c.refuseWithHint("expected parameter for option '%s': write OPTION=VALUE if the value begins with -", found.name)
		}
		value, rest = rest[0], rest[1:]
	}
	if !utf8.ValidString(value) && !slices.Contains([]string{"FILE", "DIR", "COMMAND"}, found.label) {
		c.refuse("the value of %s is not UTF-8: convert it", found.name)
	}
	c.values[found.name] = value
	return rest
}

func (c *call) findOption(word string) (found option, value string, hasValue bool) {
	name, value, hasValue := strings.Cut(word, "=")
	if long := shortOptions[word[:min(2, len(word))]]; long != "" && (long != "--help" || word == "-h") {
		name, value, hasValue = long, strings.TrimPrefix(word[2:], "="), len(word) > 2
	}
	for _, o := range optionsOf(c.verb) {
		if o.name == name {
			found = o
		}
	}
	return found, value, hasValue
}

func (c *call) refuseOption(word string) {
	name, _, _ := strings.Cut(word, "=")
	var known []string
	for _, o := range optionsOf(c.verb) {
		known = append(known, o.name)
	}
	cause, remedy, meant := "got an argument that begins with -, but is not an option", c.seeHelp(), nearest(name, known)
	if optionName.MatchString(name) || strings.EqualFold(name, meant) {
		cause = "has no option " + name
	}
	if meant != "" {
		remedy = "did you mean " + meant + "?"
	}
	c.refuse("lockstep-run %s %s: %s (if it is a name or a value, put it after --)", c.verb, cause, remedy)
}
