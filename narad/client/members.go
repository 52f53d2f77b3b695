package client

import (
	"context"
	"net/http"
	"strconv"

	"narad.example/narad/wire"
)

// Members lists the members of the cluster; detail with the partitions and the status of each.
func (c *members) Members(ctx context.Context, detail bool) (wire.Members, error) {
	var out wire.Members
	_, err := c.do(ctx, request{method: http.MethodGet, path: v1("cluster", "members"), query: flag("detail", detail), want: ok, into: &out})
	return out, err
}

// Decommission begins to move everything away from a member, which then leaves the cluster. A refusal is a 409 with the reasons.
func (c *members) Decommission(ctx context.Context, id string) error {
	_, err := c.do(ctx, request{method: http.MethodPost, path: v1("cluster", "members", id, "decommission"), want: none})
	return err
}

// PlanDecommission tells what a decommission would find, and begins none.
func (c *members) PlanDecommission(ctx context.Context, id string) (wire.Decommission, error) {
	var out wire.Decommission
	_, err := c.do(ctx, request{
		method: http.MethodPost, path: v1("cluster", "members", id, "decommission"), query: flag("dry_run", true), want: ok, into: &out,
	})
	return out, err
}

// CancelDecommission lets a member stay.
func (c *members) CancelDecommission(ctx context.Context, id string) error {
	_, err := c.do(ctx, request{method: http.MethodDelete, path: v1("cluster", "members", id, "decommission"), want: none})
	return err
}

// Forget takes a node that was let in and never became a member out of the cluster.
func (c *members) Forget(ctx context.Context, id string) (wire.Forgotten, error) {
	var out wire.Forgotten
	_, err := c.do(ctx, request{method: http.MethodPost, path: v1("cluster", "members", id, "forget"), want: ok, into: &out})
	return out, err
}

// MovesInDetail lists the moves with what the target of each says of its work.
func (c *members) MovesInDetail(ctx context.Context) (wire.Moves, error) {
	var out wire.Moves
	_, err := c.do(ctx, request{method: http.MethodGet, path: v1("cluster", "moves"), query: flag("detail", true), want: ok, into: &out})
	return out, err
}

// StartMove begins to move a partition to a member.
func (c *members) StartMove(ctx context.Context, topic string, partition int, to string) (wire.Move, error) {
	var out wire.Move
	_, err := c.do(ctx, request{
		method: http.MethodPost, path: v1("cluster", "moves", topic, strconv.Itoa(partition)), json: wire.StartMove{To: to},
		want: []int{http.StatusAccepted}, into: &out,
	})
	return out, err
}
