//go:build linux

package run

import (
	"bytes"
	"cmp"
	"encoding/binary"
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
	"unicode"
	"unicode/utf16"
	"unicode/utf8"
)

const settingsBytesMax = 1 << 20

var settingNames = []string{"endpoints", "certs", "auth-token-file", "timeout"}

// A settingsFile has the syntax of Java's properties. No error quotes a value, which may be a secret.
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
	}
	return f, f.read(decode(content))
}

// decode reads UTF-8, or UTF-16 with a byte order mark, which Windows PowerShell writes.
func decode(content []byte) string {
	if len(content) == 0 || content[0]&0xfe != 0xfe {
		return strings.TrimPrefix(string(content), "\ufeff")
	}
	units := make([]uint16, len(content)/2)
	order := map[byte]binary.ByteOrder{0xfe: binary.BigEndian, 0xff: binary.LittleEndian}[content[0]]
	_ = binary.Read(bytes.NewReader(content), order, units) // The length fits.
	return strings.TrimPrefix(string(utf16.Decode(units)), "\ufeff")
}

func (f *settingsFile) read(text string) error {
	if strings.Contains(text, "\x00") {
		return f.wrong(1, "the file is encoded as UTF-16, or is not text: save it as UTF-8")
	}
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
		value, isValid := unescape(parts[2])
		name, value := plainName(parts[1]), unquote(value)
		// A path counts as it is written if only that file exists.
		_, literal, _ := strings.Cut(lines[first], "=")
		literal = strings.TrimSpace(literal)
		if f.namesFile(name, literal) && !(isValid && f.namesFile(name, value)) {
			value, isValid, i = literal, true, first
		}
		if !isValid {
			return f.wrong(first+1, `\u begins a Unicode escape: write \\ for a backslash`)
		}
		if err := f.add(first+1, parts[1], value); err != nil {
			return err
		}
	}
	return nil
}

func (f *settingsFile) add(line int, written, value string) error {
	name := plainName(written)
	switch before, isRepeated := f.values[name]; {
	case !slices.Contains(settingNames, name) && nearest(name, settingNames) != "":
		return f.wrong(line, fmt.Sprintf("'%s' is not an option; did you mean '%s'?", written, nearest(name, settingNames)))
	case !slices.Contains(settingNames, name):
		return f.wrong(line, "the name is not an option; there are "+strings.Join(settingNames, ", "))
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

func strip(text string) string {
	return strings.TrimFunc(text, func(r rune) bool { return unicode.IsSpace(r) || r == '\ufeff' || r == '\u200b' })
}

func plainName(written string) string {
	name := strings.ReplaceAll(strings.ToLower(strip(written)), "_", "-")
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
func unquote(value string) string {
	const blank = `[\s\p{Z}\x{feff}\x{200b}]`
	quoted := regexp.MustCompile(`(?s)^(?:"([^"]*)"|'([^']*)'|“([^”]*)”|‘([^’]*)’)` + blank + `*(?:#.*)?$`)
	if parts := quoted.FindStringSubmatch(strip(value)); parts != nil {
		return cmp.Or(parts[1:]...)
	}
	return strip(regexp.MustCompile(`(?s)(^|`+blank+`)#.*`).ReplaceAllString(strip(value), ""))
}
