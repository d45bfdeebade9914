// Driver lets the conformance suite control the client. The suite's README describes the protocol.
package main

import (
	"encoding/json"
	"errors"
	"log"
	"maps"
	"os"
	"sync"
	"time"

	lockstep "lockstep.invalid/lockstep/clients/go"
	"lockstep.invalid/lockstep/clients/go/internal/clock"
)

type message = map[string]any

type millis int64

func (m millis) duration() time.Duration { return time.Duration(m) * time.Millisecond }

type command struct {
	ID, Count, Delta, Form, Swallow  int
	Do, Client, Handle, Kind, Name   string
	Key, Value, Prefix, Block, Again string
	Host, Certificates               string
	Endpoints, Addresses             []string
	Fail, Endless                    bool

	TokenFile  string `json:"token_file"`
	KeyBytes   []byte `json:"key_base64"`
	ValueBytes []byte `json:"value_base64"`
	Jump       millis `json:"ms"`
	Timeout    millis `json:"timeout_ms"`
	Delay      millis `json:"delay_ms"`
	TTL        millis `json:"ttl_ms"`
	Wait       millis `json:"wait_ms"`
}

var (
	bootTime = clock.System()
	output   = log.New(os.Stdout, "", 0)
	clients  sync.Map
)

func main() {
	for input := json.NewDecoder(os.Stdin); input.More(); {
		var cmd command
		if err := input.Decode(&cmd); err != nil {
			log.Fatal(err)
		}
		go func() {
			result := message{"id": cmd.ID}
			maps.Copy(result, describe(perform(cmd, result)))
			emit(result)
		}()
	}
}

func perform(cmd command, result message) error {
	switch cmd.Do {
	case "ping":
		result["parts"] = []string{"shared", "locks", "semaphore", "election", "once", "watch", "tls", "move"}
		return nil
	case "connect":
		c, err := connect(cmd)
		clients.Store(cmd.Client, c)
		return err
	}
	c, _ := clients.Load(cmd.Client)
	return c.(*client).perform(cmd, result)
}

func describe(err error) message {
	var e *lockstep.Error
	switch {
	case err == nil:
		return nil
	case errors.Is(err, errOwn):
		return message{"error": "own"}
	case errors.Is(err, lockstep.ErrBusy):
		return message{"error": "busy", "outcome": lockstep.NotApplied}
	case errors.As(err, &e):
		return message{"error": e.Code, "outcome": e.Outcome, "detail": e.Message}
	case errors.Is(err, lockstep.ErrClosed):
		return message{"error": "closed"}
	case errors.Is(err, errInterrupt):
		return message{"error": "cancelled"}
	}
	return message{"error": err.Error()}
}

func emit(m message) {
	line, err := json.Marshal(m)
	if err != nil {
		log.Fatal(err)
	}
	output.Printf("%s", line)
}

// stamp has the resolution of the runner's clock.
func stamp(d time.Duration) int64 { return d.Truncate(10 * time.Millisecond).Milliseconds() }
