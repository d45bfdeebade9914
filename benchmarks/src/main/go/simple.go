package main

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/binary"
	"errors"
	"io"
	"math/rand/v2"
	"net"
	"os"
	"path/filepath"
	"time"
)

const (
	connectTimeout = 5 * time.Second
	requestTimeout = 3 * time.Second
	retryPauseMax  = 500 * time.Millisecond
	outagePauseMax = 3 * time.Second // once the holder has had to stop
)

var errExpired = errors.New("the lease has ended")

// A protocol keeps one lease or session alive, over one connection at a time.
type protocol interface {
	// names returns the protocols for ALPN.
	names() []string
	// begin continues the lease on a new connection, or creates one. It ends its own work when ctx ends.
	begin(ctx context.Context, connection net.Conn) error
	// request sends a renewal, and answer waits for the response.
	request() error
	answer() error
	// replace creates a new lease on the same connection. It fails if the server ends both together.
	replace() error
}

// A simpleClient stands for the clients of etcd and ZooKeeper. Like them, it has its own order of the nodes,
// reconnects as soon as its connection ends, and does not resume TLS sessions.
type simpleClient struct {
	fleet    *fleet
	protocol protocol
	doubt    *time.Timer // stops the holder
	doubtAt  time.Time
}

func (f *fleet) runSimple(p protocol) {
	file := func(name string) string { return filepath.Join(f.certificates, name) }
	config := &tls.Config{
		Certificates: []tls.Certificate{must(tls.LoadX509KeyPair(file("tls.crt"), file("tls.key")))},
		RootCAs:      x509.NewCertPool(),
		NextProtos:   p.names(),
	}
	config.RootCAs.AppendCertsFromPEM(must(os.ReadFile(file("ca.crt"))))
	c := &simpleClient{fleet: f, protocol: p}
	for order, i := rand.Perm(len(f.addresses)), 0; ; i++ {
		connection, err := tls.DialWithDialer(&net.Dialer{Timeout: connectTimeout}, "tcp", f.addresses[order[i%len(order)]], config)
		if err == nil && errors.Is(c.renewOn(connection), errExpired) {
			c.stopHolder()
		}
		if time.Now().Before(c.doubtAt) {
			time.Sleep(rand.N(retryPauseMax))
		} else {
			time.Sleep(rand.N(outagePauseMax))
		}
	}
}

// renewOn renews until the connection or the lease ends.
func (c *simpleClient) renewOn(connection net.Conn) error {
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	context.AfterFunc(ctx, func() { connection.Close() })
	timeout := time.AfterFunc(requestTimeout, cancel)
	defer timeout.Stop()
	if err := c.protocol.begin(ctx, connection); err != nil {
		return err
	}
	// The read below also notices the end of the connection between two renewals.
	for due := time.Now(); ; {
		timeout.Reset(time.Until(due) + requestTimeout)
		sent := make(chan error, 1)
		next := time.AfterFunc(time.Until(due), func() { sent <- c.protocol.request() })
		err := c.protocol.answer()
		if !next.Stop() {
			err = errors.Join(err, <-sent)
		}
		if errors.Is(err, errExpired) {
			c.stopHolder()
			timeout.Reset(requestTimeout)
			err, due = c.protocol.replace(), time.Now()
		} else if err == nil {
			c.holdUntil(due.Add(doubtAfter()))
			due = due.Add(renewalPeriod())
		}
		if err != nil {
			return err
		}
	}
}

func (c *simpleClient) stopHolder() {
	if c.doubt != nil && c.doubt.Stop() {
		c.doubt.Reset(0)
	}
	c.doubt = nil
}

func (c *simpleClient) holdUntil(doubt time.Time) {
	c.doubtAt = doubt
	if c.doubt != nil && c.doubt.Stop() {
		c.doubt.Reset(time.Until(doubt))
		return
	}
	stop := make(chan struct{})
	c.doubt = time.AfterFunc(time.Until(doubt), func() { close(stop) })
	go c.fleet.hold(stop)
}

// readFrame reads a length of four bytes, and that many bytes.
func readFrame(stream io.Reader) ([]byte, error) {
	var length uint32
	if err := binary.Read(stream, binary.BigEndian, &length); err != nil {
		return nil, err
	}
	frame := make([]byte, length)
	_, err := io.ReadFull(stream, frame)
	return frame, err
}
