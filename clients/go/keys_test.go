package lockstep

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"
)

func TestWritesKeepTheirConditions(t *testing.T) {
	c, ctx, name := onNode(t)
	revision := must(c.Put(ctx, name, []byte("a"), IfRevision(0)))
	wantEqual(t, must(c.Get(ctx, name)), KeyValue{name, []byte("a"), revision, revision, 1, ""})
	wantError(t, errorOf(c.Put(ctx, name, nil, IfRevision(0))), ErrCondition)
	wantEqual(t, must(c.Delete(ctx, name, IfRevision(revision))), true)
	wantEqual(t, must(c.Delete(ctx, name)), false)
	wantError(t, errorOf(c.Get(ctx, name)), ErrNotFound)
}

func TestListOfSeveralPagesShowsOneRevision(t *testing.T) {
	c, ctx, name := onNode(t)
	var want, got []string
	for _, suffix := range []string{"a", "b", "c", "\xfc", "\xfd", "\xfe", "\xff"} {
		want = append(want, name+suffix)
		must(c.Put(ctx, name+suffix, []byte(strings.Repeat("x", 500_000))))
	}
	for found, err := range c.List(ctx, name) {
		got = append(got, must(found, err).Key)
		must(c.Delete(ctx, name+"\xff"))
	}
	wantEqual(t, got, want)
}

func TestWatchAfterARevisionShowsPutAndExpiry(t *testing.T) {
	c, ctx, name := onNode(t)
	revision := must(c.Put(ctx, name, []byte("a")))
	must(c.Put(ctx, name, []byte("b"), ExpireAfter(time.Second)))
	next := pull(t, c.Watch(ctx, name, AfterRevision(revision)))
	wantEqual(t, string(next().Changes[0].Value), "b")
	wantEqual(t, next().Changes[0].Deleted, true)
}

func TestWatchAfterARevisionThatTheClusterHasNotReachedIsReset(t *testing.T) {
	c, ctx, name := onNode(t)
	revision := must(c.Put(ctx, name, []byte("a")))
	next := pull(t, c.Watch(ctx, name, AfterRevision(revision+1e9)))
	wantEqual(t, next().Kind, EventReset)
	wantEqual(t, string(next().Changes[0].Value), "a")
}

func TestNodeThatIsBehindTheRevisionCausesNoReset(t *testing.T) {
	c := onMock(t, func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Lockstep-Revision", "5")
		if r.URL.Path == "/v1/auth" {
			w.Header().Set("Lockstep-Revision", "6")
		}
		fmt.Fprintln(w, `{"event":"change","revision":7}`)
	})
	wantEqual(t, pull(t, c.Watch(t.Context(), "k", AfterRevision(6)))().Kind, EventChanges)
}

func TestRegisteredKeyIsRepairedIfItIsOlderOrHasChangedOnItsLease(t *testing.T) {
	for found, want := range map[string]bool{
		`"mod_revision":7,"lease":"own"`:     false,
		`"mod_revision":5,"lease":"own"`:     true,
		`"mod_revision":5,"lease":"earlier"`: true,
		`"mod_revision":9,"lease":"own"`:     true,
		`"mod_revision":9,"lease":"other"`:   false,
	} {
		c := onMock(t, func(w http.ResponseWriter, _ *http.Request) { fmt.Fprintf(w, `{"key":"k",%s}`, found) })
		r := &Registration{client: c, key: "k", lease: "own", revision: 7}
		wantEqual(t, r.needsRepair(t.Context()), want)
		wantEqual(t, r.isTaken, found == `"mod_revision":9,"lease":"other"`)
	}
}

func TestRegistrationWithoutThePermissionToReadWritesNothing(t *testing.T) {
	c := onMock(t, func(w http.ResponseWriter, r *http.Request) {
		if r.Method != http.MethodGet {
			t.Error("the client has sent", r.Method)
		}
		w.Header().Set("Content-Type", "application/problem+json")
		w.WriteHeader(http.StatusForbidden)
		fmt.Fprint(w, `{"code":"forbidden","outcome":"not_applied"}`)
	})
	_, err := c.Register(t.Context(), "k", nil, time.Minute)
	wantEqual(t, err != nil, true)
}

func TestRegisteredKeyReturnsAfterADeletionOrAChangeAndEndsWithTheClient(t *testing.T) {
	c, ctx, name := onNode(t)
	other, _, _ := onNode(t)
	must(c.Register(ctx, name, []byte("address"), 6*time.Second))
	next := pull(t, other.Watch(ctx, name))
	must(other.Do(ctx, leaseDeletion(next().Changes[0].Lease)))
	wantEqual(t, next().Changes[0].Deleted, true)
	wantEqual(t, string(next().Changes[0].Value), "address")
	must(other.Delete(ctx, name))
	wantEqual(t, next().Changes[0].Deleted, true)
	lease := next().Changes[0].Lease
	must(other.Do(ctx, Request{Method: "PUT", Path: "/v1/kv/" + name + "?lease=" + lease, Body: []byte("old")}))
	wantEqual(t, string(next().Changes[0].Value), "old")
	wantEqual(t, string(next().Changes[0].Value), "address")
	c.Close()
	wantEqual(t, next().Changes[0].Deleted, true)
}

func TestNextIDFollowsTheReservedOnes(t *testing.T) {
	c, ctx, name := onNode(t)
	wantEqual(t, must(c.ReserveIDs(ctx, name, 10)), 1)
	wantEqual(t, must(c.NextID(ctx, name)), 11)
}
