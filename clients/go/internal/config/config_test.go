package config

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestEndpointsInOtherSpellingsGiveTheSameURLs(t *testing.T) {
	for _, name := range []string{"LOCKSTEP_CERTS", "LOCKSTEP_AUTH_TOKEN", "LOCKSTEP_AUTH_TOKEN_FILE"} {
		t.Setenv(name, "")
	}
	t.Setenv("LOCKSTEP_ENDPOINTS", "\ufeff a:1 , HTTPS://b/,[::1]:2,\r\n")
	urls, err := FromEnvironment().Validate()
	if got := fmt.Sprint(urls); got != "[http://a:1 https://b:443 http://[::1]:2]" {
		t.Error(got, err)
	}
}

func TestTokenMeansHTTPSForAnEndpointWithoutASchemeExceptAtLoopback(t *testing.T) {
	schemes := map[string][]string{
		"https": {"a:1", "10.0.0.1:1", "[1::1]:1", "localhost.example:1", "127.0.0.1.example:1", "0.0.0.0:1"},
		"http":  {"LocalHost:1", "127.0.0.1:1", "127.8.9.255:1", "[::1]:1", "[0:0:0:0:0:0:0:1]:1", "http://a:1"},
	}
	for want, texts := range schemes {
		for _, text := range texts {
			for _, c := range []Config{{Token: "secret"}, {TokenFile: "token"}} {
				if u, err := c.parseEndpoint(text); err != nil || u.Scheme != want {
					t.Error(text, u, err)
				}
			}
		}
	}
}

func TestInvalidEndpointIsRefusedWithoutItsPassword(t *testing.T) {
	for _, text := range []string{",", "a:0", "a:70000", "ftp://a:1", "a:1/v1", "me:secret@a:1"} {
		t.Setenv("LOCKSTEP_ENDPOINTS", text)
		if _, err := FromEnvironment().Validate(); err == nil || strings.Contains(err.Error(), "secret") {
			t.Error(text, err)
		}
	}
}

func TestTokenFileIsReadInEachFormatAndSurvivesAnEmptyOne(t *testing.T) {
	c := Config{TokenFile: filepath.Join(t.TempDir(), "token"), Now: FromEnvironment().Now}
	for _, content := range []string{"\ufeffab\r\n", `{"token":"ab"}`} {
		os.WriteFile(c.TokenFile, []byte(content), 0o600)
		credentials, err := c.Credentials()
		if err != nil {
			t.Fatal(err)
		}
		os.WriteFile(c.TokenFile, nil, 0o600)
		if _, err := credentials.Refresh(c.Now(), 0); err == nil || credentials.Token() != "ab" {
			t.Errorf("%q gave %q and %v", content, credentials.Token(), err)
		}
	}
}

func TestTokenFileInUTF16IsRefusedByName(t *testing.T) {
	c := Config{TokenFile: filepath.Join(t.TempDir(), "token"), Now: FromEnvironment().Now}
	for _, content := range []string{"\xff\xfea\x00b\x00", "a\x00b\x00"} {
		os.WriteFile(c.TokenFile, []byte(content), 0o600)
		if _, err := c.Credentials(); err == nil || !strings.Contains(err.Error(), c.TokenFile+" is not text in UTF-8") {
			t.Errorf("%q gave %v", content, err)
		}
	}
}
