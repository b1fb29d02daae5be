package collector

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kafka-retention-exporter/collector/internal/platform"
	"kafka-retention-exporter/model"
)

// findCoordinators looks up the groups' coordinators on one broker that has neither failed nor been slow in this
// poll, or else on a slow one.
func (p *poll) findCoordinators(groups []string) (found []groupCoordinator) {
	slices.Sort(groups)
	work := map[model.BrokerID][]string{}
	for _, id := range slices.Sorted(maps.Keys(p.brokers)) {
		if b := p.brokers[id]; b.failed == nil && len(groups) > 0 {
			work = map[model.BrokerID][]string{id: groups}
			if b.budget > 0 {
				break
			}
		}
	}
	for _, o := range fanOutIsolated(p, work, requestCoordinators) {
		if o.err != nil {
			p.problems.add(model.StageOffsets, o.err, scope{broker: o.broker, group: groups[0], count: len(groups)})
		} else if missing := len(groups) - len(o.result); missing > 0 {
			p.problems.addCause(model.StageOffsets, causeMissing, detailMissingGroups, scope{broker: o.broker, count: missing})
		}
		found = append(found, o.result...)
	}
	return found
}

// checkCoordinator reports whether a group has a live coordinator, and adds a problem if not.
func (gr *groupReader) checkCoordinator(p *poll, c groupCoordinator) bool {
	if c.code == 0 && p.brokers[c.broker] != nil {
		return true
	}
	p.problems.addCode(model.StageOffsets, cmp.Or(c.code, kerr.CoordinatorNotAvailable.Code), scope{group: c.group})
	gr.groups[c.group].noteDenied(c.code)
	return false
}

// groupCoordinator is the FindCoordinator result for one group.
type groupCoordinator struct {
	group  string
	broker model.BrokerID
	code   int16
}

// requestCoordinators sends FindCoordinator, one request per group if the broker cannot batch them.
//
// Raw request: kadm picks any broker. This lookup mostly runs because one is unresponsive, and must avoid
// that one; hedging would cost extra requests and time before the offsets are read.
func requestCoordinators(ctx context.Context, b *brokerClient, now func() model.Instant, groups []string) (out []groupCoordinator, _ error) {
	if b.versions.Supports(platform.BatchedFindCoordinator) {
		response, _, err := send[*kmsg.FindCoordinatorResponse](ctx, b, now, &kmsg.FindCoordinatorRequest{CoordinatorKeys: groups})
		if err != nil {
			return nil, err
		}
		for _, c := range response.Coordinators {
			out = append(out, groupCoordinator{c.Key, model.BrokerID(c.NodeID), c.ErrorCode})
		}
		return out, nil
	}
	requests := make([]kmsg.Request, len(groups))
	for i, g := range groups {
		requests[i] = &kmsg.FindCoordinatorRequest{CoordinatorKey: g}
	}
	responses, _, err := sendAll[*kmsg.FindCoordinatorResponse](ctx, b, now, requests)
	if err != nil {
		return nil, err
	}
	for i, a := range responses {
		out = append(out, groupCoordinator{groups[i], model.BrokerID(a.NodeID), a.ErrorCode})
	}
	return out, nil
}
