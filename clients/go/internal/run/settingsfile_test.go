//go:build linux

package run

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// readSettings reads the text in a folder that also has the files `a\b` and `#1`.
func readSettings(t *testing.T, text string) (*settingsFile, error) {
	folder := t.TempDir()
	for _, name := range []string{"client.properties", `a\b`, "#1"} {
		if err := os.WriteFile(filepath.Join(folder, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return findSettings(filepath.Join(folder, "client.properties"))
}

func TestSettingLosesItsQuotesEscapesAndComment(t *testing.T) {
	for text, expected := range map[string]string{
		"\ufeffcerts = a \r\n":    "a",
		`certs=a\\b # “mine”`:     `a\b`,
		`certs: "#1" # mine`:      "#1",
		"certs=# none":            "",
		"certs=a # mine\u00a0":    "a",
		"certs=Ann’s\u00a0folder": "Ann’s\u00a0folder",
		"certs='“a”\u00a0'":       "“a”\u00a0",
	} {
		if file, err := readSettings(t, text); err != nil || file.values["certs"] != expected {
			t.Errorf("%q gave %v and %v", text, file, err)
		}
	}
}

func TestMisleadingSettingIsRefusedAndShownWithoutSecrets(t *testing.T) {
	for text, expected := range map[string]string{
		"certs=“a”":                    "line 1: 'certs=<U+201C>a<U+201D>' has a curly quote",
		"certs=a\u00a0 \r\n":           "line 1: 'certs=a<U+00A0> ' has",
		"certs='a #1'\u3000# mine":     "line 1: 'certs='a #1'<U+3000># mine' has",
		"\n\ufeffCERTS=a":              "line 2: '<U+FEFF>CERTS' is not an option; did you mean 'certs'?",
		"endpoints = ‘ann:s3cret@h:1’": "line 1: '***<U+2018>***<U+2019>' has",
		`certs=a\b`:                    `line 1: 'certs=a\b' loses a part of its path: write \\ for a backslash`,
		"certs=#1":                     "line 1: 'certs=#1' loses a part of its path",
		"\xff\xfe#\x00":                "client.properties is not text in UTF-8: save it as UTF-8",
		"#\x00\n\x00":                  "client.properties is not text in UTF-8: save it as UTF-8",
	} {
		if _, err := readSettings(t, text); err == nil || !strings.Contains(err.Error(), expected) {
			t.Errorf("%q gave %v", text, err)
		}
	}
}
