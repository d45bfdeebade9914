package config

import (
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

var tokenPattern = regexp.MustCompile(`^[!-~]+$`)

// Credentials has the last valid token and certificates.
type Credentials struct {
	tokenFile, folder string
	token             atomic.Pointer[string]
	tls               atomic.Pointer[tls.Config]

	reading sync.Mutex // guards the fields below
	readAt  time.Duration
	pem     string
	key     string
}

// Credentials reads the files for the first time.
func (c Config) Credentials() (*Credentials, error) {
	s := &Credentials{folder: absolute(c.Certificates), readAt: c.Now()}
	token := trim(c.Token)
	if c.Token == "" {
		s.tokenFile = absolute(c.TokenFile)
	} else if !tokenPattern.MatchString(token) {
		return nil, errors.New("WithToken or LOCKSTEP_AUTH_TOKEN is not one word of ASCII: give only the token")
	}
	s.token.Store(&token)
	s.tls.Store(&tls.Config{ClientSessionCache: tls.NewLRUClientSessionCache(0)})
	err := s.read()
	if info, err := os.Stat(s.tokenFile); err == nil && !info.Mode().IsRegular() {
		s.tokenFile = "" // A pipe can be read only once.
	}
	return s, err
}

// Token returns the token, or "".
func (s *Credentials) Token() string { return *s.token.Load() }

// TLS returns the settings for a new connection to one address of a host.
func (s *Credentials) TLS(host, address string) *tls.Config {
	settings := s.tls.Load().Clone()
	settings.ServerName = host
	settings.ClientSessionCache = sessionsAt{address, settings.ClientSessionCache}
	return settings
}

// sessionsAt separates the nodes of one host name, because each resumes only its own TLS sessions.
type sessionsAt struct {
	address string
	all     tls.ClientSessionCache
}

func (s sessionsAt) Get(host string) (*tls.ClientSessionState, bool) {
	return s.all.Get(host + " " + s.address)
}

func (s sessionsAt) Put(host string, session *tls.ClientSessionState) {
	s.all.Put(host+" "+s.address, session)
}

// Renewable reports whether other credentials may appear after a 401.
func (s *Credentials) Renewable() bool {
	return s.tokenFile != "" || s.folder != "" && s.Token() == ""
}

// Refresh reads the files again if they are older than maxAge, and reports
// whether the certificates have changed. A slow disk delays only one caller.
func (s *Credentials) Refresh(now, maxAge time.Duration) (bool, error) {
	if !s.reading.TryLock() {
		return false, nil
	}
	defer s.reading.Unlock()
	if now-s.readAt < maxAge {
		return false, nil
	}
	s.readAt = now
	before := s.pem
	err := s.read()
	return s.pem != before, err
}

func (s *Credentials) read() error {
	var errs []error
	if err := s.readToken(); err != nil {
		errs = append(errs, fmt.Errorf("WithTokenFile or LOCKSTEP_AUTH_TOKEN_FILE: %w: give a file with only the token", err))
	}
	if err := s.readFolder(); err != nil {
		errs = append(errs, fmt.Errorf("WithCertificates or LOCKSTEP_CERTS: %w: give the folder that 'lockstep certs user' wrote", err))
	}
	return errors.Join(errs...)
}

// readToken takes the same files as the command line: also UTF-16, and the API's response.
func (s *Credentials) readToken() error {
	if s.tokenFile == "" {
		return nil
	}
	content, err := os.ReadFile(s.tokenFile)
	if err != nil {
		return errors.Unwrap(err) // The path may be a token in the wrong variable.
	}
	token := string(content)
	if strings.HasPrefix(token, "\xff\xfe") || strings.HasPrefix(token, "\xfe\xff") {
		token = strings.ReplaceAll(token[2:], "\x00", "")
	}
	if token = trim(token); strings.HasPrefix(token, "{") {
		var issued struct{ Token string }
		_ = json.Unmarshal([]byte(token), &issued) // Its error could quote the secret.
		token = issued.Token
	}
	if !tokenPattern.MatchString(token) {
		return errors.New("the content is not one word of ASCII")
	}
	s.token.Store(&token)
	return nil
}

func (s *Credentials) readFolder() error {
	if s.folder == "" {
		return nil
	}
	var files [3]string
	for i, name := range []string{"ca.crt", "tls.crt", "tls.key"} {
		content, err := os.ReadFile(filepath.Join(s.folder, name))
		if err != nil && (i == 0 || !errors.Is(err, fs.ErrNotExist)) {
			return err
		}
		if trim(string(content)) != "" {
			files[i] = string(content)
		}
	}
	authority, certificate, key := files[0], files[1], files[2]
	if authority != "" && s.pem == authority+certificate && s.key == key {
		return nil // Parsing costs more than a renewal.
	}
	next := &tls.Config{RootCAs: x509.NewCertPool()}
	if !next.RootCAs.AppendCertsFromPEM(standardPEM(authority, "CERTIFICATE")) {
		return errors.New("ca.crt has no certificate")
	}
	// While a renewal replaces the files, both can be missing for a moment.
	if certificate+key != "" || s.tls.Load().Certificates != nil {
		pair, err := tls.X509KeyPair(standardPEM(certificate, "CERTIFICATE"), standardPEM(key, "PRIVATE KEY"))
		if err != nil {
			return err
		}
		next.Certificates = []tls.Certificate{pair}
	}
	if s.key = key; s.pem != authority+certificate {
		// A resumed session would keep the previous certificate.
		next.ClientSessionCache = tls.NewLRUClientSessionCache(0)
		s.pem = authority + certificate
		s.tls.Store(next)
	}
	return nil
}

// absolute keeps a path valid when the program changes its directory.
func absolute(path string) string {
	if full, err := filepath.Abs(path); err == nil && path != "" {
		return full
	}
	return path
}
