// Package config validates the settings of a client, and follows its files.
package config

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/url"
	"os"
	"regexp"
	"strconv"
	"strings"
	"time"

	"lockstep.invalid/lockstep/clients/go/internal/clock"
)

// Only the spelling of a host counts, because the result of a look-up can change.
var loopback = regexp.MustCompile(`^(localhost|127(\.(25[0-5]|2[0-4]\d|1?\d?\d)){3}|\[[0:]*:0*1\])(:\d+)?/?$`)

// Config has the settings of a client. Only tests replace Now and LookUp.
type Config struct {
	Endpoints    string
	Certificates string
	Token        string
	TokenFile    string
	Owner        string
	KeepOrder    string
	IsAmbient    bool // The endpoints come from the environment.
	Timeout      time.Duration
	Logger       *slog.Logger
	Now          clock.Clock
	LookUp       func(ctx context.Context, host string) ([]string, error)
	Names        Names
	Run          *Run // is nil except in lockstep-run
}

// Names has what error messages call the settings. The library and lockstep-run have different options.
type Names struct{ Endpoints, Certificates, Token, TokenFile string }

// Run has what the program lockstep-run needs beyond the public API, for the one grant of its client.
type Run struct {
	Socket  string      // a Unix socket that replaces the address of each endpoint
	Holding []string    // the grants of the enclosing commands
	Due     string      // an earlier due time as the user wrote it, because only the cluster knows the zones
	Refused func(error) // gets each failure of an attempt to acquire
	Result  string      // the value of Lockstep-Result; the work sets it before it returns
}

// FromEnvironment returns the settings that apply without options.
func FromEnvironment() Config {
	host, _ := os.Hostname() // The owner is only a label.
	return Config{
		IsAmbient:    true,
		Endpoints:    cmp.Or(variable("LOCKSTEP_ENDPOINTS"), "127.0.0.1:8400,127.0.0.1:8401,127.0.0.1:8402"),
		Certificates: variable("LOCKSTEP_CERTS"),
		Token:        variable("LOCKSTEP_AUTH_TOKEN"),
		TokenFile:    variable("LOCKSTEP_AUTH_TOKEN_FILE"),
		KeepOrder:    cmp.Or(strings.ToLower(variable("LOCKSTEP_KEEP_ORDER")), "false"),
		Owner:        fmt.Sprintf("%d@%s", os.Getpid(), host),
		Timeout:      10 * time.Second,
		Logger:       slog.Default(),
		Now:          clock.System(),
		LookUp:       net.DefaultResolver.LookupHost,
		Names: Names{
			Endpoints:    "WithEndpoints or LOCKSTEP_ENDPOINTS",
			Certificates: "WithCertificates or LOCKSTEP_CERTS",
			Token:        "WithToken or LOCKSTEP_AUTH_TOKEN",
			TokenFile:    "WithTokenFile or LOCKSTEP_AUTH_TOKEN_FILE",
		},
	}
}

// Validate checks the settings, and returns the URLs of the endpoints.
func (c Config) Validate() ([]*url.URL, error) {
	if c.Timeout < 100*time.Millisecond || c.Timeout > 24*time.Hour {
		return nil, fmt.Errorf("the timeout is %v: give 100ms to 24h", c.Timeout)
	}
	if len(c.Owner) > 256 {
		return nil, errors.New("the owner is too long: give at most 256 bytes")
	}
	if c.KeepOrder != "true" && c.KeepOrder != "false" {
		return nil, fmt.Errorf("LOCKSTEP_KEEP_ORDER is %q: give true or false", c.KeepOrder)
	}
	var urls []*url.URL
	for text := range strings.SplitSeq(c.Endpoints, ",") {
		if text = trim(text); text == "" {
			continue
		}
		u, err := c.parseEndpoint(text)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", c.Names.Endpoints, err)
		}
		urls = append(urls, u)
	}
	if urls == nil {
		return nil, fmt.Errorf("%s is empty: give at least one URL", c.Names.Endpoints)
	}
	return urls, nil
}

func (c Config) parseEndpoint(text string) (*url.URL, error) {
	invalid := fmt.Errorf("the URL %q is invalid: write http[s]://HOST:PORT", text)
	switch {
	case strings.Contains(text, "@"):
		return nil, errors.New("a URL has a user or password: remove it, and use an auth token")
	case strings.Contains(text, "://"):
	case c.Certificates != "", c.Token+c.TokenFile != "" && !loopback.MatchString(strings.ToLower(text)):
		text = "https://" + text
	default:
		text = "http://" + text
	}
	u, err := url.Parse(strings.TrimSuffix(text, "/"))
	if err != nil || u.Hostname() == "" || u.Path+u.RawQuery+u.Fragment != "" {
		return nil, invalid
	}
	port, known := map[string]string{"http": "80", "https": "443"}[u.Scheme]
	port = cmp.Or(u.Port(), port)
	if number, err := strconv.ParseUint(port, 10, 16); !known || err != nil || number == 0 {
		return nil, invalid
	}
	u.Host = net.JoinHostPort(u.Hostname(), port)
	return u, nil
}

// trim removes what editors add to a setting: blanks, line ends and a byte-order mark.
func trim(text string) string {
	return strings.TrimSpace(strings.ReplaceAll(text, "\ufeff", ""))
}
