package operations

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"
)

func delayWhere(name string, late time.Duration, applies func(kmsg.Request) bool) fault {
	return fault{fmt.Sprint(name, "-", late), func(ctx context.Context, e exchange) bool {
		if !applies(e.request) {
			return true
		}
		select {
		case <-time.After(late):
			return true
		case <-ctx.Done():
			return false
		}
	}}
}

func everyAnswer(late time.Duration) fault {
	return delayWhere("all", late, func(kmsg.Request) bool { return true })
}

func only(key kmsg.Key, late time.Duration) fault {
	return delayWhere(key.Name(), late, func(request kmsg.Request) bool { return request.Key() == key.Int16() })
}

// severalShareGroups makes certain what Kafka 4.4 does only most of the time.
func severalShareGroups(late time.Duration) fault {
	return delayWhere("several-groups", late, func(request kmsg.Request) bool {
		r, isOfShareGroups := request.(*kmsg.DescribeShareGroupOffsetsRequest)
		return isOfShareGroups && len(r.Groups) > 1
	})
}

func TestSlowBrokers(t *testing.T) {
	const late = 8 * time.Second
	r := newRun(t)
	r.faults = []fault{
		everyAnswer(2 * time.Second), only(kmsg.OffsetFetch, late), only(kmsg.ListGroups, late), only(kmsg.DescribeConfigs, late), only(kmsg.DescribeLogDirs, late),
	}
	r.addOvertakenTopics(ledBy1, 0, 15*time.Second)
	r.addStoppedGroup(ledBy1)
	r.warmUp()
	blind := r.startWith(only(kmsg.OffsetFetch, time.Minute))
	r.endDeletions()
	r.judge(judgeResets)

	page := blind.Page()
	if page["polls_total"] < 2 || page["up"] != 0 || page.Has("last_poll_timestamp_seconds") {
		t.Errorf("after %v polls without a committed offset, up is %v, and the last poll %v", page["polls_total"], page["up"], page["last_poll_timestamp_seconds"])
	}
}
