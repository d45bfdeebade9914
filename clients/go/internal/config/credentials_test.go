package config

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/x509"
	"encoding/pem"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestCertificatesInOtherSpellingsGiveTheSameSettings(t *testing.T) {
	certificate, key := newCertificate(t)
	spellings := map[string]func(string) string{
		"standard":  func(text string) string { return text },
		"BOM, CRLF": func(text string) string { return "\ufeff" + strings.ReplaceAll(text, "\n", "\r\n") },
		"with text": func(text string) string { return "0 s:CN=a\n" + text + "end" },
		"C string":  func(text string) string { return text + "\x00" },
		"DER": func(text string) string {
			block, _ := pem.Decode([]byte(text))
			return string(block.Bytes)
		},
	}
	for name, spell := range spellings {
		credentials, err := readFiles(t, map[string]string{"ca.crt": spell(certificate), "tls.crt": spell(certificate), "tls.key": spell(key)})
		if err != nil {
			t.Errorf("%s: %v", name, err)
		} else if settings := credentials.TLS("", ""); !settings.RootCAs.Equal(poolOf(certificate)) || len(settings.Certificates) != 1 {
			t.Errorf("%s gives other certificates", name)
		}
	}
}

func TestCertificateInUTF16IsRefusedByName(t *testing.T) {
	certificate, _ := newCertificate(t)
	wide := strings.Join(strings.Split(certificate, ""), "\x00") + "\x00"
	for _, content := range []string{wide, "\xff\xfe" + wide, certificate + wide} {
		for _, name := range []string{"ca.crt", "tls.crt", "tls.key"} {
			files := map[string]string{"ca.crt": certificate}
			files[name] = content
			if _, err := readFiles(t, files); err == nil || !strings.Contains(err.Error(), name+" is neither DER nor text in UTF-8") {
				t.Errorf("%s gave %v", name, err)
			}
		}
	}
}

func TestEachAuthorityOfAFileIsTrustedUnlessItIsAComment(t *testing.T) {
	first, _ := newCertificate(t)
	second, _ := newCertificate(t)
	former, _ := newCertificate(t)
	credentials, err := readFiles(t, map[string]string{"ca.crt": first + second + "# " + strings.ReplaceAll(former, "\n", "\n# ")})
	if err != nil || !credentials.TLS("", "").RootCAs.Equal(poolOf(first+second)) {
		t.Error("other certificates, or", err)
	}
}

func TestFileWithoutACertificateIsRefused(t *testing.T) {
	certificate, key := newCertificate(t)
	for _, content := range []string{"", "0", "text", key, certificate[:100], strings.ReplaceAll(certificate, "\n", " ")} {
		if _, err := readFiles(t, map[string]string{"ca.crt": content}); err == nil || !strings.Contains(err.Error(), "ca.crt has no certificate") {
			t.Errorf("%q gave %v", content, err)
		}
	}
}

func readFiles(t *testing.T, files map[string]string) (*Credentials, error) {
	c := Config{Certificates: t.TempDir(), Now: FromEnvironment().Now}
	for name, content := range files {
		if err := os.WriteFile(filepath.Join(c.Certificates, name), []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return c.Credentials()
}

func newCertificate(t *testing.T) (certificate, key string) {
	public, private, _ := ed25519.GenerateKey(nil)
	der, err := x509.CreateCertificate(rand.Reader, new(x509.Certificate), new(x509.Certificate), public, private)
	if err != nil {
		t.Fatal(err)
	}
	keyDER, _ := x509.MarshalPKCS8PrivateKey(private)
	return string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der})), string(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: keyDER}))
}

func poolOf(certificates string) *x509.CertPool {
	pool := x509.NewCertPool()
	pool.AppendCertsFromPEM([]byte(certificates))
	return pool
}
