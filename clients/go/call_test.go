package lockstep

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"lockstep.invalid/lockstep/clients/go/internal/config"
)

// If net/http repeated the request, the client would see only the refusal.
func TestRefusalAfterABrokenConnectionLeavesTheOutcomeUnknown(t *testing.T) {
	for _, body := range []string{"", "value"} {
		var requests atomic.Int32
		c := onMock(t, func(w http.ResponseWriter, r *http.Request) {
			switch requests.Add(1) {
			case 1:
				fmt.Fprint(w, "{}")
			case 2:
				panic(http.ErrAbortHandler)
			default:
				http.Error(w, `{"code":"forbidden","outcome":"not_applied"}`, 403)
			}
		})
		must(c.Put(t.Context(), "key", nil))
		e := details(errorOf(c.Put(t.Context(), "key", []byte(body))))
		wantEqual(t, e.Code, "forbidden")
		wantEqual(t, e.Outcome, Unknown)
	}
}

func TestSuccessWithoutTheHeadersOfANodeFailsAndTheErrorNamesThem(t *testing.T) {
	var now, requests atomic.Int64
	c := onMock(t, func(w http.ResponseWriter, _ *http.Request) {
		if requests.Add(1) > 1 {
			now.Store(int64(2 * time.Hour))
		}
		w.Header().Del("Lockstep-Node")
		fmt.Fprint(w, `{"revision":7}`)
	}, WithTimeout(time.Hour), func(c *config.Config) { c.Now = func() time.Duration { return time.Duration(now.Load()) } })
	e := details(errorOf(c.Put(t.Context(), "key", nil)))
	wantEqual(t, e.Code, "bad-response")
	wantEqual(t, e.Outcome, Unknown)
	wantEqual(t, strings.Contains(e.Message, "passes the headers Lockstep-*"), true)
}

func TestResponseOfAReplacedClusterIsIgnored(t *testing.T) {
	old, successor := strings.Repeat("a", 32), strings.Repeat("b", 16)+strings.Repeat("a", 16)
	var requests atomic.Int32
	c := onMock(t, func(w http.ResponseWriter, r *http.Request) {
		n := requests.Add(1)
		w.Header().Set("Lockstep-Cluster", []string{old, successor}[n%2])
		fmt.Fprintf(w, `{"revision":%d}`, n)
	})
	wantEqual(t, must(c.Put(t.Context(), "key", nil)), 1)
	wantEqual(t, must(c.Put(t.Context(), "key", nil)), 3)
}

func TestUntrustedCertificateEndsAnEndlessWait(t *testing.T) {
	server := httptest.NewTLSServer(http.NotFoundHandler())
	defer server.Close()
	err := clientOf(t, server.URL).WithLock(t.Context(), "name", noWork)
	wantEqual(t, strings.Contains(err.Error(), "ca.crt"), true)
}

func TestFailedLookUpNamesTheErrorOfTheResolver(t *testing.T) {
	c := must(New(WithEndpoints("http://node:8400"), func(s *config.Config) {
		s.LookUp = func(context.Context, string) ([]string, error) { return nil, errors.New("server misbehaving") }
	}))
	defer c.Close()
	_, err := c.routes.resolve(t.Context(), c.routes.first(false))
	wantEqual(t, err.Error(), "the look-up gave no address: server misbehaving")
}

func TestEndedContextOrClosedClientSendsNothing(t *testing.T) {
	c := onMock(t, func(http.ResponseWriter, *http.Request) { t.Error("a request has arrived") })
	ctx, cancel := context.WithTimeout(t.Context(), -time.Second)
	defer cancel()
	wantError(t, c.WithLock(ctx, "name", noWork), context.DeadlineExceeded)
	c.Close()
	wantError(t, c.WithLock(t.Context(), "name", noWork), ErrClosed)
}

func TestMisuseSendsNothing(t *testing.T) {
	c := onMock(t, func(http.ResponseWriter, *http.Request) { t.Error("a request has arrived") })
	for _, err := range []error{
		errorOf(c.Put(t.Context(), "key", nil, IfHeld(nil))),
		errorOf(c.Do(t.Context(), Request{Path: "/v1/kv/a#b"})),
		c.WithLock(t.Context(), "name", nil),
		c.WithLock(t.Context(), "", noWork),
	} {
		wantEqual(t, details(err).Code, "invalid-argument")
	}
}

func TestDoReachesRoutesWithoutKeysOrJSON(t *testing.T) {
	c, ctx, name := onNode(t)
	must(c.Put(ctx, name, []byte("plain")))
	wantEqual(t, string(must(c.Do(ctx, Request{Path: "/v1/kv/" + name + "?raw"})).Body), "plain")
	limits := Request{Method: "post", Path: "/v1/cluster/limits", Body: fields{"stored_answers_max": 200_000}}
	wantEqual(t, must(c.Do(ctx, limits)).Status, 200)
}

