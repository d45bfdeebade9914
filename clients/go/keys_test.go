package lockstep

import (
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

func TestRegisteredKeyReturnsAfterADeletionAndEndsWithTheClient(t *testing.T) {
	c, ctx, name := onNode(t)
	other, _, _ := onNode(t)
	must(c.Register(ctx, name, []byte("address"), 6*time.Second))
	next := pull(t, other.Watch(ctx, name))
	must(other.Do(ctx, leaseDeletion(next().Changes[0].Lease)))
	wantEqual(t, next().Changes[0].Deleted, true)
	wantEqual(t, string(next().Changes[0].Value), "address")
	must(other.Delete(ctx, name))
	wantEqual(t, next().Changes[0].Deleted, true)
	wantEqual(t, string(next().Changes[0].Value), "address")
	c.Close()
	wantEqual(t, next().Changes[0].Deleted, true)
}

func TestNextIDFollowsTheReservedOnes(t *testing.T) {
	c, ctx, name := onNode(t)
	wantEqual(t, must(c.ReserveIDs(ctx, name, 10)), 1)
	wantEqual(t, must(c.NextID(ctx, name)), 11)
}
