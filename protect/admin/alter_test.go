package admin

import (
	"fmt"
	"slices"
	"testing"
	"testing/synctest"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kafka-retention-exporter/verdict/topicconfig"
)

func TestAlterSplitsMoreChangesThanKafkaTakesAtOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		limit := topicconfig.NewSetting(1000, false)
		changes := map[string]map[topicconfig.Key]topicconfig.Setting{"first": {topicconfig.RetentionMs: limit}}
		for i := range 6000 {
			changes[fmt.Sprintf("t%04d", i)] = map[topicconfig.Key]topicconfig.Setting{topicconfig.RetentionMs: limit, topicconfig.RetentionBytes: limit}
		}
		k := newVirtualFake(t)
		var counts []int
		respond(k, kmsg.IncrementalAlterConfigs, func(request kmsg.Request, r *kmsg.IncrementalAlterConfigsResponse) {
			count := 0
			for _, resource := range request.(*kmsg.IncrementalAlterConfigsRequest).Resources {
				count += len(resource.Configs)
				answer := kmsg.IncrementalAlterConfigsResponseResource{ResourceType: resource.ResourceType, ResourceName: resource.ResourceName}
				if resource.ResourceName == "first" || resource.ResourceName == "t5999" {
					answer.ErrorCode = kerr.PolicyViolation.Code
				}
				r.Resources = append(r.Resources, answer)
			}
			counts = append(counts, count)
		})
		errs := k.recovery(t).Alter(t.Context(), changes)
		if want := []int{9999, 2002}; !slices.Equal(counts, want) {
			t.Errorf("the requests have %v changes, want %v, which keeps the limits of a topic together", counts, want)
		}
		if len(errs) != 2 || errs["first"] == nil || errs["t5999"] == nil {
			t.Errorf("%d topics have failed, want the one that each request was refused for", len(errs))
		}
	})
}