func TestNestedWaitNamesItsGrantAndEndsAtADeadlock(t *testing.T) {
	c := onMock(t, func(w http.ResponseWriter, r *http.Request) {
		switch {
		case r.Header.Get("Lockstep-On-Deadlock") == "fail":
			http.Error(w, fmt.Sprintf(`{"code":"deadlock","detail":%q}`, r.Header.Get("Lockstep-Holding")), 409)
		case strings.Contains(r.URL.Path, "inner"):
			http.Error(w, `{"code":"lock-held"}`, 423)
		default:
			fmt.Fprint(w, `{"lease":"l","token":7,"expires_in_ms":900000,"renew_after_ms":300000}`)
		}
	})
	wantError(t, c.WithLock(t.Context(), "outer", func(held context.Context, _ *Grant) error {
		for ctx, want := range map[context.Context]string{held: "l:7", t.Context(): ""} {
			err := c.WithLock(ctx, "inner", noWork, FailOnDeadlock())
			wantError(t, err, ErrDeadlock)
			wantEqual(t, details(err).Message, want)
		}
		return nil
	}), nil)
}

func TestCallersDeadlineLeavesASilentNodeExceptInALongPoll(t *testing.T) {
	silent := mockURL(t, func(_ http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/v1/silent" {
			<-r.Context().Done()
		}
	})
	other := mockURL(t, func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, "other") })
	for wait, want := range map[time.Duration]string{0: "other", time.Minute: ""} {
		c := clientOf(t, silent+","+other, WithTimeout(time.Hour))
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		wantError(t, errorOf(c.Do(ctx, Request{Path: "/v1/silent", Wait: wait})), context.DeadlineExceeded)
		wantEqual(t, string(must(c.Do(t.Context(), Request{Path: "/v1/name"})).Body), want)
	}
}

func TestReleaseAttemptGetsAThirdOfTheGrantsTime(t *testing.T) {
	var limit atomic.Value
	c := onMock(t, func(w http.ResponseWriter, r *http.Request) {
		limit.Store(r.Header.Get("Request-Timeout"))
		fmt.Fprint(w, `{"lease":"l","expires_in_ms":30000,"renew_after_ms":10000}`)
	}, WithTimeout(time.Hour), func(c *config.Config) { c.Now = func() time.Duration { return 0 } })
	wantError(t, c.WithLock(t.Context(), "name", noWork), nil)
	wantEqual(t, limit.Load(), "10000ms")
}

func TestHTTPSAtAPlainPortSaysToWriteHTTP(t *testing.T) {
	listener := must(net.Listen("tcp", "127.0.0.1:0"))
	defer listener.Close()
	var attempts atomic.Int64
	go func() {
		for connection, err := listener.Accept(); err == nil; connection, err = listener.Accept() {
			attempts.Add(1)
			io.WriteString(connection, "HTTP/1.1 400 No\r\n\r\n")
			io.Copy(io.Discard, connection)
			connection.Close()
		}
	}()
	c := clientOf(t, "https://"+listener.Addr().String(), WithTimeout(time.Hour), func(s *config.Config) {
		// The second attempt is the last.
		s.Now = func() time.Duration { return time.Duration(attempts.Load()/2) * time.Hour }
	})
	if err := errorOf(c.Get(t.Context(), "a")); !strings.Contains(fmt.Sprint(err), "write the endpoint with http://") {
		t.Fatal(err)
	}
}

func TestBodyWithAStringThatIsNotUTF8IsRefused(t *testing.T) {
	var requests atomic.Int32
	c := onMock(t, func(http.ResponseWriter, *http.Request) { requests.Add(1) })
	put := func(value string) error {
		return errorOf(c.Do(t.Context(), Request{Method: "POST", Path: "/v1/txn", Body: map[string]string{"value": value}}))
	}
	for _, value := range []string{"sch\xf6n", "\\\xf6"} {
		if err := put(value); !strings.Contains(fmt.Sprint(err), "value_base64") {
			t.Errorf("%q gave %v", value, err)
		}
	}
	wantEqual(t, requests.Load(), 0)
	wantError(t, put("\ufffd and \\ufffd"), nil)
}

func TestRefusalShowsTheDetailWithoutTheAdviceForHTTP(t *testing.T) {
	c := onMock(t, func(w http.ResponseWriter, _ *http.Request) {
		http.Error(w, `{"code":"not-allowed","detail":"no","http_advice":"a header"}`, 422)
	})
	wantEqual(t, details(errorOf(c.Put(t.Context(), "key", nil))).Message, "no")
}
