//go:build linux

package run

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"time"
	"unicode"
	"unsafe"

	lockstep "lockstep.invalid/lockstep/clients/go"
)

const (
	refused       = 1
	wrongUsage    = 2
	unreachable   = 69
	busy          = 75
	lost          = 76
	noPermission  = 77
	notExecutable = 126
	notFound      = 127
)

// An exit ends the program with a status. Its message may be empty.
type exit struct {
	status  int
	message string
}

func (e exit) Error() string { return e.message }

func usage(format string, args ...any) error { return exit{wrongUsage, fmt.Sprintf(format, args...)} }

func report(err error) int {
	e := exitOf(err)
	if e.message != "" {
		write("<3>", "", e.message)
	}
	return e.status
}

func note(format string, args ...any) { write("", "", fmt.Sprintf(format, args...)) }

func warn(format string, args ...any) {
	label := "warning: "
	if isTerminal() && variable("NO_COLOR") == "" && variable("TERM") != "dumb" {
		label = "\033[33mwarning:\033[0m "
	}
	write("<4>", label, fmt.Sprintf(format, args...))
}

// write begins the line with its level only if the standard error is systemd's journal.
func write(level, label, message string) {
	var stream syscall.Stat_t
	if syscall.Fstat(2, &stream) != nil || os.Getenv("JOURNAL_STREAM") != fmt.Sprintf("%d:%d", stream.Dev, stream.Ino) {
		level = ""
	}
	emit(level + "lockstep: " + label + printable(hideSecrets(message)) + "\n")
}

// lastWrite is closed when all text has been written. Only the main goroutine uses it.
var lastWrite chan struct{}

// emit writes on another goroutine, because a full pipe must block no deadline and no signal.
func emit(text string) {
	previous, written := lastWrite, make(chan struct{})
	lastWrite = written
	go func() {
		defer close(written)
		if previous != nil {
			<-previous
		}
		fmt.Fprint(os.Stderr, text)
	}()
}

func flush(limit time.Duration) {
	if lastWrite != nil {
		select {
		case <-lastWrite:
		case <-time.After(limit):
		}
	}
}

func hideSecrets(text string) string {
	const token, key = `(lockstep_[[:xdigit:]]{16}_)[\w-]+|\beyJ[\w=-]+\.[\w=.-]+`, `(?s)-----BEGIN [A-Z ]*PRIVATE KEY.*`
	text = regexp.MustCompile(token+"|"+key).ReplaceAllString(text, "$1***")
	text = regexp.MustCompile(`://[^\s/]*@`).ReplaceAllString(text, "://***@")
	return regexp.MustCompile(`(://[^\s?]*\?)[^\s,'"]+`).ReplaceAllString(text, "$1***")
}

// printable escapes each character that could control a terminal, or reorder the text on it.
func printable(text string) string {
	var result strings.Builder
	for _, r := range strings.NewReplacer("\n", `\n`, "\r", `\r`, "\t", `\t`).Replace(text) {
		if unicode.In(r, unicode.Cc, unicode.Bidi_Control, unicode.Zl, unicode.Zp) {
			fmt.Fprintf(&result, `\u%04x`, r)
		} else {
			result.WriteRune(r)
		}
	}
	return result.String()
}

func isTerminal() bool {
	var settings syscall.Termios
	_, _, err := syscall.Syscall(syscall.SYS_IOCTL, 2, syscall.TCGETS, uintptr(unsafe.Pointer(&settings)))
	return err == 0
}

// showProgress returns the function that erases the line on a terminal.
func showProgress(message string) (erase func()) {
	if !isTerminal() || variable("TERM") == "dumb" {
		note("%s ...", message)
		return func() {}
	}
	// Without automatic wrapping, a long message stays on the one line that can be erased.
	emit("\r\033[K\033[?7llockstep: " + printable(message) + " ...\033[?7h")
	return func() {
		emit("\r\033[K")
		flush(tick) // The command may write next.
	}
}

var remedies = map[string]string{
	"unauthenticated":       "Give an auth token with --auth-token-file or LOCKSTEP_AUTH_TOKEN",
	"certificate-required":  "Give the folder of 'lockstep certs user' with --certs",
	"https-required":        "Begin the endpoints with https://, and give --certs",
	"forbidden":             "An administrator can add the permission with 'lockstep role put'",
	"prefix-quota-exceeded": "'lockstep usage' shows the quotas",
	"user-quota-exceeded":   "'lockstep usage' shows the quotas",
	"rate-limited":          "'lockstep usage' shows the quotas",
	"no-such-route":         "The node may be older than this command",
	"unknown-parameter":     "The node may be older than this command",
	"level-too-low":         "Raise the level with 'lockstep upgrade'",
	"no-leader":             "'lockstep status' shows the members",
	"not-confirmed":         "'lockstep status' shows the members",
}

// exitOf gives a failure of the client its exit status, its cause and its remedy.
func exitOf(err error) (e exit) {
	var failure *lockstep.Error
	if err == nil || errors.As(err, &e) {
		return e
	} else if !errors.As(err, &failure) {
		return exit{refused, err.Error()}
	}
	var problem problemFields
	_ = json.Unmarshal(failure.Problem, &problem) // A failure without a response has no fields.
	line := describe(failure, problem)
	// The refusal of a cluster without users ends with the command to run.
	if remedy := remedies[failure.Code]; remedy != "" && problem.Cause != "no-users" {
		line += ". " + remedy
	}
	if failure.Outcome == lockstep.Unknown {
		line += ". The change may have been applied: check that before you repeat it"
	}
	byCode := map[string]int{
		"unreachable": unreachable, "bad-response": unreachable, "no-resources": busy, "deadlock": busy,
		"prefix-quota-exceeded": refused, "user-quota-exceeded": refused, "invalid-argument": wrongUsage,
		"grant-lost": lost, "grant-in-doubt": lost, "stale-token": lost,
	}
	byStatus := map[int]int{
		400: wrongUsage, 401: noPermission, 403: noPermission, 423: busy, 429: busy,
		502: unreachable, 503: unreachable, 504: unreachable,
	}
	return exit{cmp.Or(byCode[failure.Code], byStatus[failure.Status], refused), line + " (" + failure.Code + ")"}
}

// problemFields has the fields of an error response that decide what lockstep-run prints.
type problemFields struct {
	Cause string
	Needs map[string]any
}

// describe says what is wrong, in the words of the command line.
func describe(failure *lockstep.Error, problem problemFields) string {
	switch needs := problem.Needs; {
	case failure.Code == "forbidden" && needs != nil:
		var names []string
		for _, field := range slices.Sorted(maps.Keys(needs)) {
			if field != "on" && field != "may" {
				names = append(names, fmt.Sprint(field, " ", needs[field]))
			}
		}
		return fmt.Sprintf("your user lacks the permission %v:%v (%s)", needs["on"], needs["may"], cmp.Or(strings.Join(names, " "), "all names"))
	case failure.Code == "https-required":
		return "the node uses TLS"
	}
	return failure.Message
}
