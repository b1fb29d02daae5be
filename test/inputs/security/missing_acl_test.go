package security

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/endtoend"
)

// degradation is the expected behavior of an exporter that lacks one ACL.
type degradation struct {
	name     string // as in the log and the docs
	lacks    acl    // a documented ACL to withhold
	needs    acl    // or an extra ACL that flags require
	flags    []string
	gone     func(series string) bool
	added    []string // series that exist only without the ACL
	reason   string   // why pairs or groups are unknown
	unknown  int      // how many of them
	hidden   map[string]float64
	warned   []string
	interval int64 // assumed retention check interval in ms; 0 for the broker's real one

	program *endtoend.Program
	fix     func()
}

// degradations returns one case per row of the documented ACL table.
func degradations() []degradation {
	kinds := len(readers())
	return []degradation{
		{
			name: "Describe on a topic", lacks: acl{resource: kmsg.ACLResourceTypeTopic, operation: kmsg.ACLOperationDescribe},
			gone: ofClosedTopic, reason: "no_commit", unknown: kinds - 1, warned: []string{"TOPIC_AUTHORIZATION_FAILED"}, hidden: map[string]float64{"topics": 1},
		},
		{
			name: "Describe on a group", lacks: acl{resource: kmsg.ACLResourceTypeGroup, operation: kmsg.ACLOperationDescribe},
			gone: hasLabel(`consumergroup="shut`), reason: "unreadable", unknown: kinds, warned: []string{"GROUP_AUTHORIZATION_FAILED"},
			hidden: map[string]float64{"groups": float64(kinds)}, added: missingForecasts("unreadable", "", "", ""),
		},
		{
			name: "DescribeConfigs on a topic", lacks: acl{resource: kmsg.ACLResourceTypeTopic, operation: kmsg.ACLOperationDescribeConfigs},
			gone: needsConfigs, reason: "config_unreadable", unknown: kinds, warned: []string{"TOPIC_AUTHORIZATION_FAILED"},
			added: missingForecasts("config_unreadable", "closed", "0", "falling_behind"),
		},
		{
			name: "Describe on the cluster", lacks: acl{resource: kmsg.ACLResourceTypeCluster, operation: kmsg.ACLOperationDescribe},
			gone: needsSizes, added: []string{`topic_forecast_basis{basis="time_only",topic="sized"}`, unknownSizeAlert}, warned: []string{"CLUSTER_AUTHORIZATION_FAILED"},
		},
		{
			name: "DescribeConfigs on the cluster", lacks: acl{resource: kmsg.ACLResourceTypeCluster, operation: kmsg.ACLOperationDescribeConfigs},
			gone:   func(series string) bool { return hasAnyPrefix(series, "group_offsets_expire_timestamp_seconds{") },
			warned: []string{"CLUSTER_AUTHORIZATION_FAILED"}, interval: 300_000,
		},
		{
			name: "Read on " + model.OffsetsTopic + " for --offsets.topic", flags: []string{"--offsets.topic"},
			needs: acl{kmsg.ACLResourceTypeTopic, model.OffsetsTopic, kadm.ACLPatternLiteral, kmsg.ACLOperationRead},
			gone:  func(string) bool { return false }, warned: []string{"TOPIC_AUTHORIZATION_FAILED"},
		},
		{
			name: "Read on the group of --cluster.group", flags: []string{"--cluster.group=" + shardGroup},
			needs: acl{kmsg.ACLResourceTypeGroup, shardGroup, kadm.ACLPatternLiteral, kmsg.ACLOperationRead},
			gone:  needsShard, added: []string{"shard"}, warned: []string{"GROUP_AUTHORIZATION_FAILED"},
		},
	}
}

// unknownSizeAlert is the warning about the group that is behind on the topic with retention.bytes.
const unknownSizeAlert = `verdict_alert{alert="ForecastMissing",consumergroup="readers",message="It has no forecast on this topic. ` +
	`It is behind, and the size of the log is unknown (reason size_unreadable), so retention.bytes could delete unread records with no page beforehand. ` +
	`The runbook of KafkaRetentionForecastMissing has the fix for each reason.",` +
	`owner="",reason="size_unreadable",severity="warning",status="",topic="sized"}`

