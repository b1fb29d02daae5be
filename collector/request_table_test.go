package collector_test

import (
	"flag"
	"fmt"
	"os"
	"strings"
	"testing"
	"text/tabwriter"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kafka-retention-exporter/model"
)

var update = flag.Bool("update", false, "write the table of requests into doc.go")

// requestRow is a row of the table in doc.go. steady is the number of such requests per poll in
// TestRequestTable when all deferrable reads are deferred; it must be positive exactly for "every
// poll". unscheduled is the number without a read schedule.
type requestRow struct {
	request, to, often, acl string
	steady, unscheduled     int
}

const everyPoll = "every poll"

func requestRows() []requestRow {
	return []requestRow{
		{"ApiVersions", "each broker", "after each new connection", "none", 0, 0},
		{"SaslHandshake", "each broker", "each login", "none", 0, 0},
		{"SaslAuthenticate", "each broker", "each login", "none", 0, 0},
		{"Metadata", "any broker", "MetadataEvery; at once after a sign of change", "DESCRIBE topic", 0, 0},
		{"ListOffsets -2", "leaders", "read schedule; at once after a leader change", "DESCRIBE topic", 0, 3},
		{"Fetch", "leaders of __consumer_offsets", everyPoll + " with OffsetsTopic", "READ __consumer_offsets", 1, 1},
		{"ListGroups", "each broker", everyPoll, "DESCRIBE cluster, else DESCRIBE group", 3, 3},
		{"OffsetFetch", "coordinators, all their groups at once", everyPoll, "DESCRIBE group and topic", 3, 3},
		{"DescribeShareGroupOffsets", "coordinators, one for each share group", everyPoll, "DESCRIBE group and topic", 1, 1},
		{"FindCoordinator", "any broker", "after NOT_COORDINATOR; for groups no longer listed", "DESCRIBE group", 0, 0},
		{"ListOffsets -1", "leaders", everyPoll, "DESCRIBE topic", 3, 3},
		{"DescribeLogDirs", "leaders; all brokers for volumes", "read schedule with retention.bytes, else SizesEvery", "DESCRIBE cluster", 0, 1},
		{"ListOffsets -1, for sizes", "leaders", "read schedule with retention.bytes, else SizesEvery", "DESCRIBE topic", 0, 1},
		{"ListOffsets -2, for sizes", "leaders", "read schedule with retention.bytes, else SizesEvery", "DESCRIBE topic", 0, 1},
		{"DescribeConfigs", "each broker, for itself and the topics it holds", "ConfigsEvery; leaders more often, see Configs", "DESCRIBE_CONFIGS topic and cluster", 0, 0},
		{"DescribeGroups", "coordinators", "DescribeEvery; after a rebalance, or in a long one", "DESCRIBE group", 0, 0},
		{"ConsumerGroupDescribe", "coordinators", "DescribeEvery; after a rebalance, or in a long one", "DESCRIBE group and its topics", 0, 0},
		{"StreamsGroupDescribe", "coordinators", "DescribeEvery; after a rebalance, or in a long one", "DESCRIBE group and its topics", 0, 0},
		{"ListOffsets -4", "leaders of tiered topics", "with the log start", "DESCRIBE topic", 0, 1},
		{"ListOffsets -2, as debugger", "followers", "ReplicasEvery", "DESCRIBE topic", 0, 0},
		{"ListOffsets -1, read_committed", "leaders", "read schedule: where a group is stalled", "DESCRIBE topic", 0, 0},
		{"ListOffsets 0", "leaders of topics that are not tiered", "when a log start has moved", "DESCRIBE topic", 0, 0},
		{"ListOffsets by time", "leaders", "RecordTimes", "DESCRIBE topic", 0, 0},
	}
}

// table formats the rows for doc.go.
func table(rows []requestRow) string {
	var b strings.Builder
	w := tabwriter.NewWriter(&b, 0, 0, 2, ' ', 0)
	fmt.Fprint(w, "request\tto\thow often\tACL\n")
	for _, r := range rows {
		fmt.Fprintf(w, "%s\t%s\t%s\t%s\n", r.request, r.to, r.often, r.acl)
	}
	if err := w.Flush(); err != nil {
		panic(err) // a strings.Builder does not fail
	}
	var out strings.Builder
	for line := range strings.Lines(b.String()) {
		out.WriteString("//\t" + strings.TrimRight(line, " \n") + "\n")
	}
	return out.String()
}

// rowsOf maps one poll's requests to table rows. ListOffsets -1 and -2 after DescribeLogDirs count
// as "for sizes".
func rowsOf(requests []request) []string {
	var names []string
	sized := false
	for _, r := range requests {
		name := kmsg.NameForKey(int16(r.key))
		sized = sized || r.key == kmsg.DescribeLogDirs
		if q, ok := r.body.(*kmsg.ListOffsetsRequest); ok {
			name = offsetsRow(q, sized)
		}
		names = append(names, name)
	}
	return names
}

func offsetsRow(q *kmsg.ListOffsetsRequest, sized bool) string {
	at := q.Topics[0].Partitions[0].Timestamp
	switch {
	case q.ReplicaID == -2:
		return "ListOffsets -2, as debugger"
	case q.IsolationLevel == 1:
		return "ListOffsets -1, read_committed"
	case at < 0 && at >= -2 && sized:
		return fmt.Sprintf("ListOffsets %d, for sizes", at)
	case at > 0:
		return "ListOffsets by time"
	}
	return fmt.Sprintf("ListOffsets %d", at)
}

