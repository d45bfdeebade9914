package lockstep

import (
	"cmp"
	"context"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"time"
	"unicode/utf8"
)

// A Request is a request of the HTTP API, for [Client.Do].
type Request struct {
	Method string // GET by default
	Path   string // such as "/v1/txn"; pass names through [Escape]
	Query  url.Values
	Header http.Header
	Body   any           // a []byte is sent as it is, and any other value as JSON
	Wait   time.Duration // the "wait" of the request, by which the timeouts grow
	IfHeld []*Grant      // guards a write, such as a transaction, as [IfHeld] does
}

// A Response is a node's response with a status below 400.
type Response struct {
	Status int
	Header http.Header
	Body   []byte

	sentAt time.Duration
	stream io.Reader // has the body of a watch
	abort  func()    // ends the stream
}

// Decode reads the body as JSON.
func (r *Response) Decode(into any) error {
	if err := json.Unmarshal(r.Body, into); err != nil {
		return newError("bad-response", Unknown, "cannot decode the response: %v", err)
	}
	return nil
}

var (
	validPath = regexp.MustCompile(`^/v1/([\w.~/:@!$&'()*+,;=?-]|%[[:xdigit:]]{2})*$`)
	// A stored answer would not renew, and /v1/cluster stores none.
	keyless = regexp.MustCompile(`^\w+ /v1/(cluster\b|touch/)|^POST [^?]*(:renew($|\?)|\?(.*&)?verb=renew)`)
)

// Do sends any request below /v1/, with the client's failover and retries.
// The cluster applies a write at most once. Do cannot read an endless stream,
// and the client renews nothing that it acquires.
func (c *Client) Do(ctx context.Context, request Request) (*Response, error) {
	if !validPath.MatchString(request.Path) {
		return nil, invalid("the path %q is invalid: begin it with /v1/, and pass names through Escape", request.Path)
	}
	request.Method = strings.ToUpper(cmp.Or(request.Method, "GET"))
	ctx, cancel := c.whileOpen(ctx)
	defer cancel()
	if err := request.addGuards(); err != nil {
		return nil, err
	}
	response, err := c.send(ctx, &call{Request: request, repeatable: keyless.MatchString(request.Method + " " + request.target())})
	// Among several guards, the renewals find the lost one.
	if held := request.IfHeld; len(held) == 1 && details(err).Code == "stale-token" && !held[0].released.Load() {
		held[0].keeper.end("the cluster has refused a write with its fencing token")
	}
	return response, err
}

func (r *Request) addGuards() error {
	guards := slices.Clone(r.Header.Values("If-Lock"))
	for _, grant := range r.IfHeld {
		if grant == nil || grant.of == nil {
			return invalid("IfHeld has no grant: give the one that the function has received")
		}
		guards = append(guards, grant.guard())
	}
	if len(r.IfHeld) > 0 {
		header := http.Header{} // The caller may use its own again.
		maps.Copy(header, r.Header)
		header.Set("If-Lock", strings.Join(guards, ","))
		r.Header = header
	}
	return nil
}

func (c *Client) doJSON(ctx context.Context, request Request, result any) error {
	response, err := c.Do(ctx, request)
	if err != nil {
		return err
	}
	return response.Decode(result)
}

// Escape encodes a key or name for the path of a [Request].
func Escape(name string) string {
	if name == "." || name == ".." {
		return strings.Repeat("%2E", len(name))
	}
	escaped := strings.ReplaceAll(url.QueryEscape(name), "+", "%20")
	// Proxies resolve the segments "." and "..", so such a name keeps no slashes.
	if strings.Contains("/"+name, "/.") {
		return escaped
	}
	return strings.ReplaceAll(escaped, "%2F", "/")
}

func (r Request) target() string {
	switch {
	case len(r.Query) == 0:
		return r.Path
	case strings.Contains(r.Path, "?"):
		return r.Path + "&" + r.Query.Encode()
	}
	return r.Path + "?" + r.Query.Encode()
}

func keyRequest(method, collection, key string) Request {
	request := Request{Method: method, Path: collection, Query: url.Values{}, Header: http.Header{}}
	if utf8.ValidString(key) {
		request.Path += Escape(key)
	} else {
		request.Query.Set("key_b64", base64.StdEncoding.EncodeToString([]byte(key)))
	}
	return request
}

// fields is a JSON object.
type fields = map[string]any

// millis rounds up, because the client must never shorten a duration.
func millis(d time.Duration) string {
	return fmt.Sprintf("%dms", (d + time.Millisecond - 1).Milliseconds())
}
