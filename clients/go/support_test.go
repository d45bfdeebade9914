package lockstep

import (
	"context"
	"crypto/rand"
	"errors"
	"net/http"
	"net/http/httptest"
	"os"
	"reflect"
	"testing"
)

func clientOf(t *testing.T, url string, options ...Option) *Client {
	c := must(New(append(options, WithEndpoints(url), WithCertificates(""), WithToken(""))...))
	t.Cleanup(c.Close)
	return c
}

// onNode returns a client of a real node, and a new name.
func onNode(t *testing.T, options ...Option) (*Client, context.Context, string) {
	url := os.Getenv("LOCKSTEP_TEST_ENDPOINT")
	if url == "" {
		t.Skip("needs a node in LOCKSTEP_TEST_ENDPOINT")
	}
	return clientOf(t, url, options...), t.Context(), rand.Text()
}

func onMock(t *testing.T, handler http.HandlerFunc, options ...Option) *Client {
	return clientOf(t, mockURL(t, handler), options...)
}

func mockURL(t *testing.T, handler http.HandlerFunc) string {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Lockstep-Node", "mock")
		handler(w, r)
	}))
	t.Cleanup(server.Close)
	return server.URL
}

func noWork(context.Context, *Grant) error { return nil }

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func errorOf[T any](_ T, err error) error { return err }

func wantError(t *testing.T, got, want error) {
	t.Helper()
	if !errors.Is(got, want) {
		t.Fatalf("got the error %v, want %v", got, want)
	}
}

func wantEqual[T any](t *testing.T, got, want T) {
	t.Helper()
	if !reflect.DeepEqual(got, want) {
		t.Fatalf("got %v, want %v", got, want)
	}
}
