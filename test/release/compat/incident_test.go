package compat

import (
	"bytes"
	"context"
	"fmt"
	"log/slog"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kafka-retention-exporter/exporter"
	"kafka-retention-exporter/exporter/app"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/protect/policy"
	"kafka-retention-exporter/test/helpers/fakebroker"
	"kafka-retention-exporter/test/helpers/tier"
)

// TestIncidentFillsTheStateFileAndTopic produces the state file and the state topic that a release records. A field
// is guarded only if they have it, so add an event to the incident for each new field.
func TestIncidentFillsTheStateFileAndTopic(t *testing.T) {
	tier.Run(t)
	stateFile := filepath.Join(t.TempDir(), "state")
	var stateTopic []byte
	synctest.Test(t, func(t *testing.T) {
		in := newIncident(t, stateFile)
		in.play()
		stateTopic = in.readStateTopic()
	})
	state := read(t, stateFile)

	for _, kind := range []string{"phase", "width", "group", "partition", "pair", "loss", "verdict", "raise", "habits", "remembered", "history"} {
		if !bytes.Contains(state, []byte(`{"k":"`+kind+`"`)) {
			t.Errorf("the state file has no entry of the kind %s", kind)
		}
	}
	for _, field := range []string{`"w":true`, `"vi":true`, `"es":true`} {
		if !bytes.Contains(state, []byte(field)) {
			t.Errorf("the state file lacks %s, which shows whether a new group is a visitor", field)
		}
	}
	if !bytes.Contains(state, []byte(`"ap":true`)) {
		t.Error("the state file has no large lag that follows a page")
	}
	for _, field := range []string{`"j":`, `"ut":`, `"rw":true`, `"rp":{"r":`, `"rp":{"m":`, `"da":`, `"ru":true`} {
		if !bytes.Contains(state, []byte(field)) {
			t.Errorf("the state file lacks %s, which belongs to a skip, a rewind or a doubt", field)
		}
	}
	for _, field := range []string{`"g":"job","p":{`, `"p":[{"v":`, `"b":{"h":[`} {
		if !bytes.Contains(state, []byte(field)) {
			t.Errorf("the state file lacks %s, which belongs to a job's period, a past lag or the traffic", field)
		}
	}
	for _, field := range []string{`"co":[`, `"ry":true`, `"fo":true`, `"ap":true,"av":`} {
		if !bytes.Contains(state, []byte(field)) {
			t.Errorf("the state file lacks %s, which belongs to confirmed segments, a replay, a migrated offset or an added partition", field)
		}
	}
	for _, field := range []string{`"os":{`, `"f":["drafts"]`} {
		if !bytes.Contains(state, []byte(field)) {
			t.Errorf("the state file lacks %s, which belongs to an offset beyond the log end or a deleted topic", field)
		}
	}
	for _, kind := range []string{"stopped", "warned", "paged", "first_loss", "raised", "moved_back", "read_again", "alerts_ended", "gap"} {
		if !bytes.Contains(state, []byte(`{"k":"`+kind+`","a":`)) {
			t.Errorf("no history in the state file has an entry of the kind %s", kind)
		}
	}
	for _, field := range []string{`"c":true,`, `,"u":{"a":`, `,"n":true}`} {
		if !bytes.Contains(state, []byte(field)) {
			t.Errorf("the state file lacks %s, which belongs to a raise that was changed later or undone", field)
		}
	}
	for _, field := range []string{`{"k":"incident"`, `"v":true,"f":[{"t":`, `"p":"needs_reset","ns":true`, `,"q":`} {
		if !bytes.Contains(state, []byte(field)) {
			t.Errorf("the state file lacks %s, which belongs to the alerts about a whole group", field)
		}
	}
	if !bytes.Contains(state, []byte(`"an":2`)) {
		t.Error("the state file lacks the partitions that a member had while it committed on only one")
	}
	for _, text := range []string{"heartbeat\t", "topic/orders\t", "offsets/orders\t", `"restored"`, `"skipped_from"`, `"in_flight"`, `"due"`, `"watch"`} {
		if !bytes.Contains(stateTopic, []byte(text)) {
			t.Errorf("the state topic lacks %q", text)
		}
	}
	checkRareFields(t, state, stateTopic)
	checkStateFile(t, stateFile)
	record(t, "state", state)
	record(t, "state-topic.tsv", stateTopic)
}

