package lockstep

import (
	"context"
	"crypto/tls"
	"encoding/pem"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"testing"
	"time"
)

// onTLSMocks returns a client of two nodes, and its ca.crt. Each handshake calls onHello.
func onTLSMocks(t *testing.T, onHello func(), handler http.HandlerFunc) (*Client, string) {
	var urls []string
	authority := filepath.Join(t.TempDir(), "ca.crt")
	for range 2 {
		server := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			w.Header().Set("Lockstep-Node", "mock")
			handler(w, r)
		}))
		server.TLS = &tls.Config{GetConfigForClient: func(*tls.ClientHelloInfo) (*tls.Config, error) {
			onHello()
			return nil, nil
		}}
		server.StartTLS()
		t.Cleanup(server.Close)
		urls = append(urls, server.URL)
		must(0, os.WriteFile(authority, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw}), 0o600))
	}
	c := must(New(WithEndpoints(urls...), WithCertificates(filepath.Dir(authority)), WithToken(""), WithTimeout(time.Hour)))
	t.Cleanup(c.Close)
	return c, authority
}

func bodyOf(t *testing.T, c *Client) string {
	return string(must(c.Do(t.Context(), Request{Path: "/v1/any"})).Body)
}

func TestEachNodeResumesItsTLSSessionUntilTheCertificatesChange(t *testing.T) {
	c, authority := onTLSMocks(t, func() {}, func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Connection", "close")
		fmt.Fprint(w, r.TLS.DidResume)
	})
	for _, resumed := range []string{"false", "false", "true", "true"} {
		wantEqual(t, bodyOf(t, c), resumed)
		c.routes.failOver(c.routes.first(false))
		c.refreshCredentials(0)
	}
	content := must(os.ReadFile(authority))
	must(0, os.WriteFile(authority, append(content, content...), 0o600))
	c.refreshCredentials(0)
	wantEqual(t, bodyOf(t, c), "false")
}

func TestHandshakeOutlastsItsRequestAndServesTheNext(t *testing.T) {
	var hellos atomic.Int32
	ctx, cancel := context.WithCancel(t.Context())
	admitted := make(chan struct{})
	c, _ := onTLSMocks(t, func() {
		hellos.Add(1)
		cancel()
		<-admitted
	}, func(http.ResponseWriter, *http.Request) {})
	first := &call{Request: Request{Method: "GET", Path: "/v1/any"}}
	_, err := c.send(ctx, first)
	c.pool.closeStale(first, time.Now())
	close(admitted)
	wantError(t, err, context.Canceled)
	bodyOf(t, c)
	wantEqual(t, hellos.Load(), 1)
}

func TestFailureSparesAConnectionThatHasRespondedSince(t *testing.T) {
	arrived, fail := make(chan struct{}), make(chan struct{})
	var first atomic.Bool
	c := onMock(t, func(w http.ResponseWriter, r *http.Request) {
		if !first.Swap(true) {
			close(arrived)
			<-fail
			panic(http.ErrAbortHandler)
		}
		fmt.Fprint(w, r.RemoteAddr)
	}, WithTimeout(time.Hour))
	var group sync.WaitGroup
	var ofRetry string
	group.Go(func() { ofRetry = bodyOf(t, c) })
	<-arrived
	good := bodyOf(t, c)
	close(fail)
	group.Wait()
	wantEqual(t, ofRetry, good)
}

func TestOnlyOneCallConnectsAfterALongOutage(t *testing.T) {
	var hellos atomic.Int32
	began, admitted := make(chan struct{}), make(chan struct{})
	c, _ := onTLSMocks(t, func() {
		if hellos.Add(1) == 1 {
			close(began)
			<-admitted
		}
	}, func(http.ResponseWriter, *http.Request) {})
	c.outage.pause(c.now() - 2*shortOutageMax)
	c.outage.pause(c.now())
	var first sync.WaitGroup
	first.Go(func() { bodyOf(t, c) })
	<-began
	request := Request{Method: "GET", Path: "/v1/any"}
	if _, err := c.send(t.Context(), &call{Request: request, limit: 300 * time.Millisecond}); !isTemporary(err) {
		t.Error("a second call has not waited for the first:", err)
	}
	must(c.send(t.Context(), &call{Request: request, isUpkeep: true}))
	close(admitted)
	first.Wait()
	wantEqual(t, hellos.Load(), 2)
}

func TestCallAfterALongOutageWaitsForTheEarlierHandshake(t *testing.T) {
	var hellos atomic.Int32
	ctx, cancel := context.WithCancel(t.Context())
	admitted := make(chan struct{})
	c, _ := onTLSMocks(t, func() {
		hellos.Add(1)
		cancel()
		<-admitted
	}, func(http.ResponseWriter, *http.Request) {})
	c.outage.pause(c.now() - 2*shortOutageMax)
	c.outage.pause(c.now())
	request := Request{Method: "GET", Path: "/v1/any"}
	_, err := c.Do(ctx, request)
	wantError(t, err, context.Canceled)
	c.routes.failOver(c.routes.first(false))
	_, err = c.send(t.Context(), &call{Request: request, limit: 300 * time.Millisecond})
	close(admitted)
	wantError(t, err, ErrUnavailable)
	wantEqual(t, hellos.Load(), 1)
}

func TestConnectionThatClosesAfterARenewalIsReplacedAtOnce(t *testing.T) {
	renewals := make(chan struct{}, 8)
	c := onMock(t, func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprint(w, `{"ttl_ms":3600000,"renew_after_ms":1200000,"expires_in_ms":3600000}`)
		renewals <- struct{}{}
	})
	due := leaseTimes{TTL: 3_600_000, ExpiresIn: 3_600_000}.from(c.now())
	k := c.keep(t.Context(), "a lease", leased{lease: "1", expiry: due}, nil)
	defer k.stop()
	<-renewals
	for k.times() == due {
		sleep(t.Context(), tick)
	}
	c.pool.discardAll()
	select {
	case <-renewals:
	case <-time.After(time.Minute):
		t.Error("the client waits for its next regular renewal")
	}
}

func TestSlowHandshakesAtTwoNodesCountAsALongOutage(t *testing.T) {
	var o outage
	paused, other := route{endpoint: new(endpoint)}, route{endpoint: new(endpoint)}
	o.slowHandshake(paused, time.Second)
	o.slowHandshake(paused, 2*time.Second)
	wantEqual(t, o.isLong(2*time.Second), false)
	o.slowHandshake(other, 3*time.Second)
	wantEqual(t, o.isLong(3*time.Second), true)
}
