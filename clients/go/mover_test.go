package lockstep

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
)

func TestVariableKeepsTheClientFromOfferingAMove(t *testing.T) {
	for value, header := range map[string]string{"": "true", "false": "true", " True\r\n": ""} {
		t.Setenv("LOCKSTEP_KEEP_ORDER", value)
		c, _ := onTLSMocks(t, func() {}, func(w http.ResponseWriter, r *http.Request) {
			fmt.Fprint(w, r.Header.Get("Lockstep-Movable"))
		})
		wantEqual(t, bodyOf(t, c), header)
	}
	t.Setenv("LOCKSTEP_KEEP_ORDER", "never")
	_, err := New()
	wantEqual(t, strings.Contains(fmt.Sprint(err), "LOCKSTEP_KEEP_ORDER"), true)
}
