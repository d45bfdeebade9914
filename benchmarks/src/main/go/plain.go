package main

import (
	"bufio"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"net/http"
	"syscall"
	"time"
)

const (
	responseTimeout   = 5 * time.Second
	plainPauseMax     = 5 * time.Second // after five failures in a row
	clientsPerAddress = 500
	bindAddressNoPort = 24 // Linux's IP_BIND_ADDRESS_NO_PORT
)

// A plainClient holds a lock over an HTTP/1.1 connection of its own, without TLS. Between two requests it is
// only a timer, and it does not notice the end of its connection.
type plainClient struct {
	fleet      *fleet
	api        lockAPI
	number     int
	node       int
	connection net.Conn
	failures   int // in a row
	attempts   int // to acquire. Each has a new name, because the previous lock may still be held
}

// A lockAPI is Lockstep's own API, or the JSON gateway of etcd.
type lockAPI interface {
	// acquire returns the lease of the new lock, or "".
	acquire(c *plainClient, name string) string
	// renew returns neither alive nor ended if the client should try again.
	renew(c *plainClient, lease string) (alive, ended bool)
}

func (f *fleet) runPlain(number int, api lockAPI) {
	(&plainClient{fleet: f, api: api, number: number, node: number % len(f.addresses)}).acquire()
}

func (c *plainClient) acquire() {
	c.attempts++
	sent := time.Now()
	lease := c.api.acquire(c, fmt.Sprintf("fleet/%d-%d", c.number, c.attempts))
	if lease == "" {
		c.retry(c.acquire)
		return
	}
	c.failures = 0
	c.fleet.holders.Add(1)
	doubt := time.AfterFunc(time.Until(sent.Add(doubtAfter())), c.fleet.countStop)
	time.AfterFunc(time.Until(sent.Add(renewalPeriod())), func() { c.renew(lease, sent, doubt) })
}

// renew gets the time at which the last successful request was sent. The timer doubt stops the holder.
func (c *plainClient) renew(lease string, renewed time.Time, doubt *time.Timer) {
	sent := time.Now()
	alive, ended := false, sent.Sub(renewed) >= doubtAfter()
	if !ended {
		alive, ended = c.api.renew(c, lease)
	}
	if !alive && !ended {
		c.retry(func() { c.renew(lease, renewed, doubt) })
		return
	}
	holds := doubt.Stop()
	if holds && alive {
		c.failures = 0
		doubt.Reset(time.Until(sent.Add(doubtAfter())))
		time.AfterFunc(time.Until(sent.Add(renewalPeriod())), func() { c.renew(lease, sent, doubt) })
		return
	}
	if holds {
		c.fleet.countStop()
	}
	c.acquire()
}

// retry runs step after a pause, and with another node.
func (c *plainClient) retry(step func()) {
	c.disconnect()
	if others := len(c.fleet.addresses) - 1; others > 0 {
		c.node = (c.node + 1 + rand.N(others)) % (others + 1)
	}
	c.failures++
	time.AfterFunc(rand.N(min(time.Duration(c.failures)*time.Second, plainPauseMax)), step)
}

func (c *plainClient) disconnect() {
	if c.connection != nil {
		c.connection.Close()
		c.connection = nil
	}
}

// connect spreads the clients over addresses from 127.1.0.1 on, because one address has too few ports.
func (c *plainClient) connect() (err error) {
	group := c.number / clientsPerAddress
	dialer := net.Dialer{
		LocalAddr: &net.TCPAddr{IP: net.IPv4(127, 1, byte(group/250), byte(1+group%250))},
		Timeout:   responseTimeout,
		KeepAlive: -1,
		// Otherwise bind reserves a port, which the nodes then lack for their own connections.
		Control: func(_, _ string, socket syscall.RawConn) error {
			return socket.Control(func(fd uintptr) { _ = syscall.SetsockoptInt(int(fd), syscall.IPPROTO_IP, bindAddressNoPort, 1) })
		},
	}
	c.connection, err = dialer.Dial("tcp", c.fleet.addresses[c.node])
	return err
}

// post decodes the body of the response into result. It returns the status, or 0 without a response in JSON.
func (c *plainClient) post(path, body string, result any) int {
	if c.connection == nil && c.connect() != nil {
		return 0
	}
	c.connection.SetDeadline(time.Now().Add(responseTimeout))
	const request = "POST %s HTTP/1.1\r\nHost: %s\r\nContent-Length: %d\r\n\r\n%s"
	if _, err := fmt.Fprintf(c.connection, request, path, c.fleet.addresses[c.node], len(body), body); err != nil {
		return 0
	}
	response, err := http.ReadResponse(bufio.NewReaderSize(c.connection, 1024), nil)
	if err != nil {
		return 0
	}
	content, err := io.ReadAll(response.Body)
	if response.Close {
		c.disconnect()
	}
	if err != nil || json.Unmarshal(content, result) != nil {
		return 0
	}
	return response.StatusCode
}

type lockstepAPI struct{}

func (lockstepAPI) acquire(c *plainClient, name string) string {
	var grant struct{ Lease string }
	if c.post("/v1/locks/"+name+":acquire", fmt.Sprintf(`{"ttl":"%.0fs"}`, ttl.Seconds()), &grant) != http.StatusOK {
		return ""
	}
	return grant.Lease
}

func (lockstepAPI) renew(c *plainClient, lease string) (alive, ended bool) {
	status := c.post("/v1/leases/"+lease+":renew", "", &struct{}{})
	return status == http.StatusOK, status/100 == 4 && status != http.StatusTooManyRequests
}

// The lock of etcdGateway is a key with a lease.
type etcdGateway struct{}

func (etcdGateway) acquire(c *plainClient, name string) string {
	var lease struct{ ID string }
	if c.post("/v3/lease/grant", fmt.Sprintf(`{"TTL":%.0f}`, ttl.Seconds()), &lease) != http.StatusOK {
		return ""
	}
	put := fmt.Sprintf(`{"key":%q,"lease":%q}`, base64.StdEncoding.EncodeToString([]byte(name)), lease.ID)
	if c.post("/v3/kv/put", put, &struct{}{}) != http.StatusOK {
		return ""
	}
	return lease.ID
}

// The gateway answers with 200 in any case. An error has no result, and a lease that has ended has no TTL.
func (etcdGateway) renew(c *plainClient, lease string) (alive, ended bool) {
	var response struct {
		Result *struct {
			TTL int64 `json:",string"`
		}
	}
	if c.post("/v3/lease/keepalive", fmt.Sprintf(`{"ID":%q}`, lease), &response) != http.StatusOK || response.Result == nil {
		return false, false
	}
	return response.Result.TTL > 0, response.Result.TTL <= 0
}
