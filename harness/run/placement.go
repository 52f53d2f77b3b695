package run

import (
	"context"
	"slices"
	"strconv"

	"narad.example/narad/wire"
)

// placement adds to a look where the partitions of the source lie. What cannot be asked stays absent.
func (s *step) placement(ctx context.Context, got map[string]string) {
	if s.Shows["partitions_uneven"] == "" && s.Shows["partitions_with_parent"] == "" {
		return
	}
	c := s.source.Client()
	all, err := c.Members(ctx, true)
	if err != nil || len(all.Members) == 0 {
		return
	}
	parent, err := c.Topic(ctx, s.link.Parent, nil)
	if err != nil {
		return
	}
	shares, together := make([]int, len(all.Members)), 0
	for i, m := range all.Members {
		shares[i] = m.OwnedPartitions
		together += withParent(m.Partitions, parent.Name, parent.Children)
	}
	got["partitions_uneven"] = strconv.Itoa(slices.Max(shares) - slices.Min(shares))
	got["partitions_with_parent"] = strconv.Itoa(together)
}

// withParent counts the partitions of children that one member owns together with the same one of their parent.
func withParent(owned []wire.MemberTopic, parent string, children []string) (n int) {
	of := map[string][]int{}
	for _, t := range owned {
		of[t.Topic] = t.Partitions
	}
	for _, child := range children {
		for _, p := range of[child] {
			if slices.Contains(of[parent], p) {
				n++
			}
		}
	}
	return n
}
