//go:build linux

package run

import (
	"cmp"
	"errors"
	"io/fs"
	"net"
	"os"
	"strings"
	"time"

	lockstep "lockstep.invalid/lockstep/clients/go"
	"lockstep.invalid/lockstep/clients/go/internal/config"
)

func variable(name string) string { return strings.TrimSpace(os.Getenv(name)) }

var optionNames = config.Names{
	Endpoints:    "--endpoints or LOCKSTEP_ENDPOINTS",
	Certificates: "--certs or LOCKSTEP_CERTS",
	Token:        "LOCKSTEP_AUTH_TOKEN",
	TokenFile:    "--auth-token-file or LOCKSTEP_AUTH_TOKEN_FILE",
}

// connect creates the client. An option has priority over its variable, and the variable over the file.
func connect(c *call, owner string, extras *config.Run, timeoutMax time.Duration) (*lockstep.Client, error) {
	file, err := findSettings(cmp.Or(c.values["--client-config"], variable("LOCKSTEP_CLIENT_CONFIG")))
	if err != nil {
		return nil, err
	}
	timeout, err := parseDuration(cmp.Or(c.values["--timeout"], variable("LOCKSTEP_TIMEOUT"), file.values["timeout"], "10s"))
	if err != nil && variable("LOCKSTEP_TIMEOUT") != "" {
		return nil, usage("LOCKSTEP_TIMEOUT: %v", err)
	} else if err != nil {
		return nil, usage("timeout in %s: %v", file.path, err)
	}
	client, err := lockstep.New(lockstep.WithOwner(owner), lockstep.WithLogger(nil), func(s *config.Config) {
		s.Run, s.Timeout, s.Names = extras, min(timeout, timeoutMax), optionNames
		s.Endpoints = cmp.Or(variable("LOCKSTEP_ENDPOINTS"), file.values["endpoints"], s.Endpoints)
		if c.has("--endpoints") {
			s.Endpoints = c.values["--endpoints"] // An empty value must not select another cluster.
		}
		s.Certificates = cmp.Or(c.values["--certs"], s.Certificates, file.resolve(file.values["certs"]))
		s.TokenFile = cmp.Or(c.values["--auth-token-file"], s.TokenFile, file.resolve(file.values["auth-token-file"]))
		if c.has("--auth-token-file") {
			s.Token = ""
		}
		extras.Socket = c.values["--socket"]
		if c.has("--socket") {
			s.Endpoints, s.Certificates, s.Token, s.TokenFile = "http://127.0.0.1", "", "", ""
		}
	})
	if err != nil {
		return nil, usage("%v", errors.Unwrap(err)) // Only the wrapper names the library.
	}
	if c.has("--socket") {
		return client, checkSocket(extras.Socket)
	}
	return client, nil
}

// checkSocket names the cause at once. The client would retry until its timeout.
func checkSocket(path string) error {
	connection, err := net.Dial("unix", path)
	if err == nil {
		return connection.Close()
	}
	cause := "cannot connect to " + path + " (" + errors.Unwrap(err).Error() + "): "
	if errors.Is(err, fs.ErrPermission) {
		return exit{noPermission, cause + "run the command as root or as the node's user"}
	}
	return exit{unreachable, cause + "give the admin.sock of a node that runs"}
}
