// Server serves HTTP only while it holds a lock, and keeps the lock until its last request has ended.
package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"os"
	"os/signal"
	"syscall"
	"time"

	lockstep "lockstep.invalid/lockstep/clients/go"
)

func main() {
	client, err := lockstep.New()
	if err != nil {
		log.Fatal(err)
	}
	defer client.Close()
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	err = client.WithLock(ctx, "server", func(ctx context.Context, grant *lockstep.Grant) error {
		return serve(ctx, grant, store(client, grant))
	}, lockstep.TTL(10*time.Second))
	// A signal cancels the wait of a standby, or the work. Doubt and loss are failures.
	if errors.Is(err, lockstep.ErrInDoubt) || errors.Is(err, lockstep.ErrLost) || err != nil && !errors.Is(err, context.Canceled) {
		log.Fatal(err)
	}
}

func serve(ctx context.Context, grant *lockstep.Grant, handler http.Handler) error {
	listener, err := net.Listen("tcp", "127.0.0.1:"+os.Getenv("PORT"))
	if err != nil {
		return err
	}
	fmt.Println("listening on", listener.Addr())
	server := &http.Server{Handler: handler}
	defer server.Close()
	go server.Serve(listener)

	<-ctx.Done() // a signal, or doubt
	fmt.Println("stopping")
	drained := make(chan error, 1)
	go func() { drained <- server.Shutdown(context.Background()) }()
	select {
	case err := <-drained:
		return errors.Join(err, ctx.Err())
	case <-grant.Lost():
		return grant.Check()
	}
}

func store(client *lockstep.Client, grant *lockstep.Grant) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		body, err := io.ReadAll(r.Body)
		if err == nil {
			_, err = client.Put(r.Context(), "server/last", body, lockstep.IfHeld(grant))
		}
		if err != nil {
			http.Error(w, err.Error(), http.StatusServiceUnavailable)
		}
	}
}
