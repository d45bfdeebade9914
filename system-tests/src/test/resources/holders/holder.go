// A holder of FiveClientsIT.
package main

import (
	"context"
	"fmt"
	"log"
	"time"

	lockstep "lockstep.invalid/lockstep/clients/go"
)

func main() {
	client, err := lockstep.New()
	if err != nil {
		log.Fatal(err)
	}
	log.Print(client.WithLock(context.Background(), "app/job", func(ctx context.Context, grant *lockstep.Grant) error {
		fmt.Println("begin go", grant.Token())
		<-ctx.Done()
		time.Sleep(time.Second)
		fmt.Println("end go", grant.Token())
		return ctx.Err()
	}))
}
