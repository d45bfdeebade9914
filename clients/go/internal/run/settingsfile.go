//go:build linux

package run

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode/utf16"
	"unicode/utf8"
)

const settingsBytesMax = 1 << 20

// These patterns match characters that look like a plain quote or blank, or like nothing.
const (
	invisible = `(?:[^\PZ ]|\p{Cf})`
	odd       = `(?:[\x{2018}\x{2019}\x{201c}\x{201d}]|` + invisible + `)`
)

var settingNames = []string{"endpoints", "certs", "auth-token-file", "timeout"}

// A settingsFile has the syntax of Java's properties. No error quotes what may be a secret.
type settingsFile struct {
	path   string
	values map[string]string
	lines  map[string]int
}

// findSettings reads the file. One that the user has named must exist; the default one need not.
func findSettings(named string) (*settingsFile, error) {
	usual := filepath.Join(cmp.Or(variable("XDG_CONFIG_HOME"), variable("HOME")+"/.config"), "lockstep/client.properties")
	f := &settingsFile{cmp.Or(named, usual), map[string]string{}, map[string]int{}}
	if named == "" && (variable("XDG_CONFIG_HOME")+variable("HOME") == "" || !exists(usual)) {
		return f, nil
	}
	var content []byte
	file, err := os.Open(f.path)
	if err == nil {
		defer file.Close()
		content, err = io.ReadAll(io.LimitReader(file, settingsBytesMax+1))
	}
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return nil, usage("cannot read the settings in %s: %[1]s does not exist: check the path", f.path)
	case errors.Is(err, fs.ErrPermission):
		return nil, usage("cannot read the settings in %s: you may not open %[1]s: check its owner and mode", f.path)
	case err != nil:
		return nil, usage("cannot read the settings in %s: %v", f.path, errors.Unwrap(err))
	case len(content) > settingsBytesMax:
		return nil, usage("%s has more than 1 MiB: check that it is the right file", f.path)
	case slices.Contains(content, 0):
		return nil, usage("%s is not text in UTF-8: save it as UTF-8", f.path)
	}
	return f, f.read(strings.TrimPrefix(string(content), "\ufeff"))
}

