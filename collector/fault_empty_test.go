package collector_test

import (
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

func TestABadConfigResponseChangesNoSettings(t *testing.T) {
	for name, code := range map[string]int16{"empty": 0, "an error": kerr.UnknownServerError.Code} {
		t.Run(name, func(t *testing.T) {
			f := newFake(t)
			f.topic("orders", nil, 0)
			f.produce("orders", 0, 1)
			f.commit("billing", "orders", 0, 0) // a lag, so that every poll reads the configs
			config := f.config()
			config.ConfigsEvery = time.Minute
			c, now := newCollector(t, config), clock()
			pollOK(t, c, now)
			end := f.respond(kmsg.DescribeConfigs, func(r kmsg.Request) kmsg.Response {
				response := &kmsg.DescribeConfigsResponse{}
				for _, one := range r.(*kmsg.DescribeConfigsRequest).Resources {
					response.Resources = append(response.Resources, kmsg.DescribeConfigsResponseResource{
						ErrorCode: code, ResourceType: one.ResourceType, ResourceName: one.ResourceName,
					})
				}
				return response
			})
			s := poll(t, c, now)
			if topic := s.Topics["orders"]; topic.Unreadable || len(topic.Settings) == 0 || s.Brokers[0].Unverified != "" || len(s.Problems) == 0 {
				t.Errorf("topic %+v, broker unverified %q, problems %+v", topic, s.Brokers[0].Unverified, s.Problems)
			}
			end()
			pollOK(t, c, now)
		})
	}
}

// Members keep offsets from expiring and from being deleted.
func TestARunningGroupKeepsItsOffsetsThroughThreeEmptyResponses(t *testing.T) {
	f := describedAs(t, "classic", kmsg.DescribeGroups, func(kmsg.Request) kmsg.Response { return nil })
	c, now := newCollector(t, f.config()), clock()
	pollOK(t, c, now)
	f.respond(kmsg.OffsetFetch, func(kmsg.Request) kmsg.Response {
		return &kmsg.OffsetFetchResponse{Groups: []kmsg.OffsetFetchResponseGroup{{Group: "billing"}}}
	})
	for i, want := range []int{1, 1, 1, 0} {
		if got := poll(t, c, now).Groups["billing"].Offsets.Len(); got != want {
			t.Errorf("%d offsets after %d empty responses, want %d", got, i+1, want)
		}
	}
}
