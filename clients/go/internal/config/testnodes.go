package config

import (
	"errors"
	"os"
	"slices"
	"strings"
	"sync"
)

const (
	endpointsVariable = "LOCKSTEP_ENDPOINTS"
	// testNodesVariable lists the running nodes, so that the kit of a child process accepts them.
	testNodesVariable = "_LOCKSTEP_TEST_NODES"
)

// ErrNotTheTestNode keeps a test away from the cluster of "lockstep up".
var ErrNotTheTestNode = errors.New("this client has its endpoints from the environment, not from the test node: " +
	"create it after locksteptest.Start, and in parallel tests give it WithEndpoints(node.Endpoint)")

var errOtherCluster = errors.New("LOCKSTEP_ENDPOINTS was set before the test kit began, so a test could change that cluster: " +
	"run the tests without it, as in: env -u LOCKSTEP_ENDPOINTS go test")

// These describe the start of the process. Any other value comes from a test.
var (
	shellNamesOtherCluster = namesOtherCluster()
	shellCredentials       = map[string]string{
		"LOCKSTEP_CERTS":           os.Getenv("LOCKSTEP_CERTS"),
		"LOCKSTEP_AUTH_TOKEN":      os.Getenv("LOCKSTEP_AUTH_TOKEN"),
		"LOCKSTEP_AUTH_TOKEN_FILE": os.Getenv("LOCKSTEP_AUTH_TOKEN_FILE"),
	}
)

// kit has the nodes that tests use now, and its changes of the environment.
var kit struct {
	sync.Mutex
	nodes    []string          // their endpoints, the latest last
	variable string            // the value that the kit has given LOCKSTEP_ENDPOINTS
	replaced map[string]string // the values to restore after the last node
}

func namesOtherCluster() bool {
	value := trim(os.Getenv(endpointsVariable))
	return value != "" && !slices.Contains(strings.Fields(os.Getenv(testNodesVariable)), value)
}

// RefuseOtherCluster fails if LOCKSTEP_ENDPOINTS has a value that no kit has set, because a test
// could pass it to a client. While a node is in use, the variable belongs to the tests.
func RefuseOtherCluster() error {
	kit.Lock()
	defer kit.Unlock()
	if shellNamesOtherCluster || len(kit.nodes) == 0 && namesOtherCluster() {
		return errOtherCluster
	}
	return nil
}

// AddTestNode makes a node the target of new clients and child processes, until its removal.
// It does without t.Setenv, which forbids parallel tests.
func AddTestNode(endpoint string) (remove func()) {
	kit.Lock()
	defer kit.Unlock()
	if len(kit.nodes) == 0 {
		takeOverVariables()
	}
	kit.nodes = append(kit.nodes, endpoint)
	pointAtLatestNode()
	return func() {
		kit.Lock()
		defer kit.Unlock()
		if kit.nodes = slices.DeleteFunc(kit.nodes, func(other string) bool { return other == endpoint }); len(kit.nodes) > 0 {
			pointAtLatestNode()
		} else {
			restoreVariables()
		}
	}
}

// takeOverVariables also hides the shell's credentials, which a test node would refuse.
func takeOverVariables() {
	kit.variable = os.Getenv(endpointsVariable)
	kit.replaced = map[string]string{endpointsVariable: kit.variable, testNodesVariable: os.Getenv(testNodesVariable)}
	for name, value := range shellCredentials {
		if value != "" && os.Getenv(name) == value {
			kit.replaced[name] = value
			setVariable(name, "")
		}
	}
}

// pointAtLatestNode leaves a value that a test has set.
func pointAtLatestNode() {
	setVariable(testNodesVariable, strings.Join(kit.nodes, " "))
	if present := os.Getenv(endpointsVariable); present == "" || present == kit.variable {
		kit.variable = kit.nodes[len(kit.nodes)-1]
		setVariable(endpointsVariable, kit.variable)
	}
}

func restoreVariables() {
	for name, value := range kit.replaced {
		if present := os.Getenv(name); present == "" || present == kit.variable || name == testNodesVariable {
			setVariable(name, value)
		}
	}
	kit.replaced = nil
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
		if trim(value) == c.Endpoints && value != kit.variable {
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

// MissesTestNode reports whether a call must fail with [ErrNotTheTestNode].
func (c *Config) MissesTestNode() bool {
	if !c.IsAmbient {
		return false
	}
	kit.Lock()
	defer kit.Unlock()
	return len(kit.nodes) > 0
}
