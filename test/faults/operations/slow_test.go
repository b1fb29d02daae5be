package operations

import (
	"fmt"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kafka-retention-exporter/test/internal/harness"
	"kafka-retention-exporter/test/internal/wire"
)

// delay says how late the brokers answer one exporter.
type delay struct {
	name string
	of   func(kmsg.Request) time.Duration
}

func delayWhere(name string, late time.Duration, applies func(kmsg.Request) bool) delay {
	return delay{fmt.Sprint(name, "-", late), func(request kmsg.Request) time.Duration {
		if !applies(request) {
			return 0
		}
		return late
	}}
}

func everyAnswer(late time.Duration) delay {
	return delayWhere("all", late, func(kmsg.Request) bool { return true })
}

func only(key kmsg.Key, late time.Duration) delay {
	return delayWhere(key.Name(), late, func(request kmsg.Request) bool { return request.Key() == key.Int16() })
}

// severalShareGroups makes certain what Kafka 4.4 does only most of the time.
func severalShareGroups(late time.Duration) delay {
	return delayWhere("several-groups", late, func(request kmsg.Request) bool {
		r, isOfShareGroups := request.(*kmsg.DescribeShareGroupOffsetsRequest)
		return isOfShareGroups && len(r.Groups) > 1
	})
}

func (r *run) startDelayed(d delay) *harness.Exporter {
	proxy := wire.Proxy(r.T, r.Kafka.Addresses(), wire.AdmitAll, func(request kmsg.Request, _ kmsg.Response) bool {
		select {
		case <-time.After(d.of(request)):
			return true
		case <-r.T.Context().Done():
			return false
		}
	})
	return r.StartExporterThrough(proxy, d.name)
}

func TestSlowBrokers(t *testing.T) {
	const late = 8 * time.Second
	r := newRun(t)
	r.delays = []delay{
		everyAnswer(2 * time.Second), only(kmsg.OffsetFetch, late), only(kmsg.ListGroups, late), only(kmsg.DescribeConfigs, late), only(kmsg.DescribeLogDirs, late),
	}
	r.addOvertakenTopics(ledBy1, 0, 15*time.Second)
	r.addStoppedGroup(ledBy1)
	r.warmUp()
	blind := r.startDelayed(only(kmsg.OffsetFetch, time.Minute))
	r.endDeletions()
	r.judge(judgeResets)

	page := blind.Program.Scrape()
	if page["polls_total"] < 2 || page["up"] != 0 || page.Has("last_poll_timestamp_seconds") {
		t.Errorf("after %v polls without a committed offset, up is %v, and the last poll %v", page["polls_total"], page["up"], page["last_poll_timestamp_seconds"])
	}
}