// incident is a fake cluster that protect watches in virtual time. Records and offsets are kept for an hour, but the
// topics clicks and views are limited by size.
type incident struct {
	t       *testing.T
	cluster *fakebroker.Cluster
	config  exporter.Config
	policy  *policy.Policy

	minute  int
	rates   map[string]int // Each topic receives this many records in a minute.
	ends    map[string]model.Offset
	readers []*reader
	// active has the partition that receives a topic's records, unless that is the first.
	active map[string]int32
	events map[int][]func() // These run at the start of their minute.

	routes      http.Handler // It is nil while protect is down.
	afterMinute func()
}

// reader is a consumer that commits each minute without joining its group.
type reader struct {
	group, topic string
	offset       model.Offset
	rate         model.Offset // It reads at most this many records in a minute.
	period       int          // It reads in the first three of this many minutes.
	hasEnded     bool         // It commits no more.
}

// fast is a read rate at which any backlog of the incident is gone in a minute.
const fast = 100_000

func (in *incident) play() {
	in.addRareEvents()
	stopArchive := in.join("archive", "payments")
	stopBilling := in.join("billing", "orders")
	stopAudit := in.join("audit", "invoices")
	stopDunning := in.join("dunning", "invoices")
	ledger := in.addReader("ledger", "payments")
	support := in.addReader("support-eu", "refunds")
	mailer := in.addReader("mailer", "emails")
	search := in.addReader("search", "clicks")
	indexer := in.addReader("indexer", "views")
	indexer.rate = 400
	shipping := in.addReader("shipping", "payments")
	tracking := in.addReader("tracking", "payments")
	export := in.addReader("export", "payments")
	claims := in.addReader("claims", "claims")
	in.addReader("job", "emails").period = 20
	late := []*reader{in.addReader("late", "payments"), in.addReader("late", "emails")}
	wide := []*reader{in.addReader("wide", "payments"), in.addReader("wide", "emails")}
	brief := []*reader{in.addReader("brief", "payments"), in.addReader("brief", "emails")}

	// The group archive stops before the first poll.
	in.runUntil(5)
	stopArchive()
	in.runUntil(8)
	stopProtect := in.startProtect()

	// Most groups stall or stop, and the new group reports reads slowly. Only search recovers soon.
	in.runUntil(14)
	for _, r := range []*reader{ledger, claims, support, search, shipping, tracking, export} {
		r.rate = 0
	}
	for _, r := range slices.Concat(wide, brief) {
		r.rate = 0
	}
	reports := in.addReader("reports", "payments")
	reports.rate = 1

	// Two new groups join. One is only a visitor, and the other runs for long enough to page.
	stopVisitor := in.join("visitor", "emails")
	stopTrial := in.join("trial", "emails")
	in.runUntil(16)
	stopVisitor()
	in.runUntil(22)
	stopBilling()
	stopAudit()
	stopDunning()
	search.rate = 40

	// The group indexer recovers from two bursts without reading faster.
	for _, minute := range []int{23, 38} {
		in.runUntil(minute)
		in.rates["views"] = 1800
		in.runUntil(minute + 2)
		in.rates["views"] = 20
	}

	stopTrial()

	// A person raises claims, and will do so again after its group has caught up.
	in.runUntil(50)
	in.setRetention("claims", 4*time.Hour)
	in.runUntil(51)
	claims.rate = fast

	// The topics of the policy are raised, and the first attempt times out. The group support-eu then catches up.
	in.timeOutNextChange("orders", "invoices", "refunds")
	in.runUntil(62)
	in.setRetention("claims", 5*time.Hour)
	support.rate, claims.rate = fast, 0
	mailer.rate = 0

	// While protect is down, ledger loses records and the slow group reports reaches the log end.
	in.runUntil(68)
	stopProtect()
	in.runUntil(74)
	late[0].rate = 0 // This group has alerts on its second topic just before the end.
	in.runUntil(77)
	reports.rate = fast
	in.runUntil(79)
	late[1].rate = 0
	stopProtect = in.startProtect()

	// Two groups skip their backlog, and are rewound a part of the way. Only shipping reads there again.
	in.runUntil(82)
	shipping.rate, tracking.rate = fast, fast
	in.runUntil(85)
	for _, r := range []*reader{shipping, tracking} {
		r.offset, r.rate = r.offset-100, 0
	}
	in.runUntil(87)
	shipping.rate, tracking.rate = 20, fast

	// The offsets of billing, dunning and audit expire. The first two get theirs back, and audit returns at the log end.
	in.runUntil(90)
	stopAudit = in.join("audit", "invoices")
	stopProofs := in.join("proofs", "refunds")
	must(in.t, in.cluster.Commit(in.t.Context(), "editor", "drafts", 0, 0))

	// The topic clicks has a surge in two pulses, and mailer starts to catch up. Records are deleted before they are due.
	in.rates["clicks"] = 400
	in.runUntil(96)
	in.rates["clicks"] = 20
	in.runUntil(100)
	in.rates["clicks"] = 400
	mailer.rate = 7
	logStart := in.ends["payments"] / 2
	must(in.t, in.cluster.DeleteRecords(in.t.Context(), "payments", 0, logStart))

	// A tool resets export to the log start.
	in.runUntil(102)
	export.offset = logStart

	// A topic is deleted under its reader, and a tool moves a stopped group beyond the log end.
	must(in.t, in.cluster.DeleteTopic(in.t.Context(), "drafts"))
	stopProofs()
	in.runUntil(105)
	must(in.t, in.cluster.Commit(in.t.Context(), "proofs", "refunds", 0, fast))

	// A new group replays emails, and one of the groups on two topics is cured.
	in.runUntil(107)
	for _, r := range brief {
		r.rate = fast
	}
	replay := in.addReader("replay", "emails")
	replay.offset, replay.rate = in.ends["emails"]-290, 20
	in.runUntil(110)
	in.rates["clicks"] = 20

	// One group begins among records that are older than the retention, and one beyond the log end. A partition is added.
	backfill := in.addReader("backfill", "emails")
	backfill.offset, backfill.rate = in.ends["emails"]-310, 5
	must(in.t, in.cluster.Commit(in.t.Context(), "migrated", "emails", 0, fast))
	_, err := kadm.NewClient(in.client()).CreatePartitions(in.t.Context(), 1, "views")
	must(in.t, err)

	// Most of the raise of claims is undone.
	in.setRetention("claims", 70*time.Minute)
	in.runUntil(112)
	stopProtect()
	stopAudit()
	in.fillDisk()
}

