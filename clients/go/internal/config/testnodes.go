package config

import (
	"errors"
	"os"
	"slices"
	"strings"
	"sync"
)

const endpointsVariable = "LOCKSTEP_ENDPOINTS"

// ErrNotTheTestNode keeps a test away from the cluster of the developer's shell.
var ErrNotTheTestNode = errors.New("this client has its endpoints from the environment, not from the test node: " +
	"create it after locksteptest.Start, and in parallel tests give it WithEndpoints(node.Endpoint)")

// shell has the variables at the start of the process. Any other value comes from a test.
var shell = map[string]string{
	endpointsVariable:          os.Getenv(endpointsVariable),
	"LOCKSTEP_CERTS":           os.Getenv("LOCKSTEP_CERTS"),
	"LOCKSTEP_AUTH_TOKEN":      os.Getenv("LOCKSTEP_AUTH_TOKEN"),
	"LOCKSTEP_AUTH_TOKEN_FILE": os.Getenv("LOCKSTEP_AUTH_TOKEN_FILE"),
}

// kit has the nodes that tests use now, and its changes of the environment.
var kit struct {
	sync.Mutex
	nodes    []string          // their endpoints, the latest last
	variable string            // LOCKSTEP_ENDPOINTS after the last start or end of a test
	replaced map[string]string // the earlier values; nil unless the kit has set LOCKSTEP_ENDPOINTS
}

// AddTestNode makes a node the target of new clients and child processes, until its removal.
// It does without t.Setenv, which forbids parallel tests.
func AddTestNode(endpoint string) (remove func()) {
	changeTestNodes(func() { kit.nodes = append(kit.nodes, endpoint) })
	return func() {
		changeTestNodes(func() {
			kit.nodes = slices.DeleteFunc(kit.nodes, func(other string) bool { return other == endpoint })
		})
	}
}

// changeTestNodes never lets the shell's value show between two nodes, because other tests run meanwhile.
func changeTestNodes(change func()) {
	kit.Lock()
	defer kit.Unlock()
	present := os.Getenv(endpointsVariable)
	isOwn := kit.replaced != nil && present == kit.variable
	if len(kit.nodes) == 0 {
		kit.variable = present
	}
	change()
	switch {
	case len(kit.nodes) == 0:
		for name, value := range kit.replaced {
			if os.Getenv(name) == "" || name == endpointsVariable && isOwn {
				setVariable(name, value)
			}
		}
		kit.replaced = nil
	case isOwn || present == "" || present == shell[endpointsVariable]:
		pointAt(kit.nodes[len(kit.nodes)-1], present)
	}
}

// pointAt also hides the shell's credentials, which a test node would refuse.
func pointAt(endpoint, present string) {
	kit.variable = endpoint
	setVariable(endpointsVariable, endpoint)
	if kit.replaced != nil {
		return
	}
	kit.replaced = map[string]string{endpointsVariable: present}
	for name, value := range shell {
		if name != endpointsVariable && value != "" && os.Getenv(name) == value {
			kit.replaced[name] = value
			setVariable(name, "")
		}
	}
}

func setVariable(name, value string) {
	if value == "" {
		os.Unsetenv(name)
	} else {
		os.Setenv(name, value)
	}
}

// variable also finds the credentials that the kit hides, because a client of another cluster needs them.
func variable(name string) string {
	kit.Lock()
	defer kit.Unlock()
	if value, isSet := os.LookupEnv(name); isSet {
		return trim(value)
	}
	return trim(kit.replaced[name])
}

// PreferTestNode replaces the endpoints of the environment, if exactly one test has a node.
// A value that the test has set since its start stays.
func (c *Config) PreferTestNode() {
	kit.Lock()
	defer kit.Unlock()
	if c.IsAmbient && len(kit.nodes) > 0 {
		value := os.Getenv(endpointsVariable)
		if trim(value) == c.Endpoints && value != kit.variable && !namesClusterOfShell(value) {
			c.IsAmbient = false
		} else if len(kit.nodes) == 1 {
			c.Endpoints, c.IsAmbient, c.Certificates, c.Token, c.TokenFile = kit.nodes[0], false, "", "", ""
		}
	}
	if slices.Contains(kit.nodes, c.Endpoints) {
		for name, field := range map[string]*string{
			"LOCKSTEP_CERTS": &c.Certificates, "LOCKSTEP_AUTH_TOKEN": &c.Token, "LOCKSTEP_AUTH_TOKEN_FILE": &c.TokenFile,
		} {
			if *field == trim(kit.replaced[name]) {
				*field = ""
			}
		}
	}
}

// namesClusterOfShell recognizes that cluster in any spelling, because a service may load it from a file.
func namesClusterOfShell(value string) bool {
	own := addresses(shell[endpointsVariable])
	return value == shell[endpointsVariable] ||
		slices.ContainsFunc(addresses(value), func(address string) bool { return slices.Contains(own, address) })
}

func addresses(endpoints string) []string {
	return strings.Fields(strings.NewReplacer("http://", "", "https://", "", "/", "", ",", " ").Replace(strings.ToLower(endpoints)))
}

// MissesTestNode reports whether a call must fail with [ErrNotTheTestNode].
func (c *Config) MissesTestNode() bool {
	if !c.IsAmbient {
		return false
	}
	kit.Lock()
	defer kit.Unlock()
	return len(kit.nodes) > 0
}
