//go:build linux

package run

import (
	"testing"

	lockstep "lockstep.invalid/lockstep/clients/go"
)

func TestCauseAndNotTheDetailDecidesWhetherARemedyFollows(t *testing.T) {
	for cause, want := range map[string]string{
		"no-users":       "run this (unauthenticated)",
		"no-credentials": "run this. " + remedies["unauthenticated"] + " (unauthenticated)",
	} {
		problem := []byte(`{"cause":"` + cause + `"}`)
		failure := &lockstep.Error{Code: "unauthenticated", Status: 401, Message: "run this", Problem: problem}
		if got := exitOf(failure).message; got != want {
			t.Errorf("%s: got %q, want %q", cause, got, want)
		}
	}
}