const overrides = `
- {group: wide|brief, owner: payments}
- {group: patient, max_lag: 100h}
- {group: unsubscribed, required: true}
- {group: '.*', max_lag: 15m}
`

func tempFile(t *testing.T, text string) (path string) {
	path = filepath.Join(t.TempDir(), "file")
	must(t, os.WriteFile(path, []byte(text), 0o600))
	return path
}

func newIncident(t *testing.T, stateFile string) *incident {
	c, err := fakebroker.Start(t.Context(), fakebroker.Options{
		CheckInterval: time.Minute,
		Configs:       map[string]string{"offsets.retention.minutes": "60", "offsets.retention.check.interval.ms": "60000"},
		Network:       &kfake.VirtualNetwork{},
	})
	must(t, err)
	t.Cleanup(func() { must(t, c.Close()) })
	rules, err := policy.ReadFile(tempFile(t, string(read(t, next+"/protect.yml"))+rareRules))
	must(t, err)
	in := &incident{t: t, cluster: c, config: configFor(t, c), policy: rules, rates: map[string]int{}, ends: map[string]model.Offset{}}
	in.active, in.events, in.afterMinute = map[string]int32{}, map[int][]func(){}, func() {}
	in.config.StateFile = stateFile
	in.config.Alerts.OverridesFile = tempFile(t, overrides)

	must(t, c.CreateTopic(t.Context(), rules.StateTopic, 1, map[string]string{"cleanup.policy": "compact"}))
	must(t, c.CreateTopic(t.Context(), "drafts", 1, nil))
	// The second partition of each topic stays empty.
	for _, topic := range []string{"orders", "invoices", "refunds", "payments", "emails", "claims"} {
		must(t, c.CreateTopic(t.Context(), topic, 2, map[string]string{"retention.ms": "3600000", "segment.ms": "300000"}))
		in.rates[topic] = 5
	}
	for _, topic := range []string{"clicks", "views"} {
		must(t, c.CreateTopic(t.Context(), topic, 1, map[string]string{"retention.bytes": "100000", "segment.ms": "300000"}))
		in.rates[topic] = 20
	}
	return in
}

// runUntil produces and commits once a minute until that minute of the incident.
func (in *incident) runUntil(minute int) {
	ctx := in.t.Context()
	for ; in.minute < minute; in.minute++ {
		for _, event := range in.events[in.minute] {
			event()
		}
		for topic, rate := range in.rates {
			records := make([]fakebroker.Record, rate)
			for i := range records {
				records[i] = fakebroker.Record{Timestamp: model.InstantOf(time.Now()), Value: []byte("a short message")}
			}
			first, err := in.cluster.Produce(ctx, topic, in.active[topic], records...)
			must(in.t, err)
			in.ends[topic] = first + model.Offset(rate)
		}
		for _, r := range in.readers {
			if r.hasEnded || in.minute%r.period >= 3 {
				continue
			}
			r.offset = min(r.offset+r.rate, in.ends[r.topic])
			must(in.t, in.cluster.Commit(ctx, r.group, r.topic, in.active[r.topic], r.offset))
		}
		time.Sleep(time.Minute + time.Millisecond) // The millisecond orders the events after a poll at the same time.
		in.afterMinute()
	}
}

