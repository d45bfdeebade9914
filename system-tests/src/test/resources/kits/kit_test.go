// KitsIT runs these tests while LOCKSTEP_ENDPOINTS names a second node.
package service

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	lockstep "lockstep.invalid/lockstep/clients/go"
	"lockstep.invalid/lockstep/clients/go/locksteptest"
)

const endpoints = "LOCKSTEP_ENDPOINTS"

var realCluster = os.Getenv(endpoints)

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
	wantVariable(t, endpoints, realCluster)
}

func TestValueOfTheTestStays(t *testing.T) {
	t.Run("after the start", func(t *testing.T) {
		locksteptest.Start(t)
		t.Setenv(endpoints, strings.Replace(realCluster, "127.0.0.1", "localhost", 1))
		wantSameCluster(t, connect(t), connect(t, lockstep.WithEndpoints(realCluster)))
	})
	t.Run("unless it is the shell's in another spelling", func(t *testing.T) {
		node := locksteptest.Start(t)
		t.Setenv(endpoints, realCluster+"/")
		wantSameCluster(t, connect(t), node.Connect())
	})
	t.Run("before the start", func(t *testing.T) {
		t.Setenv(endpoints, realCluster+"/")
		node := locksteptest.Start(t)
		wantVariable(t, endpoints, realCluster+"/")
		wantSameCluster(t, connect(t), node.Connect())
	})
	wantVariable(t, endpoints, realCluster)
}

func TestHolderAndWaiterOfTheRealClusterKeepTheirPlaces(t *testing.T) {
	holder, waiter := connect(t), connect(t)
	observer := connect(t, lockstep.WithEndpoints(realCluster))
	held, release, results := make(chan *lockstep.Grant), make(chan bool), make(chan error, 2)
	go func() {
		results <- holder.WithLock(t.Context(), "run", func(_ context.Context, grant *lockstep.Grant) error {
			held <- grant
			<-release
			return nil
		}, lockstep.TTL(30*time.Second))
	}()
	grant := <-held
	go func() {
		results <- waiter.WithLock(t.Context(), "run", func(context.Context, *lockstep.Grant) error { return nil }, lockstep.TTL(time.Hour))
	}()
	for queued := 0; queued == 0; time.Sleep(20 * time.Millisecond) {
		response, err := observer.Do(t.Context(), lockstep.Request{Method: "GET", Path: "/v1/locks/run"})
		check(t, err)
		var lock struct {
			Length int `json:"queue_length"`
		}
		check(t, response.Decode(&lock))
		queued = lock.Length
	}
	locksteptest.Start(t)
	_, err := holder.Put(t.Context(), "key", nil)
	if refusal := new(lockstep.Error); !errors.As(err, &refusal) || refusal.Code != "not-the-test-node" {
		t.Fatal(err)
	}
	// Only a renewal raises the remaining time.
	for last := grant.Remaining(); ; time.Sleep(20 * time.Millisecond) {
		remaining := grant.Remaining()
		if remaining == 0 {
			t.Fatal("the lock is lost")
		} else if remaining > last {
			break
		}
		last = remaining
	}
	close(release)
	check(t, errors.Join(<-results, <-results))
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
