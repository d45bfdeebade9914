package main

import (
	"context"
	"encoding/binary"
	"net"
)

// The end of both the request and the response that open a session.
type sessionFields struct {
	TimeoutMillis  int32
	ID             int64
	PasswordLength int32
	Password       [16]byte
	ReadOnly       bool
}

// A zooKeeperSession is renewed with pings.
type zooKeeperSession struct {
	connection net.Conn
	session    sessionFields
}

func (z *zooKeeperSession) names() []string { return nil }

func (z *zooKeeperSession) begin(_ context.Context, connection net.Conn) error {
	z.connection = connection
	z.session.TimeoutMillis, z.session.PasswordLength = int32(ttl.Milliseconds()), int32(len(z.session.Password))
	if err := z.write(struct {
		Version  int32
		LastZxid int64
		Session  sessionFields
	}{Session: z.session}); err != nil {
		return err
	}
	frame, err := readFrame(connection)
	if err != nil {
		return err
	}
	must(binary.Decode(frame[4:], binary.BigEndian, &z.session)) // after the version
	if z.session.TimeoutMillis <= 0 {
		z.session = sessionFields{}
		return errExpired
	}
	return nil
}

func (z *zooKeeperSession) request() error {
	const pingXid, pingOperation = -2, 11
	return z.write([2]int32{pingXid, pingOperation})
}

func (z *zooKeeperSession) answer() error {
	_, err := readFrame(z.connection)
	return err
}

func (z *zooKeeperSession) replace() error { return errExpired }

func (z *zooKeeperSession) write(record any) error {
	length := binary.BigEndian.AppendUint32(nil, uint32(binary.Size(record)))
	_, err := z.connection.Write(must(binary.Append(length, binary.BigEndian, record)))
	return err
}
