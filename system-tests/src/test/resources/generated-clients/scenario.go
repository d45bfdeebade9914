// Uses a generated client. GeneratedClientsIT gives the arguments and checks the output.
package main

import (
	"context"
	"errors"
	"fmt"
	"log"
	"net/http"
	"os"

	"scenario/openapi"
)

func must[T any](result T, _ *http.Response, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return result
}

func refused[T any](_ T, _ *http.Response, err error) openapi.Problem {
	var failure *openapi.GenericOpenAPIError
	if !errors.As(err, &failure) {
		log.Fatal("the request was not refused: ", err)
	}
	return failure.Model().(openapi.Problem)
}

func main() {
	config := openapi.NewConfiguration()
	config.Servers = openapi.ServerConfigurations{{URL: os.Args[1]}}
	client := openapi.NewAPIClient(config)
	locks, keys := client.LocksAPI, client.KeysAPI
	ctx := context.WithValue(context.Background(), openapi.ContextAccessToken, os.Args[2])
	name, ttl := os.Args[3], new("1h")

	grant := must(locks.AcquireLock(ctx, name).Acquire(openapi.Acquire{Ttl: ttl}).Execute())
	fmt.Println("acquired", grant.GetName(), grant.GetToken())
	busy := refused(locks.AcquireLock(ctx, name).Acquire(openapi.Acquire{}).Execute())
	fmt.Println("refused", busy.Status, busy.Code, busy.Holder.GetSinceRevision())
	fmt.Println("read", must(locks.GetLock(ctx, name).Execute()).GetToken())
	renewal := openapi.RenewLock{Token: grant.Token}
	fmt.Println("renewed", must(locks.RenewLock(ctx, name).RenewLock(renewal).Execute()).GetTtlMs())

	guard := fmt.Sprintf("%s;token=%d", name, grant.GetToken())
	must(keys.PutKey(ctx, name).IfLock(guard).Body("blue").Execute())
	key := must(keys.GetKey(ctx, name).Execute())
	fmt.Println("wrote", key.GetValue(), key.GetModRevision())
	swap := keys.PutKey(ctx, name).IfRevision(key.GetModRevision()).Body("grün")
	must(swap.Execute())
	fmt.Println("swapped", must(keys.GetKey(ctx, name).Execute()).GetValue())
	fmt.Println("refused", refused(swap.Execute()).Code)
	fmt.Println("listed", must(keys.GetKey(ctx, name).Keys(true).Execute()).Keys[0])

	campaign := openapi.Campaign{Ttl: ttl, Value: new("here")}
	won := must(locks.Campaign(ctx, name).Campaign(campaign).Execute())
	fmt.Println("elected", must(locks.GetElection(ctx, name).Execute()).GetValue(), won.GetToken())
	must(locks.Resign(ctx, name).Right(openapi.Right{Token: won.Token}).Execute())

	must(locks.ReleaseLock(ctx, name).ReleaseLock(openapi.ReleaseLock{Token: grant.Token}).Execute())
	fmt.Println("refused", refused(keys.PutKey(ctx, name).IfLock(guard).Body("late").Execute()).Code)
	fmt.Println("cluster", must(client.ClusterAPI.GetCluster(ctx).Execute()).GetRevision())
}
