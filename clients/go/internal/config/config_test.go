package config

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestEndpointsInOtherSpellingsGiveTheSameURLs(t *testing.T) {
	t.Setenv("LOCKSTEP_CERTS", "")
	t.Setenv("LOCKSTEP_ENDPOINTS", "\ufeff a:1 , HTTPS://b/,[::1]:2,\r\n")
	urls, err := FromEnvironment().Validate()
	if got := fmt.Sprint(urls); got != "[http://a:1 https://b:443 http://[::1]:2]" {
		t.Error(got, err)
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
	for _, content := range []string{"\ufeffab\r\n", "\xff\xfea\x00b\x00", `{"token":"ab"}`} {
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