func TestRequestTable(t *testing.T) {
	f := newFake(t)
	f.topic("plain", nil, 0, 1, 2)
	f.topic("limited", map[string]string{"retention.bytes": "1000"}, 0)
	f.topic("tiered", map[string]string{"remote.storage.enable": "true"}, 1)
	if _, err := f.admin.CreateTopic(t.Context(), 1, 3, nil, "replicated"); err != nil {
		t.Fatal(err)
	}
	groups := f.groupOnEachBroker()
	for group := range groups {
		f.commit(group, "plain", 0, 0)
	}
	groups["workers"], groups["flows"] = f.CoordinatorFor("workers"), f.CoordinatorFor("flows")
	f.enableStreamsDescribe()
	f.respond(kmsg.ListGroups, func(r kmsg.Request) kmsg.Response { return stableGroups(r, groups, f.CurrentNode()) })
	f.topic(model.OffsetsTopic, nil, 0)
	config := f.steady()
	config.OffsetsTopic = true
	c := newCollector(t, config)
	now := clock()

	f.Fault(kfake.Fault{Keys: []kmsg.Key{kmsg.OffsetFetch}, Err: kerr.NotCoordinator, Count: 1})
	seen := map[string]int{"ApiVersions": 1, "SaslHandshake": 1, "SaslAuthenticate": 1} // watch leaves them out; newFake has no login
	c.Attend(model.ReadSchedule{LastStable: map[model.PartitionKey]bool{key("plain", 0): true}})
	for _, name := range rowsOf(f.watch(func() { pollOK(t, c, now) })) {
		seen[name]++
	}
	c.Attend(model.ReadSchedule{})
	for _, name := range rowsOf(f.watch(func() { c.RecordTimes(t.Context(), now, []model.TimestampLookup{lookup("plain", 0, 500)}) })) {
		seen[name]++
	}
	unscheduled, steady := map[string]int{}, map[string]int{}
	var last *model.Snapshot
	for _, name := range rowsOf(f.watch(func() { last = pollOK(t, c, now) })) {
		unscheduled[name]++
	}
	c.Attend(deferAll(last))
	for _, name := range rowsOf(f.watch(func() { pollOK(t, c, now) })) {
		steady[name]++
	}

	rows := requestRows()
	for _, row := range rows {
		if seen[row.request] == 0 {
			t.Errorf("%s is in the table and was not sent", row.request)
		}
		if steady[row.request] != row.steady || strings.HasPrefix(row.often, everyPoll) != (row.steady > 0) {
			t.Errorf("%s, %s: %d in a steady poll, want %d", row.request, row.often, steady[row.request], row.steady)
		}
		if unscheduled[row.request] != row.unscheduled {
			t.Errorf("%s, %s: %d without a read schedule, want %d", row.request, row.often, unscheduled[row.request], row.unscheduled)
		}
		delete(seen, row.request)
	}
	if len(seen) > 0 {
		t.Errorf("sent, and not in the table: %v", seen)
	}
	checkDoc(t, table(rows))
}

// deferAll returns a read schedule that defers all log start offsets and sizes forever.
func deferAll(s *model.Snapshot) model.ReadSchedule {
	a := model.ReadSchedule{LogStarts: map[model.PartitionKey]model.Instant{}, Sizes: map[model.PartitionKey]model.Instant{}}
	for key := range s.Partitions.All {
		a.LogStarts[key], a.Sizes[key] = model.Forever, model.Forever
	}
	return a
}

// groupOnEachBroker makes up group names so that each broker coordinates one.
func (f *fake) groupOnEachBroker() map[string]int32 {
	names, taken := map[string]int32{}, map[int32]bool{}
	for i := 0; len(taken) < 3; i++ {
		name := fmt.Sprintf("group-%d", i)
		coordinator := f.CoordinatorFor(name)
		if !taken[coordinator] {
			taken[coordinator], names[name] = true, coordinator
		}
	}
	return names
}

// stableGroups lists a broker's groups as stable. Apart from one share and one streams group, they
// are KIP-848 groups on broker 0 and classic elsewhere.
func stableGroups(r kmsg.Request, groups map[string]int32, node int32) kmsg.Response {
	response := r.ResponseKind().(*kmsg.ListGroupsResponse)
	for name, coordinator := range groups {
		one := kmsg.NewListGroupsResponseGroup()
		one.Group, one.GroupState, one.ProtocolType, one.GroupType = name, "Stable", "consumer", "classic"
		switch {
		case name == "workers":
			one.ProtocolType, one.GroupType = "share", "share"
		case name == "flows":
			one.ProtocolType, one.GroupType = "streams", "streams"
		case node == 0:
			one.GroupType = "consumer"
		}
		if coordinator == node {
			response.Groups = append(response.Groups, one)
		}
	}
	return response
}

// checkDoc compares, or with -update writes, the table in doc.go.
func checkDoc(t *testing.T, want string) {
	t.Helper()
	text, err := os.ReadFile("doc.go")
	if err != nil {
		t.Fatal(err)
	}
	begin, end := "//\trequest ", "//\n// ListOffsets is named"
	i := strings.Index(string(text), begin)
	j := strings.Index(string(text), end)
	if i < 0 || j < i {
		t.Fatalf("doc.go has no table between %q and %q", begin, end)
	}
	if have := string(text[i:j]); have == want {
		return
	}
	if !*update {
		t.Fatalf("the table in doc.go is not this one; write it with go test ./collector -run RequestTable -update\n%s", want)
	}
	if err := os.WriteFile("doc.go", []byte(string(text[:i])+want+string(text[j:])), 0o600); err != nil {
		t.Fatal(err)
	}
}
