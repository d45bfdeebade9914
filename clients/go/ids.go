package lockstep

import (
	"context"
	"fmt"
)

// NextID returns the next number of a sequence. The numbers increase, and can have gaps.
func (c *Client) NextID(ctx context.Context, sequence string) (int64, error) {
	return c.ReserveIDs(ctx, sequence, 1)
}

// ReserveIDs takes count consecutive numbers of a sequence, and returns the first.
func (c *Client) ReserveIDs(ctx context.Context, sequence string, count int) (int64, error) {
	ctx, cancel := c.whileOpen(ctx)
	defer cancel()
	first, _, err := c.reserveIDs(ctx, sequence, count)
	return first, err
}

func (c *Client) reserveIDs(ctx context.Context, sequence string, count int) (first int64, cluster string, err error) {
	request := Request{Method: "POST", Path: fmt.Sprintf("/v1/ids/%s:next?count=%d", Escape(sequence), count)}
	// A retry without a key only leaves a gap, whereas a key costs a log entry for each call.
	response, err := c.send(ctx, &call{Request: request, repeatable: true})
	if err != nil {
		return 0, "", err
	}
	var ids struct {
		First int64 `json:"first,string"`
	}
	err = response.Decode(&ids)
	return ids.First, response.Header.Get("Lockstep-Cluster"), err
}
