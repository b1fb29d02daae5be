package security

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/endtoend"
	kafkatest "kafka-retention-exporter/test/helpers/kafka"
)

// Without the Read ACL, --offsets.topic loses no series and logs the missing ACL once. With the
// ACL, offset expiry is known.
func TestOffsetsTopicWithoutReadACL(t *testing.T) {
	kafkatest.Require(t)
	t.Parallel()
	s := newSecured(t)
	s.addUsers("retention-exporter")
	flags := s.documentedCommands(t)
	plain := s.run(t, s.sasl, userPassword, flags...)
	denied := s.run(t, s.sasl, userPassword, append(slices.Clone(flags), "--offsets.topic")...)
	programs := map[string]*endtoend.Program{"plain": plain, "denied": denied}
	const expiry = `group_offsets_expire_timestamp_seconds{consumergroup="readers"}`

	want := plain.Await(t, "all forecasts", endtoend.Patience, complete)
	denied.Await(t, "all forecasts without the offsets topic", endtoend.Patience, complete)
	awaitPolls(t, programs, 5)
	page := denied.Scrape()
	if lacking := without(want, page); len(lacking) > 0 {
		t.Errorf("missing although only the offsets topic is denied: %v", lacking)
	}
	if page.Has(expiry) || page[`poll_failures_total{stage="offsets"}`] < 5 {
		t.Errorf("expiry known: %v; %g polls failed", page.Has(expiry), page[`poll_failures_total{stage="offsets"}`])
	}
	// A slow response about share groups counts at the same stage, and has nothing to do with ACLs.
	failures := plain.Scrape()[`poll_failures_total{stage="offsets"}`]
	plain.AwaitPolls(t, 1) // by then they are logged
	if failures != 0 && (len(warned(plain)) > 0 || !strings.Contains(plain.Log(), lateShares)) {
		t.Errorf("%g polls failed without --offsets.topic:\n%s", failures, plain.Log())
	}
	if got := warned(denied); !slices.Equal(got, []string{"TOPIC_AUTHORIZATION_FAILED"}) || strings.Count(denied.Log(), missingACL+`"Read on `+model.OffsetsTopic) != 1 {
		t.Errorf("the log warns of %v:\n%s", got, denied.Log())
	}

	s.grant(t, monitor, acl{kmsg.ACLResourceTypeTopic, model.OffsetsTopic, kadm.ACLPatternLiteral, kmsg.ACLOperationRead})
	allowed := s.run(t, s.sasl, userPassword, append(slices.Clone(flags), "--offsets.topic")...)
	page = allowed.Await(t, "the expiry of offsets", endtoend.Patience, func(p endtoend.Page) bool { return p.Has(expiry) })
	if at := time.Until(time.UnixMilli(int64(1000*page[expiry]))) - 7*24*time.Hour; at > 0 || at < -4*time.Minute {
		t.Errorf("offset expiry differs by %v from now plus the retention", at)
	}
	if page[`kafka_requests_total{api="Fetch"}`] == 0 {
		t.Error("Fetch requests are not counted")
	}
	if got := warned(allowed); len(got) > 0 {
		t.Errorf("warnings despite the ACL: %v", got)
	}
}
