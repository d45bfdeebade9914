package lockstep

import (
	"context"
	"encoding/base64"
	"fmt"
	"iter"
	"strings"
	"time"
)

// A KeyValue is a key at one revision.
type KeyValue struct {
	Key            string // any bytes
	Value          []byte
	CreateRevision int64
	ModRevision    int64
	Version        int64  // the number of writes since its creation
	Lease          string // or ""
}

// A WriteOption is a condition or setting of [Client.Put] or [Client.Delete].
type WriteOption func(*write)

type write struct{ Request }

// IfHeld applies the write only while the cluster has this grant. Otherwise it fails with [ErrLost].
func IfHeld(grant *Grant) WriteOption {
	return func(w *write) { w.IfHeld = append(w.IfHeld, grant) }
}

// IfRevision applies the write only if the key has this ModRevision, or for 0
// if it is missing. Otherwise it fails with [ErrCondition].
func IfRevision(revision int64) WriteOption {
	return func(w *write) { w.Query.Set("if_revision", fmt.Sprint(revision)) }
}

// ExpireAfter lets the key of a put expire.
func ExpireAfter(ttl time.Duration) WriteOption {
	return func(w *write) { w.Query.Set("ttl", millis(ttl)) }
}

// Get reads a key linearizably. A missing key gives [ErrNotFound].
func (c *Client) Get(ctx context.Context, key string) (KeyValue, error) {
	var found item
	err := c.doJSON(ctx, keyRequest("GET", "/v1/kv/", key), &found)
	return found.keyValue(), err
}

// Put writes a key, and returns its new ModRevision.
func (c *Client) Put(ctx context.Context, key string, value []byte, options ...WriteOption) (int64, error) {
	request := keyRequest("PUT", "/v1/kv/", key)
	request.Body = value
	return c.write(ctx, request, options)
}

// Delete deletes a key, and reports whether it existed.
func (c *Client) Delete(ctx context.Context, key string, options ...WriteOption) (bool, error) {
	_, err := c.write(ctx, keyRequest("DELETE", "/v1/kv/", key), options)
	if details(err).Is(ErrNotFound) {
		return false, nil
	}
	return err == nil, err
}

// List yields the keys with a prefix, in order and as of one revision.
// It reads page by page, and ends after an error.
func (c *Client) List(ctx context.Context, prefix string) iter.Seq2[KeyValue, error] {
	return func(yield func(KeyValue, error) bool) {
		request := keyRequest("GET", "/v1/kv/", prefix)
		request.Query.Set("prefix", "true")
		for {
			var page struct {
				Items    []item
				Revision int64
				More     bool
				Next     string
			}
			if err := c.doJSON(ctx, request, &page); err != nil {
				yield(KeyValue{}, err)
				return
			}
			for _, found := range page.Items {
				if !yield(found.keyValue(), nil) {
					return
				}
			}
			if !page.More {
				return
			}
			request.Query.Set("after", page.Next)
			if !request.Query.Has("at_revision") {
				request.Query.Set("at_revision", fmt.Sprint(page.Revision))
			}
		}
	}
}

func (c *Client) write(ctx context.Context, request Request, options []WriteOption) (int64, error) {
	w := write{Request: request}
	for _, apply := range options {
		apply(&w)
	}
	var written struct{ Revision int64 }
	err := c.doJSON(ctx, w.Request, &written)
	return written.Revision, err
}

// An item is a key, a leader, or an event of either, as a node sends it.
type item struct {
	Type, Key, Value, Lease, Owner string
	Version, Token                 int64

	KeyBase64      binary `json:"key_b64"`
	ValueBase64    binary `json:"value_base64"`
	CreateRevision int64  `json:"create_revision"`
	ModRevision    int64  `json:"mod_revision"`
}

func (i item) value() string { return i.Value + string(i.ValueBase64) }

func (i item) keyValue() KeyValue {
	return KeyValue{i.Key + string(i.KeyBase64), []byte(i.value()), i.CreateRevision, i.ModRevision, i.Version, i.Lease}
}

// binary reads both alphabets of base64.
type binary string

var toStandardBase64 = strings.NewReplacer("-", "+", "_", "/", "=", "")

func (b *binary) UnmarshalText(text []byte) error {
	decoded, err := base64.RawStdEncoding.DecodeString(toStandardBase64.Replace(string(text)))
	*b = binary(decoded)
	return err
}
