package collector_test

import (
	"slices"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kafka-retention-exporter/model"
)

// disableAPI removes an API from ApiVersions, as managed services do.
func (f *fake) disableAPI(api kmsg.Key) {
	f.t.Helper()
	versions, err := kmsg.NewPtrApiVersionsRequest().RequestWith(f.t.Context(), f.client)
	if err != nil {
		f.t.Fatal(err)
	}
	versions.ApiKeys = slices.DeleteFunc(versions.ApiKeys, func(k kmsg.ApiVersionsResponseApiKey) bool { return k.ApiKey == int16(api) })
	f.respond(kmsg.ApiVersions, func(kmsg.Request) kmsg.Response {
		one := *versions // kfake modifies responses concurrently
		return &one
	})
}

// addStableGroups creates a stable classic group and a stable KIP-848 group, each with a committed offset.
func (f *fake) addStableGroups() {
	kinds := map[string]string{"billing": "classic", "shipping": "consumer"}
	for group := range kinds {
		f.commit(group, "orders", 0, 1)
	}
	f.respond(kmsg.ListGroups, func(r kmsg.Request) kmsg.Response {
		response := r.ResponseKind().(*kmsg.ListGroupsResponse)
		for group, kind := range kinds {
			one := kmsg.NewListGroupsResponseGroup()
			one.Group, one.ProtocolType, one.GroupType, one.GroupState = group, "consumer", kind, "Stable"
			response.Groups = append(response.Groups, one)
		}
		return response
	})
}

// Only the missing API's data is unknown, and every poll reports why. Many services lack DescribeLogDirs,
// which is therefore not a problem.
func TestUnsupportedAPIAffectsOnlyItsData(t *testing.T) {
	for api, stage := range map[kmsg.Key]model.Stage{
		kmsg.ApiVersions:           model.StageMetadata,
		kmsg.DescribeConfigs:       model.StageConfigs,
		kmsg.DescribeLogDirs:       model.StageLogDirs,
		kmsg.ListOffsets:           model.StageEnds,
		kmsg.ListGroups:            model.StageGroups,
		kmsg.OffsetFetch:           model.StageOffsets,
		kmsg.FindCoordinator:       model.StageOffsets,
		kmsg.DescribeGroups:        model.StageGroups,
		kmsg.ConsumerGroupDescribe: model.StageGroups,
	} {
		t.Run(api.Name(), func(t *testing.T) {
			f := newFake(t, kfake.NumBrokers(1))
			f.topic("orders", map[string]string{"retention.bytes": "1000"}, 0)
			f.produce("orders", 0, 500)
			f.disableAPI(api)
			f.addStableGroups()
			if api == kmsg.FindCoordinator {
				f.Fault(kfake.Fault{Keys: []kmsg.Key{kmsg.OffsetFetch}, Group: "billing", Err: kerr.NotCoordinator, Count: -1})
			}
			c := newCollector(t, f.steady())
			now := clock()
			for range 2 {
				s := poll(t, c, now)
				if api == kmsg.DescribeLogDirs {
					if !s.Platform.Lacks.Has(model.LogSizes) || slices.ContainsFunc(s.Problems, func(p model.Problem) bool { return p.Stage == stage }) {
						t.Errorf("platform %#v, problems %+v", s.Platform, s.Problems)
					}
				} else if p := problem(t, s, stage, "UNSUPPORTED_VERSION"); !p.HasBroker {
					t.Errorf("problem: %+v", p)
				}
				if !s.Brokers[0].Up {
					t.Errorf("the broker is down: %+v", s.Problems)
				}
				part, group := s.Partitions.Get(key("orders", 0)), s.Groups["shipping"]
				_, settings := s.Topics["orders"].Settings[0].Get()
				_, sized := part.Size.FreshSince(s.Started)
				_, ended := part.End.FreshSince(s.Started)
				_, started := part.LogStart.FreshSince(s.Started)
				_, committed := offsetOf(group, key("orders", 0)).FreshSince(s.Started)
				for what, known := range map[kmsg.Key]bool{
					kmsg.DescribeConfigs: settings, kmsg.ListOffsets: ended && started, kmsg.OffsetFetch: committed || api == kmsg.ListGroups,
					kmsg.DescribeLogDirs: sized || api == kmsg.ListOffsets || api == kmsg.DescribeConfigs, // sizes are deferred if retention.bytes is unknown
				} {
					if known != (what != api) {
						t.Errorf("data from %s: known is %v", what.Name(), known)
					}
				}
			}
		})
	}
}