func (f *settingsFile) read(text string) error {
	property := regexp.MustCompile(`^((?:\\.|[^\\=: \t\f])*)[ \t\f]*[=:]?(.*)`)
	lines := strings.Split(strings.NewReplacer("\r\n", "\n", "\r", "\n").Replace(text), "\n")
	for i := 0; i < len(lines); i++ {
		first, line := i, strings.TrimLeft(lines[i], " \t\f")
		if line == "" || line[0] == '#' || line[0] == '!' {
			continue
		}
		for (len(line)-len(strings.TrimRight(line, `\`)))%2 == 1 {
			line, i = line[:len(line)-1], i+1
			if i < len(lines) {
				line += strings.TrimLeft(lines[i], " \t\f")
			}
		}
		parts := property.FindStringSubmatch(line)
		if err := f.add(first+1, lines[first], parts[1], parts[2]); err != nil {
			return err
		}
	}
	return nil
}

func (f *settingsFile) add(line int, text, writtenName, writtenValue string) error {
	name := plainName(writtenName)
	unescaped, isValid := unescape(writtenValue)
	value, isPlain := unquote(unescaped)
	_, literal, _ := strings.Cut(text, "=")
	switch before, isRepeated := f.values[name]; {
	case !isValid:
		return f.wrong(line, `\u begins a Unicode escape: write \\ for a backslash`)
	case !slices.Contains(settingNames, name):
		return f.wrong(line, unknownName(writtenName))
	case !isPlain:
		return f.wrong(line, "'"+shown(text)+"' has a curly quote or an invisible blank around its value: write straight quotes, and remove such blanks")
	case f.namesFile(name, strings.TrimSpace(literal)) && !f.namesFile(name, value):
		return f.wrong(line, "'"+shown(text)+`' loses a part of its path: write \\ for a backslash, and put it in quotes`)
	case strings.ContainsRune(value, utf8.RuneError):
		return f.wrong(line, "the file is not encoded as UTF-8 (it may be Latin-1): save it as UTF-8")
	case !isRepeated:
		f.values[name], f.lines[name] = value, line
	case before != value:
		return f.wrong(line, fmt.Sprintf("'%s' is given twice, with another value in %s, line %d", name, f.path, f.lines[name]))
	}
	return nil
}

func (f *settingsFile) wrong(line int, cause string) error {
	return usage("%s, line %d: %s", f.path, line, cause)
}

func (f *settingsFile) namesFile(name, value string) bool {
	return (name == "certs" || name == "auth-token-file") && exists(f.resolve(value))
}

// resolve starts a relative path at the folder of the file, and ~/ at the home directory.
func (f *settingsFile) resolve(path string) string {
	switch {
	case path == "" || filepath.IsAbs(path):
		return path
	case strings.HasPrefix(path, "~/") && variable("HOME") != "":
		return variable("HOME") + path[1:]
	}
	folder, _ := filepath.Split(f.path)
	return folder + path
}

func exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}

// unknownName quotes the name only if it is like that of an option: otherwise it may be a secret.
func unknownName(name string) string {
	if known := nearest(plainName(regexp.MustCompile(odd).ReplaceAllString(name, "")), settingNames); known != "" {
		return fmt.Sprintf("'%s' is not an option; did you mean '%s'?", shown(name), known)
	}
	return "the name is not an option; there are " + strings.Join(settingNames, ", ")
}

// shown numbers the curly quotes and invisible characters. Stars replace all other text if the line may have a secret.
func shown(line string) string {
	odds := regexp.MustCompile(odd)
	if regexp.MustCompile(`lockstep_[[:xdigit:]]{16}|eyJ|PRIVATE KEY|[@?]`).MatchString(odds.ReplaceAllString(line, "")) {
		line = regexp.MustCompile(`(?:[^\x{2018}\x{2019}\x{201c}\x{201d}\pZ\p{Cf}]| )+`).ReplaceAllString(line, "***")
	}
	return odds.ReplaceAllStringFunc(line, func(char string) string { return fmt.Sprintf("<%U>", []rune(char)[0]) })
}

func plainName(written string) string {
	name := strings.ReplaceAll(strings.ToLower(written), "_", "-")
	return strings.TrimPrefix(strings.TrimPrefix(name, "--"), "lockstep-")
}

func unescape(text string) (result string, isValid bool) {
	isValid = true
	result = regexp.MustCompile(`(\\u[[:xdigit:]]{4})+|\\.`).ReplaceAllStringFunc(text, func(escape string) string {
		var units []uint16
		for rest := escape; len(rest) >= 6; rest = rest[6:] {
			unit, _ := strconv.ParseUint(rest[2:6], 16, 16)
			units = append(units, uint16(unit))
		}
		isValid = isValid && escape != `\u`
		return cmp.Or(string(utf16.Decode(units)), map[string]string{`\t`: "\t", `\n`: "\n", `\r`: "\r", `\f`: "\f"}[escape], escape[1:])
	})
	return result, isValid
}

// unquote removes quotes, the blanks around a value, and the comment after it.
// The value is not plain if curly quotes or invisible blanks surround it.
func unquote(written string) (value string, isPlain bool) {
	if parts := regexp.MustCompile(`(?s)^\s*(?:"([^"]*)"|'([^']*)')\s*(?:#.*)?$`).FindStringSubmatch(written); parts != nil {
		return cmp.Or(parts[1:]...), true
	}
	value = regexp.MustCompile(`(?s)(^|\s)#.*`).ReplaceAllString(written, "")
	checked := value
	if regexp.MustCompile(`^\s*["']`).MatchString(written) {
		checked = written
	}
	return strings.TrimSpace(value), !regexp.MustCompile(`^\s*` + odd + `|` + invisible + `\s*(#|$)`).MatchString(checked)
}
