package api

import (
	"cmp"
	"encoding/json"
	"errors"
	"log/slog"
	"net/http"
	"strconv"

	"narad.example/narad/wire"
)

func listMoves(c *call) (answer, error) {
	detail, err := c.flag("detail", false)
	if err != nil {
		return answer{}, err
	}
	all, err := c.s.o.Moves.Moves(c.ctx())
	if err != nil || !detail || len(all.Moves) == 0 {
		return okWith(all, err)
	}
	members, err := c.s.o.Members.Members(c.ctx(), true)
	for i := range all.Moves {
		mv := &all.Moves[i]
		mv.Worker, mv.WorkerError = workerOf(mv, members.Members)
	}
	return okWith(all, err)
}

// workerOf finds what the target of a move says of it, or why it says nothing.
func workerOf(mv *wire.Move, members []wire.Member) (worker *wire.MoveWorker, missing string) {
	for _, m := range members {
		if m.ID != mv.To {
			continue
		}
		if missing = m.StatusError; m.NodeStatus == nil {
			break
		}
		for _, w := range m.NodeStatus.Moves {
			if w.Topic == mv.Topic && w.Partition == mv.Partition {
				return &w, ""
			}
		}
	}
	return nil, cmp.Or(missing, "node "+mv.To+" has not begun the move yet, or has just ended it")
}

func movedPartition(c *call) (int, error) {
	p, err := strconv.Atoi(c.r.PathValue("partition"))
	if err != nil || p < 0 {
		return 0, wire.Refuse(wire.Invalid, "partition must be a number from 0 on")
	}
	return p, nil
}

func startMove(c *call, req wire.StartMove) (answer, error) {
	p, err := movedPartition(c)
	if err != nil {
		return answer{}, err
	}
	if req.To == "" {
		return answer{}, wire.Refuse(wire.Invalid, "to must name a member")
	}
	m, err := c.s.o.Mover.Start(c.ctx(), c.r.PathValue("topic"), p, req.To)
	return answer{status: http.StatusAccepted, body: m}, err
}

func abortMove(c *call) (answer, error) {
	p, err := movedPartition(c)
	if err != nil {
		return answer{}, err
	}
	a, err := c.s.o.Moves.Abort(c.ctx(), c.r.PathValue("topic"), p)
	return answer{status: http.StatusAccepted, body: a}, err
}

func listMembers(c *call) (answer, error) {
	detail, err := c.flag("detail", false)
	if err != nil {
		return answer{}, err
	}
	return okWith(c.s.o.Members.Members(c.ctx(), detail))
}

func decommission(c *call) (answer, error) {
	dry, err := c.flag("dry_run", false)
	if err != nil {
		return answer{}, err
	}
	id := c.r.PathValue("member")
	if dry {
		c.extra = append(c.extra, slog.Bool("dry_run", true))
		return okWith(c.s.o.Members.Plan(c.ctx(), id))
	}
	return noContent(withMessages(c.s.o.Members.Decommission(c.ctx(), id)))
}

// withMessages spells out the reasons of a refusal. Between nodes they travel as codes, and come back as a list of anything.
func withMessages(refusal error) error {
	var p *wire.Problem
	if !errors.As(refusal, &p) {
		return refusal
	}
	var codes []string
	if raw, err := json.Marshal(p.Fields["reasons"]); err == nil && json.Unmarshal(raw, &codes) == nil && len(codes) > 0 {
		return p.With("reasons", wire.Reasons(codes))
	}
	return refusal
}

func cancelDecommission(c *call) (answer, error) {
	return noContent(c.s.o.Members.Cancel(c.ctx(), c.r.PathValue("member")))
}

func forgetMember(c *call) (answer, error) {
	return okWith(c.s.o.Members.Forget(c.ctx(), c.r.PathValue("member")))
}
