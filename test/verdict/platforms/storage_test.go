package platforms

import (
	"math"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kafka-retention-exporter/cli/command"
	"kafka-retention-exporter/cli/doctor"
	"kafka-retention-exporter/connection/acl"
	"kafka-retention-exporter/connection/diagnosis"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/query/answers"
	"kafka-retention-exporter/test/helpers/reporttest"
	"kafka-retention-exporter/test/helpers/tier"
)

// value returns the value of a series once it is served.
func (e runningExporter) value(series string) float64 {
	e.t.Helper()
	e.await("/metrics", "\n"+series+" ")
	_, rest, _ := strings.Cut(e.get("/metrics"), "\n"+series+" ")
	text, _, _ := strings.Cut(rest, "\n")
	n, err := strconv.ParseFloat(text, 64)
	must(e.t, err)
	return n
}

func TestRedpandaSizeIsThatOfTheWholeLog(t *testing.T) {
	t.Parallel()
	var whole float64
	for _, mode := range []string{"local", "tiered", "cloud"} {
		platform := redpanda(mode)
		platform.topic.set["retention.bytes"], platform.topic.set["retention.ms"] = "5000", "-1"
		config, _ := fakeCluster(t, platform)
		e := start(t, config)
		used := e.value(`kafka_retention_group_retention_used_ratio{consumergroup="stopped",partition="0",topic="orders"}`)
		if mode == "local" {
			whole = used
		}
		page := e.get("/metrics")
		if used < 0.5 || math.Abs(used/whole-1) > 0.02 || strings.Contains(page, `basis="time_only"`) || strings.Contains(page, `tiered="true"`) == (mode == "local") {
			t.Errorf("%s: used ratio %v, want %v:\n%s", mode, used, whole, page)
		}
		e.Close()
	}
}

func TestDisklessRecordIsDueAtItsRetention(t *testing.T) {
	tier.Run(t)
	for _, name := range []string{"diskless.enable", "inkless.enable", "ursa.storage.enable"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			platform := diskless("", name)
			platform.topic.set["segment.ms"] = "604800000"
			config, nextUnread := fakeCluster(t, platform)
			e := start(t, config)
			defer e.Close()
			e.await("/api/v1/check", `"nominal"`)
			risk := query[answers.Check](e, "check").Risks[0]
			if late := risk.Deadline.Or(0).Sub(model.InstantOf(nextUnread.Add(24 * time.Hour))); risk.Floor.IsKnown() || late.Duration().Abs() > time.Second {
				t.Errorf("risk %+v, want a day after %v and no floor", risk, nextUnread)
			}
		})
	}
}

func TestCommandsForecastTopicsInObjectStorage(t *testing.T) {
	tier.Full(t)
	for _, name := range []string{"aiven-diskless", "redpanda-tiered"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			config, _ := fakeCluster(t, imitations[name])
			cluster, err := command.Look(t.Context(), config.Cluster, time.Second, nil)
			must(t, err)
			defer cluster.Close()
			_, report := cluster.Result()
			if report.Len() != 2 {
				t.Fatalf("%d pairs, want 2", report.Len())
			}
			for _, f := range reporttest.Pairs(report) {
				if !f.AtItsRate.At.IsKnown() {
					t.Errorf("no forecast: %+v", f)
				}
			}
		})
	}
}

func TestDoctorNamesTheACLBehindEmptyLogDirs(t *testing.T) {
	tier.Run(t)
	denied := func(m imitation) imitation {
		m.deniesLogDirs = true
		return m
	}
	for name, c := range map[string]struct {
		platform imitation
		missing  bool
	}{
		"Redpanda":                      {denied(redpanda("tiered")), true},
		"Redpanda without a remote dir": {denied(redpanda("local")), true},
		"Kafka 3.1":                     {denied(imitation{maxVersions: map[kmsg.Key]int16{kmsg.DescribeLogDirs: 2}}), true},
		"Redpanda with the ACL":         {redpanda("tiered"), false},
		"only diskless topics":          {imitations["aiven-diskless"], false},
	} {
		t.Run(name, func(t *testing.T) {
			if name != "Redpanda" { // each takes five seconds
				tier.Full(t)
			}
			t.Parallel()
			config, _ := fakeCluster(t, c.platform)
			report, err := doctor.Run(t.Context(), doctor.Config{Cluster: config.Cluster, ClockTolerance: time.Second})
			must(t, err)
			names := func(r diagnosis.Result) bool {
				return r.Step == diagnosis.ACLs && r.Subject == acl.DescribeCluster.Name
			}
			if slices.ContainsFunc(report.Results, names) != c.missing {
				t.Errorf("want the ACL missing: %t, have %+v", c.missing, report.Results)
			}
		})
	}
}
