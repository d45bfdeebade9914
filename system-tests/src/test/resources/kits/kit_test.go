// KitsIT runs these tests while REAL names a second node.
package service

import (
	"crypto/rand"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"strings"
	"testing"

	lockstep "lockstep.invalid/lockstep/clients/go"
	"lockstep.invalid/lockstep/clients/go/locksteptest"
)

const endpoints = "LOCKSTEP_ENDPOINTS"

var realCluster = os.Getenv("REAL")

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func connect(t *testing.T, options ...lockstep.Option) *lockstep.Client {
	client, err := lockstep.New(options...)
	check(t, err)
	t.Cleanup(client.Close)
	return client
}

func wantSameCluster(t *testing.T, writer, reader *lockstep.Client) {
	t.Helper()
	key := rand.Text()
	_, err := writer.Put(t.Context(), key, nil)
	check(t, err)
	_, err = reader.Get(t.Context(), key)
	check(t, err)
}

func wantVariable(t *testing.T, name, want string) {
	t.Helper()
	if got := os.Getenv(name); got != want {
		t.Fatalf("%s is %q, want %q", name, got, want)
	}
}

func TestVariableNamesTheNodeUntilTheTestEnds(t *testing.T) {
	t.Run("with the kit", func(t *testing.T) {
		node := locksteptest.Start(t)
		wantSameCluster(t, connect(t, lockstep.WithEndpoints(os.Getenv(endpoints))), node.Connect())
		check(t, exec.Command(os.Getenv("LOCKSTEP_HOME")+"/bin/lockstep", "kv", "put", "child", "1").Run())
		_, err := node.Connect().Get(t.Context(), "child")
		check(t, err)
		t.Run("inner", func(t *testing.T) {
			t.Parallel()
			wantVariable(t, endpoints, locksteptest.Start(t).Endpoint)
		})
	})
	wantVariable(t, endpoints, "")
}

func TestValueOfTheTestStays(t *testing.T) {
	locksteptest.Start(t)
	t.Setenv(endpoints, realCluster)
	wantSameCluster(t, connect(t), connect(t, lockstep.WithEndpoints(realCluster)))
}

// TestChild is the test that inChild runs.
func TestChild(t *testing.T) {
	if value, isSet := os.LookupEnv("SET_BY_TEST"); isSet {
		t.Setenv(endpoints, value)
	}
	node := locksteptest.Start(t)
	wantSameCluster(t, connect(t, lockstep.WithEndpoints(os.Getenv(endpoints))), node.Connect())
}

func inChild(variables ...string) (string, error) {
	child := exec.Command(os.Args[0], "-test.run=^TestChild$")
	child.Env = append(os.Environ(), variables...)
	output, err := child.CombinedOutput()
	return string(output), err
}

func TestKitRefusesAnEarlierValue(t *testing.T) {
	for _, variables := range [][]string{
		{endpoints + "=" + realCluster},
		{endpoints + "=" + realCluster, "SET_BY_TEST="},
		{"SET_BY_TEST=" + realCluster},
	} {
		if output, err := inChild(variables...); err == nil || !strings.Contains(output, "env -u "+endpoints) {
			t.Error(variables, output)
		}
	}
}

func TestKitOfAChildAcceptsTheValueOfItsParent(t *testing.T) {
	locksteptest.Start(t)
	if output, err := inChild(); err != nil {
		t.Fatal(output)
	}
}

// KitsIT runs it alone, with LOCKSTEP_AUTH_TOKEN=secret.
func TestTokenOfTheShellReachesOnlyOtherClusters(t *testing.T) {
	t.Run("with the kit", func(t *testing.T) {
		node := locksteptest.Start(t)
		wantVariable(t, "LOCKSTEP_AUTH_TOKEN", "")
		wantSameCluster(t, connect(t, lockstep.WithEndpoints(os.Getenv(endpoints))), node.Connect())
		mock := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if got := r.Header.Get("Authorization"); got != "Bearer secret" {
				t.Errorf("the mock got %q", got)
			}
			w.Header().Set("Lockstep-Node", "mock")
			fmt.Fprint(w, "{}")
		}))
		defer mock.Close()
		_, err := connect(t, lockstep.WithEndpoints(mock.URL)).Put(t.Context(), "key", nil)
		check(t, err)
	})
	wantVariable(t, "LOCKSTEP_AUTH_TOKEN", "secret")
}
