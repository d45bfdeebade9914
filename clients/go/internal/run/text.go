//go:build linux

package run

import (
	"fmt"
	"math/big"
	"regexp"
	"slices"
	"strings"
	"time"
)

const durationMax = 36_500 * day

var (
	unitNames    = []string{"d", "h", "m", "s", "ms"}
	unitLengths  = []time.Duration{day, time.Hour, time.Minute, time.Second, time.Millisecond}
	durationTerm = regexp.MustCompile(`^\s*([0-9]+(?:\.[0-9]+)?)\s*([a-z]+)`)
)

// parseDuration reads 500ms, 1.5s or 1h30m, in any case and with any spaces. It rounds down to milliseconds.
func parseDuration(given string) (time.Duration, error) {
	text, millis := strings.ToLower(strings.TrimSpace(given)), new(big.Rat)
	if text == "0" {
		return 0, nil
	}
	for previous := -1; text != "" || previous < 0; {
		term := durationTerm.FindStringSubmatch(text)
		if term == nil || slices.Index(unitNames, term[2]) <= previous {
			return 0, fmt.Errorf("'%s' is not a duration: give a number and a unit, as in 500ms, 30s or 1h30m", given)
		}
		previous, text = slices.Index(unitNames, term[2]), text[len(term[0]):]
		count, _ := new(big.Rat).SetString(term[1])
		millis.Add(millis, count.Mul(count, big.NewRat(unitLengths[previous].Milliseconds(), 1)))
	}
	if millis.Cmp(big.NewRat(durationMax.Milliseconds(), 1)) > 0 {
		return 0, fmt.Errorf("'%s' is too long: give at most 36500d", given)
	}
	return time.Duration(new(big.Int).Quo(millis.Num(), millis.Denom()).Int64()) * time.Millisecond, nil
}

// formatDuration writes at most two units, rounded down: 2h5m, 15s.
func formatDuration(d time.Duration) string {
	unit := slices.IndexFunc(unitLengths, func(length time.Duration) bool { return d >= length })
	if unit < 0 {
		return "0s"
	}
	text := fmt.Sprintf("%d%s", d/unitLengths[unit], unitNames[unit])
	if rest := d % unitLengths[unit]; d >= time.Minute && rest >= unitLengths[unit+1] {
		text += fmt.Sprintf("%d%s", rest/unitLengths[unit+1], unitNames[unit+1])
	}
	return text
}

// nearest returns the known word that the user has probably mistyped, or "".
func nearest(given string, known []string) (best string) {
	word := strings.ToLower(given)
	letters, bestDistance := len(strings.ReplaceAll(word, "-", "")), 3
	if letters < 5 {
		bestDistance = 2
	}
	for _, candidate := range known {
		edits := distance(word, candidate, 2)
		if letters >= 3 && strings.HasPrefix(candidate, word) {
			edits = min(edits, 1)
		}
		if edits < bestDistance {
			best, bestDistance = candidate, edits
		}
	}
	return best
}

// distance counts the insertions, deletions, replacements and swaps that turn a into b, if they are at most limit.
func distance(a, b string, limit int) int {
	switch {
	case a == "" || b == "":
		return len(a) + len(b)
	case a[0] == b[0]:
		return distance(a[1:], b[1:], limit)
	case limit == 0:
		return 1
	}
	rest := min(distance(a[1:], b, limit-1), distance(a, b[1:], limit-1), distance(a[1:], b[1:], limit-1))
	if len(a) > 1 && len(b) > 1 && a[0] == b[1] && a[1] == b[0] {
		rest = min(rest, distance(a[2:], b[2:], limit-1))
	}
	return 1 + rest
}
