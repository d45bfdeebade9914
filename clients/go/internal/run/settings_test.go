//go:build linux

package run

import (
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"lockstep.invalid/lockstep/clients/go/internal/config"
)

func TestTokenFromTheSettingsFileMeansHTTPSForAnotherHost(t *testing.T) {
	const tlsHandshake = 22
	for _, name := range []string{"LOCKSTEP_ENDPOINTS", "LOCKSTEP_CERTS", "LOCKSTEP_AUTH_TOKEN", "LOCKSTEP_AUTH_TOKEN_FILE"} {
		t.Setenv(name, "")
	}
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	check(err)
	defer listener.Close()
	// The client takes this spelling of 127.0.0.1 for another host.
	endpoint := strings.Replace(listener.Addr().String(), "127.0.0.1", "[::ffff:127.0.0.1]", 1)
	folder := t.TempDir()
	file := filepath.Join(folder, "client.properties")
	check(os.WriteFile(file, []byte("auth-token-file=token\nendpoints="+endpoint), 0o600))
	check(os.WriteFile(filepath.Join(folder, "token"), []byte("secret"), 0o600))
	client, err := connect(&call{values: map[string]string{"--client-config": file}}, "test", new(config.Run), time.Hour)
	check(err)
	defer client.Close()

	go client.Get(t.Context(), "a")

	connection, err := listener.Accept()
	check(err)
	defer connection.Close()
	first := make([]byte, 1)
	if _, err := connection.Read(first); err != nil || first[0] != tlsHandshake {
		t.Fatalf("the first byte is %q: %v", first, err)
	}
}