// missingForecasts returns the sorted series that report the groups on the closed topic as without a forecast.
func missingForecasts(reason, topic, partition, trend string) (series []string) {
	message := "It has no forecast on this topic. Without a forecast (reason " + reason + "), retention could delete unread records with no page beforehand. " +
		"The runbook of KafkaRetentionForecastMissing has the fix for each reason."
	for kind := range readers() {
		series = append(series,
			fmt.Sprintf(`forecast_missing{consumergroup=%q,partition=%q,reason=%q,topic=%q}`, "shut"+kind, partition, reason, topic),
			fmt.Sprintf(`verdict_info{cause="",consumergroup=%q,risk="unknown",topic=%q,trend=%q}`, "shut"+kind, topic, trend),
			fmt.Sprintf(`verdict_alert{alert="ForecastMissing",consumergroup=%q,message=%q,owner="",reason=%q,severity="warning",status="",topic=%q}`, "shut"+kind, message, reason, topic))
		if topic == "" { // The status page lists an unreadable group in a row without a topic.
			series = append(series, fmt.Sprintf(`group_priority{consumergroup=%q,expected="true",owner="",topic=""}`, "shut"+kind))
		}
	}
	slices.Sort(series)
	return series
}

// shardGroup is the value of --cluster.group.
const shardGroup = "retention-exporters"

// degrade starts one exporter per degradation. The withheld wildcard ACL is replaced by ACLs on all
// but the closed topic or groups.
func (s *secured) degrade(t *testing.T, acls []acl) []degradation {
	t.Helper()
	rows := degradations()
	for i := range rows {
		row := &rows[i]
		user := "without-" + strings.ReplaceAll(row.name, " ", "-")
		s.addUsers(user)
		for _, r := range acls {
			if r.resource != row.lacks.resource || r.operation != row.lacks.operation {
				s.grant(t, "User:"+user, r)
				continue
			}
			row.fix = func() { s.grant(t, "User:"+user, r) }
			s.grant(t, "User:"+user, allButClosed(r)...)
		}
		switch {
		case row.fix != nil:
		case row.needs != acl{}:
			row.fix = func() { s.grant(t, "User:"+user, row.needs) }
		default:
			t.Fatalf("the documented ACLs lack %s: %v", row.name, acls)
		}
		row.program = s.run(t, s.sasl, userPassword, append(s.scramFlags(user), row.flags...)...)
	}
	return rows
}

// allButClosed narrows a wildcard ACL to the open topics or groups.
func allButClosed(r acl) (narrow []acl) {
	open := map[kmsg.ACLResourceType][]string{kmsg.ACLResourceTypeTopic: {"open", "sized"}, kmsg.ACLResourceTypeGroup: {}}
	for kind := range readers() {
		open[kmsg.ACLResourceTypeGroup] = append(open[kmsg.ACLResourceTypeGroup], "readers"+kind)
	}
	for _, name := range open[r.resource] {
		narrow = append(narrow, acl{r.resource, name, r.pattern, r.operation})
	}
	return narrow
}

// ofClosedTopic matches the series that need Describe on the closed topic. Without it, the topic's
// groups appear to have no commits, and the one without members is not reported at all.
func ofClosedTopic(series string) bool {
	return strings.Contains(series, `topic="closed"`) || hasAnyPrefix(series, `group_offsets_expire_timestamp_seconds{consumergroup="shut`)
}

func hasLabel(label string) func(string) bool {
	return func(series string) bool { return strings.Contains(series, label) }
}

// needsConfigs matches the series that need the closed topic's configs. The volume forecast needs
// those of every topic.
func needsConfigs(series string) bool {
	for kind := range readers() {
		if slices.Contains(endtoend.ForecastSeries("shut"+kind, "closed", 0), series) {
			return true
		}
	}
	if !strings.Contains(series, `topic="closed"`) {
		return hasAnyPrefix(series, "volume_full_timestamp_seconds{")
	}
	if hasAnyPrefix(series, "topic_written_records_per_second{") {
		return false
	}
	return hasAnyPrefix(series, "topic_", "partition_next_deletion_", "group_state{", "group_read_records_per_second{",
		"group_last_progress_timestamp_seconds{", "verdict_info{", "verdict_risk_timestamp_seconds{")
}

