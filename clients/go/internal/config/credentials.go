package config

import (
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"encoding/pem"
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
	names             Names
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
	s := &Credentials{names: c.Names, folder: absolute(c.Certificates), readAt: c.Now()}
	token := trim(c.Token)
	if c.Token == "" {
		s.tokenFile = absolute(c.TokenFile)
	} else if !tokenPattern.MatchString(token) {
		return nil, fmt.Errorf("%s is not one word of ASCII: give only the auth token", c.Names.Token)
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
		errs = append(errs, fmt.Errorf("%s: %w: give a file with only the auth token", s.names.TokenFile, err))
	}
	if err := s.readFolder(); err != nil {
		errs = append(errs, fmt.Errorf("%s: %w: give the folder that 'lockstep certs user' wrote", s.names.Certificates, err))
	}
	return errors.Join(errs...)
}

// readToken takes the token, or the response of the API that created it.
func (s *Credentials) readToken() error {
	if s.tokenFile == "" {
		return nil
	}
	content, err := os.ReadFile(s.tokenFile)
	if err != nil {
		return errors.Unwrap(err) // The path may be a token in the wrong variable.
	}
	token := trim(string(content))
	if strings.ContainsAny(token, "\x00\ufffd") {
		return fmt.Errorf("%s is not text in UTF-8, so save it as UTF-8", s.tokenFile)
	}
	if strings.HasPrefix(token, "{") {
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
		if files[i], err = asPEM(name, content); err != nil {
			return err
		}
	}
	authority, certificate, key := files[0], files[1], files[2]
	if authority != "" && s.pem == authority+certificate && s.key == key {
		return nil // Parsing costs more than a renewal.
	}
	next := &tls.Config{RootCAs: x509.NewCertPool()}
	if !next.RootCAs.AppendCertsFromPEM([]byte(authority)) {
		return errors.New("ca.crt has no certificate in DER, or in PEM with line ends and without indentation")
	}
	// While a renewal replaces the files, both can be missing for a moment.
	if certificate+key != "" || s.tls.Load().Certificates != nil {
		pair, err := tls.X509KeyPair([]byte(certificate), []byte(key))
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

// asPEM returns the text of a file that is in PEM or DER.
func asPEM(name string, content []byte) (string, error) {
	const sequence = "\x30" // the first byte of a certificate or key in DER
	text := strings.TrimRight(string(content), "\x00")
	switch {
	case strings.HasPrefix(text, sequence) && !strings.Contains(text, "-----BEGIN"):
		label := map[string]string{".crt": "CERTIFICATE", ".key": "PRIVATE KEY"}[filepath.Ext(name)]
		return string(pem.EncodeToMemory(&pem.Block{Type: label, Bytes: content})), nil
	case strings.Contains(text, "\x00"):
		return "", fmt.Errorf("%s is neither DER nor text in UTF-8, so save it as PEM in UTF-8", name)
	}
	return trim(text), nil
}

// absolute keeps a path valid when the program changes its directory.
func absolute(path string) string {
	if full, err := filepath.Abs(path); err == nil && path != "" {
		return full
	}
	return path
}
