package lockstep

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"lockstep.invalid/lockstep/clients/go/internal/config"
)

func TestGrantsThatABulkRenewalDoesNotConfirmAreRenewedSingly(t *testing.T) {
	const times = `"ttl_ms":900000,"expires_in_ms":900000,"renew_after_ms":300000`
	for _, report := range []string{`,"lost":[],"grants_held":0`, `,"lost":[],"lost_incomplete":true,"grants_held":1`, `,no JSON`} {
		var now, bulks atomic.Int64
		c := onMock(t, func(w http.ResponseWriter, r *http.Request) {
			switch {
			case r.URL.Path == "/v1/leases:renew":
				bulks.Add(1)
				fmt.Fprintf(w, `{"results":[{%s},{%[1]s}]}`, times+report)
			case strings.HasSuffix(r.URL.Path, ":renew"):
				http.Error(w, `{"code":"not-holder"}`, 409)
			default:
				fmt.Fprintf(w, `{"lease":"l",%s}`, times)
			}
		}, WithTimeout(time.Hour), func(c *config.Config) { c.Now = func() time.Duration { return time.Duration(now.Load()) } })
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		wantError(t, c.WithLock(ctx, "outer", func(context.Context, *Grant) error {
			return c.WithLock(ctx, "inner", func(held context.Context, _ *Grant) error {
				now.Store(int64(6 * time.Minute))
				<-held.Done()
				return nil
			})
		}), ErrLost)
		wantEqual(t, bulks.Load(), 1)
		wantEqual(t, c.renewer.hasLeases(), false)
	}
}