// needsSizes matches the series that need DescribeLogDirs.
func needsSizes(series string) bool {
	if hasAnyPrefix(series, "partition_size_bytes{", "topic_size_bytes{", "partition_next_deletion_bytes{", "volume_") {
		return true
	}
	return strings.Contains(series, `topic="sized"`) &&
		hasAnyPrefix(series, endtoend.FloorMetric, "partition_next_deletion_", `topic_finding{finding="active_exceeds_cap"`)
}

// needsShard matches the series that an exporter without a shard omits. No sharded exporter
// forecasts volumes.
func needsShard(series string) bool {
	return strings.Contains(series, `topic="`) || strings.Contains(series, `consumergroup="`) || hasAnyPrefix(series, "volume_full_")
}

// isRequests matches the request counters, which may differ between exporters.
func isRequests(series string) bool { return hasAnyPrefix(series, "kafka_requests_total{") }

func hasAnyPrefix(series string, names ...string) bool {
	return slices.ContainsFunc(names, func(name string) bool { return strings.HasPrefix(series, name) })
}

// check requires that exactly the documented series are missing, compared with an exporter that has
// all ACLs.
func (d degradation) check(t *testing.T, everything endtoend.Page) {
	var page endtoend.Page
	var lacking []string
	for end := time.Now().Add(endtoend.Patience); ; time.Sleep(200 * time.Millisecond) {
		page = d.program.Scrape()
		lacking = slices.DeleteFunc(without(everything, page), func(series string) bool { return d.gone(series) || isRequests(series) })
		if len(lacking) == 0 || time.Now().After(end) {
			break
		}
	}
	if len(lacking) > 0 {
		t.Errorf("unexpectedly missing without %v: %v", d.name, lacking)
	}
	for series := range page {
		if d.gone(series) && !slices.Contains(d.added, series) {
			t.Errorf("%s is served without %v", series, d.name)
		}
	}
	if more := slices.DeleteFunc(without(page, everything), isRequests); !slices.Equal(more, d.added) {
		t.Errorf("series that exist only without the ACL: %v, want %v", more, d.added)
	}
	for _, reason := range []string{"unreadable", "config_unreadable", "size_unreadable", "stale", "no_commit"} {
		want := 0.0
		if reason == d.reason {
			want = float64(d.unknown)
		}
		if got := page[`forecasts_unknown{reason="`+reason+`"}`]; got != want {
			t.Errorf("%g forecasts are unknown with reason %s, want %g", got, reason, want)
		}
	}
	for _, kind := range []string{"topics", "groups"} {
		if got, want := page[`hidden{kind="`+kind+`"}`], d.hidden[kind]; got != want {
			t.Errorf("%g %s are hidden, want %g", got, kind, want)
		}
	}
	d.checkFloors(t, everything, page)
	if got := warned(d.program); !slices.Equal(got, d.warned) {
		t.Errorf("the log warns of %q, want one line for each of %q:\n%s", got, d.warned, d.program.Log())
	}
	if log := d.program.Log(); strings.Count(log, missingACL) != 1 || !strings.Contains(log, missingACL+strconv.Quote(d.name)) {
		t.Errorf("the log does not report %q, and it alone, as missing:\n%s", d.name, log)
	}
}

// checkFloors requires the same floors as with all ACLs, and the expected check interval.
func (d degradation) checkFloors(t *testing.T, everything, page endtoend.Page) {
	t.Helper()
	for series, floor := range page {
		if hasAnyPrefix(series, endtoend.FloorMetric) && math.Abs(floor-everything[series]) > 1 {
			t.Errorf("%s is %f without %v and %f with it", series, floor, d.name, everything[series])
		}
	}
	for _, pair := range d.program.Report().Pairs {
		want := max(d.interval, 1000)
		if got := pair.Inputs.CheckInterval; pair.Topic == "open" && (got == nil || *got != want) {
			t.Errorf("check interval is %v, want %d", got, want)
		}
	}
}
