package config

import (
	"errors"
	"sync"
)

// TestNodes has the endpoints of the test kit's nodes that tests use now, as its keys.
var TestNodes sync.Map

// ErrNotTheTestNode keeps a test away from the cluster of the developer's shell.
var ErrNotTheTestNode = errors.New("this client has its endpoints from the environment, not from the test node: " +
	"create it after locksteptest.Start, and in parallel tests give it WithEndpoints(node.Endpoint)")

// PreferTestNode replaces the endpoints of the environment, if exactly one test has a node.
func (c *Config) PreferTestNode() {
	if nodes := testNodes(); c.IsAmbient && len(nodes) == 1 {
		c.Endpoints, c.IsAmbient, c.Certificates, c.Token, c.TokenFile = nodes[0], false, "", "", ""
	}
}

// MissesTestNode reports whether a call must fail with [ErrNotTheTestNode].
func (c *Config) MissesTestNode() bool { return c.IsAmbient && testNodes() != nil }

func testNodes() (endpoints []string) {
	for endpoint := range TestNodes.Range {
		endpoints = append(endpoints, endpoint.(string))
	}
	return endpoints
}
