package collector_test

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kafka-retention-exporter/model"
)

// A broker with a dead mount blocks DescribeLogDirs but serves other requests. Offset reads must
// neither wait for secondary requests nor lose their time budget to them.
func TestHangingSecondaryRequestDoesNotAffectOffsets(t *testing.T) {
	for api, stage := range map[kmsg.Key]model.Stage{
		kmsg.DescribeConfigs:       model.StageConfigs,
		kmsg.DescribeLogDirs:       model.StageLogDirs,
		kmsg.DescribeGroups:        model.StageGroups,
		kmsg.ConsumerGroupDescribe: model.StageGroups,
	} {
		t.Run(api.Name(), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				f := newVirtualFake(t, kfake.NumBrokers(1))
				f.topic("orders", map[string]string{"retention.bytes": "1000"}, 0)
				f.produce("orders", 0, 500)
				f.addStableGroups()
				config := f.config()
				config.BrokerDeadline = 500 * time.Millisecond
				c := newCollector(t, config)
				now := clock()
				f.ControlKey(int16(api), func(r kmsg.Request) (kmsg.Response, error, bool) {
					f.KeepControl()
					f.mu.Lock()
					defer f.mu.Unlock()
					f.record(r)
					return nil, nil, true
				})
				for range 3 {
					var s *model.Snapshot
					ended, hung := -1, -1
					for i, r := range f.watch(func() { s = poll(t, c, now) }) {
						if ended < 0 && stageOf(r) == "ends" {
							ended = i
						}
						if hung < 0 && r.key == api {
							hung = i
						}
					}
					if hung < ended {
						t.Errorf("the ends, request %d, wait for %s, request %d", ended, api.Name(), hung)
					}
					problem(t, s, stage, "deadline")
					part := s.Partitions.Get(key("orders", 0))
					fresh(t, "log start", s, part.LogStart)
					fresh(t, "end", s, part.End)
					fresh(t, "commit", s, offsetOf(s.Groups["billing"], key("orders", 0)))
				}
			})
		})
	}
}
