package doctor

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"golang.org/x/sync/errgroup"

	"kafka-retention-exporter/collector"
	"kafka-retention-exporter/connection/diagnosis"
	"kafka-retention-exporter/internal/human"
)

// maxProbes limits concurrent logins, which may share a token service or KDC.
const maxProbes = 16

func examineAll(ctx context.Context, prober *collector.Prober, addresses []string) []diagnosis.Endpoint {
	endpoints := make([]diagnosis.Endpoint, len(addresses))
	var probes errgroup.Group
	probes.SetLimit(maxProbes)
	for i, address := range addresses {
		probes.Go(func() error {
			endpoints[i] = prober.Examine(ctx, address)
			return nil
		})
	}
	_ = probes.Wait() // faults are part of the endpoints
	return endpoints
}

// checkBootstrap reports the steps of the address that got furthest, and the faults of all. One
// working address is enough, so the others' faults are then warnings.
func checkBootstrap(ctx context.Context, prober *collector.Prober, addresses []string) (results []diagnosis.Result, working []diagnosis.Endpoint) {
	var faults []diagnosis.Result
	for _, e := range examineAll(ctx, prober, addresses) {
		if len(e.Passed) > len(results) {
			results = e.Passed
		}
		if e.Fault == nil {
			working = append(working, e)
		} else {
			faults = append(faults, *e.Fault)
		}
	}
	if len(working) > 0 {
		for i := range faults {
			faults[i].Status = diagnosis.Warning
		}
	}
	return slices.Concat(results, faults), working
}

// checkAdvertised examines the address that each broker advertises. usable is false if a poll would
// be pointless.
func checkAdvertised(ctx context.Context, prober *collector.Prober, bootstrap []diagnosis.Endpoint) (results []diagnosis.Result, usable bool) {
	first := bootstrap[0]
	for _, other := range bootstrap {
		if other.ClusterID != first.ClusterID {
			return append(results, failure(diagnosis.Brokers, diagnosis.SeveralClusters,
				fmt.Sprintf("%s is in the cluster %s, but %s is in %s", first.Address, first.ClusterID, other.Address, other.ClusterID),
				"Run one exporter for each cluster.")), false
		}
	}
	ids := slices.Sorted(maps.Keys(first.Advertised))
	if len(ids) == 0 {
		return append(results, failure(diagnosis.Brokers, diagnosis.NoResponse, "the metadata lists no brokers",
			"Wait until the broker has started, and check that it reaches the controller.")), false
	}
	var addresses []string
	for _, id := range ids {
		addresses = append(addresses, first.Advertised[id])
	}
	for i, e := range examineAll(ctx, prober, addresses) {
		if fault, ok := advertisedFault(e, first.ClusterID); ok {
			fault.Subject = fmt.Sprintf("broker %d advertises %s", ids[i], e.Address)
			results = append(results, fault)
		}
	}
	if len(results) > 0 {
		return results, len(results) < len(ids)
	}
	return append(results, passed(diagnosis.Brokers, "reached "+human.Count(len(ids), "broker")+" at "+human.List(addresses, 3))), true
}

func advertisedFault(e diagnosis.Endpoint, clusterID string) (fault diagnosis.Result, ok bool) {
	const fix = "Clients use this address after the bootstrap. Make it lead to the broker from here, " +
		"bootstrap through another listener, or correct the broker's advertised.listeners."
	switch {
	case e.Fault == nil:
		return failure(diagnosis.Brokers, diagnosis.AdvertisedListener, "this address leads to another cluster, "+e.ClusterID, fix), e.ClusterID != clusterID
	case e.Fault.Step == diagnosis.Resolve, e.Fault.Step == diagnosis.Connect:
		return failure(diagnosis.Brokers, diagnosis.AdvertisedListener, e.Fault.Message, fix), true
	}
	return failure(diagnosis.Brokers, e.Fault.Cause, e.Fault.Message, e.Fault.Fix), true
}
