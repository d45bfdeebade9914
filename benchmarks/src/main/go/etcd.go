package main

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"io"
	"net"
	"net/http"
	"sync"
)

// The numbers of the fields in the responses of LeaseGrant and LeaseKeepAlive.
const (
	idField  = 2
	ttlField = 3
)

// An etcdLease is renewed on a gRPC stream.
type etcdLease struct {
	id        uint64
	call      func(method string, body io.Reader) (io.Reader, error)
	requests  io.Writer
	responses func() (io.Reader, error)
}

func (l *etcdLease) names() []string { return []string{"h2"} }

func (l *etcdLease) begin(ctx context.Context, connection net.Conn) error {
	unused := make(chan net.Conn, 1)
	unused <- connection
	close(unused)
	transport := &http.Transport{ForceAttemptHTTP2: true, DialTLSContext: func(context.Context, string, string) (net.Conn, error) {
		if only, ok := <-unused; ok {
			return only, nil
		}
		return nil, net.ErrClosed
	}}
	l.call = func(method string, body io.Reader) (io.Reader, error) {
		url := "https://" + connection.RemoteAddr().String() + "/etcdserverpb.Lease/" + method
		request := must(http.NewRequestWithContext(ctx, "POST", url, body))
		request.Header = http.Header{"Content-Type": {"application/grpc"}, "Te": {"trailers"}}
		response, err := transport.RoundTrip(request)
		if err != nil {
			return nil, err
		}
		return response.Body, nil
	}
	if l.id == 0 {
		if err := l.replace(); err != nil {
			return err
		}
	}
	reader, writer := io.Pipe()
	context.AfterFunc(ctx, func() { reader.Close() })
	l.requests = writer
	l.responses = sync.OnceValues(func() (io.Reader, error) { return l.call("LeaseKeepAlive", reader) })
	return nil
}

func (l *etcdLease) replace() error {
	granted, err := l.call("LeaseGrant", bytes.NewReader(grpcMessage(uint64(ttl.Seconds()))))
	if err == nil {
		l.id, err = readField(granted, idField)
	}
	return err
}

func (l *etcdLease) request() error {
	_, err := l.requests.Write(grpcMessage(l.id))
	return err
}

func (l *etcdLease) answer() error {
	stream, err := l.responses()
	if err != nil {
		return err
	}
	seconds, err := readField(stream, ttlField)
	if err == nil && int64(seconds) <= 0 {
		l.id = 0
		return errExpired
	}
	return err
}

// grpcMessage frames a message whose first field is a number.
func grpcMessage(number uint64) []byte {
	message := binary.AppendUvarint([]byte{1 << 3}, number)
	return append([]byte{0, 0, 0, 0, byte(len(message))}, message...)
}

// readField reads a message of numbers and nested messages. An absent field is 0.
func readField(stream io.Reader, field uint64) (uint64, error) {
	if _, err := io.ReadFull(stream, make([]byte, 1)); err != nil { // the flag for compression
		return 0, err
	}
	message, err := readFrame(stream)
	for rest := bytes.NewBuffer(message); err == nil && rest.Len() > 0; {
		tag, tagErr := binary.ReadUvarint(rest)
		value, valueErr := binary.ReadUvarint(rest)
		if err = errors.Join(tagErr, valueErr); tag == field<<3 {
			return value, err
		} else if tag&7 == 2 {
			rest.Next(int(value))
		}
	}
	return 0, err
}