func (in *incident) setRetention(topic string, retention time.Duration) {
	in.setConfig(topic, "retention.ms", fmt.Sprint(retention.Milliseconds()))
}

func (in *incident) setConfig(topic, name, value string) {
	must(in.t, in.cluster.SetConfig(in.t.Context(), topic, name, value))
}

func (in *incident) addReader(group, topic string) *reader {
	r := &reader{group: group, topic: topic, rate: fast, period: 1}
	in.readers = append(in.readers, r)
	return r
}

// join starts a member of a group. It keeps up, and starts at the log end if the group has no offsets.
func (in *incident) join(group, topic string, options ...kgo.Opt) (stop func()) {
	usual := []kgo.Opt{kgo.ConsumerGroup(group), kgo.ConsumeTopics(topic), kgo.ConsumeResetOffset(kgo.NewOffset().AtEnd())}
	client := in.client(append(usual, options...)...)
	ctx, cancel := context.WithCancel(in.t.Context())
	var polling sync.WaitGroup
	polling.Go(func() {
		for ctx.Err() == nil {
			client.PollFetches(ctx)
		}
	})
	return func() {
		cancel()
		polling.Wait()
		client.Close()
	}
}

func (in *incident) client(options ...kgo.Opt) *kgo.Client {
	client, err := kgo.NewClient(append(in.cluster.ClientOptions(), options...)...)
	must(in.t, err)
	in.t.Cleanup(client.Close)
	return client
}

func (in *incident) startProtect() (stop func()) {
	a, err := app.NewProtecting(in.config, slog.New(slog.DiscardHandler), in.policy)
	must(in.t, err)
	in.routes, err = a.Handler("/metrics")
	must(in.t, err)
	stop = sync.OnceFunc(func() {
		in.routes = nil
		a.Close()
	})
	in.t.Cleanup(stop)
	a.Start(in.t.Context())
	return stop
}

// timeOutNextChange makes the broker answer the next change of one of the topics' configs with REQUEST_TIMED_OUT.
func (in *incident) timeOutNextChange(topics ...string) {
	fake := in.cluster.Kfake()
	fake.ControlKey(int16(kmsg.IncrementalAlterConfigs), func(r kmsg.Request) (kmsg.Response, error, bool) {
		request := r.(*kmsg.IncrementalAlterConfigsRequest)
		isMeant := func(r kmsg.IncrementalAlterConfigsRequestResource) bool {
			return slices.Contains(topics, r.ResourceName)
		}
		if request.ValidateOnly || !slices.ContainsFunc(request.Resources, isMeant) {
			return nil, nil, false
		}
		response := request.ResponseKind().(*kmsg.IncrementalAlterConfigsResponse)
		for _, resource := range request.Resources {
			response.Resources = append(response.Resources, kmsg.IncrementalAlterConfigsResponseResource{
				ResourceType: resource.ResourceType, ResourceName: resource.ResourceName, ErrorCode: kerr.RequestTimedOut.Code,
			})
		}
		return response, nil, true
	})
}

// readStateTopic returns a line for each committed record, with a tab between the key and the value.
func (in *incident) readStateTopic() []byte {
	topic := in.policy.StateTopic
	// The last offset is a transaction marker, so the client must return those too.
	client := in.client(kgo.ConsumeTopics(topic), kgo.FetchIsolationLevel(kgo.ReadCommitted()), kgo.KeepControlRecords())
	ends, err := kadm.NewClient(client).ListEndOffsets(in.t.Context(), topic)
	must(in.t, err)
	ctx, cancel := context.WithTimeout(in.t.Context(), time.Minute)
	defer cancel()
	var lines []byte
	for offset := int64(0); offset < ends[topic][0].Offset; {
		fetches := client.PollFetches(ctx)
		must(in.t, fetches.Err())
		for _, r := range fetches.Records() {
			if !r.Attrs.IsControl() {
				lines = fmt.Appendf(lines, "%s\t%s\n", r.Key, r.Value)
			}
			offset = r.Offset + 1
		}
	}
	return lines
}
