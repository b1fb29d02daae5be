package tiered_test

import (
	"encoding/json"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kafka-retention-exporter/advice"
	"kafka-retention-exporter/cli/command"
	"kafka-retention-exporter/collector"
	"kafka-retention-exporter/exporter"
	"kafka-retention-exporter/exporter/app"
	"kafka-retention-exporter/query"
	"kafka-retention-exporter/query/answers"
	"kafka-retention-exporter/test/helpers/kfaketest"
)

const fakePartitions = 20

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// fakeTiered starts a broker in virtual time whose timestamp lookups take latency and fail the test if they
// exceed the budget. Its tiered topic keeps 24 hours and has retention.bytes. A group is 20 hours behind.
func fakeTiered(t *testing.T, latency time.Duration) collector.Config {
	var network kfake.VirtualNetwork
	cluster := kfaketest.Start(t, kfake.Ports(1), kfake.ListenFn(network.Listen), kfaketest.CheckInterval(5*time.Minute))
	t.Cleanup(func() { time.Sleep(latency) })
	client, err := kgo.NewClient(kgo.SeedBrokers(cluster.ListenAddrs()...), kgo.Dialer(network.DialContext), kgo.RecordPartitioner(kgo.ManualPartitioner()))
	must(t, err)
	defer client.Close()
	admin, offsets := kadm.NewClient(client), kadm.Offsets{}
	_, err = admin.CreateTopic(t.Context(), fakePartitions, 1, map[string]*string{
		"remote.storage.enable": new("true"), "retention.ms": new("86400000"), "retention.bytes": new("1000000000"), "segment.ms": new("3000000"),
	}, "orders")
	must(t, err)
	for p := range int32(fakePartitions) {
		for age := 23 * time.Hour; age > 0; age -= time.Hour {
			must(t, client.ProduceSync(t.Context(), &kgo.Record{Topic: "orders", Partition: p, Timestamp: time.Now().Add(-age)}).FirstErr())
		}
		offsets.AddOffset("orders", p, 3, -1)
	}
	must(t, admin.CommitAllOffsets(t.Context(), "billing", offsets))
	var busyUntil time.Time
	cluster.ControlKey(int16(kmsg.ListOffsets), func(r kmsg.Request) (kmsg.Response, error, bool) {
		cluster.KeepControl()
		if lookups := r.(*kmsg.ListOffsetsRequest).Topics[0].Partitions; lookups[0].Timestamp >= 0 {
			if len(lookups) > 4 || time.Now().Before(busyUntil) {
				t.Errorf("%d lookups, %v after the end of the last request", len(lookups), time.Since(busyUntil))
			}
			busyUntil = time.Now().Add(latency)
			synctest.Wait() // kfake races with itself if the goroutine of its previous SleepControl is still running
			cluster.SleepControl(func() { time.Sleep(latency) })
		}
		return nil, nil, false
	})
	config := collector.Default()
	config.Brokers, config.Dial = cluster.ListenAddrs(), network.DialContext
	return config
}

func TestOneShotCommandsAnswerWithinTheBudget(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		cluster, err := command.Look(t.Context(), fakeTiered(t, 400*time.Millisecond), time.Second, nil)
		must(t, err)
		defer cluster.Close()
		check, err := cluster.Check(t.Context(), 5*time.Hour)
		must(t, err)
		if len(check.Risks) != fakePartitions {
			t.Errorf("within 5 hours: %d risks, unsure %v", len(check.Risks), check.Unsure)
		}
		// retention.ms takes nothing so soon, but retention.bytes may.
		check, err = cluster.Check(t.Context(), 3*time.Hour)
		must(t, err)
		if check.Exit != answers.ExitUnsure || check.Unsure[0].Reason != "size_unreadable" {
			t.Errorf("within 3 hours: exit %d, unsure %v", check.Exit, check.Unsure)
		}
	})
}

func TestOneShotWhatIfReportsOnlyLossesThatLookupsShow(t *testing.T) {
	for _, c := range []struct {
		latency time.Duration
		set     string
		exit    int
		cause   string // of every loss
	}{
		{400 * time.Millisecond, "retention.ms=36000000", answers.ExitRisk, "next_check"},
		{400 * time.Millisecond, "retention.ms=77400000", answers.ExitRisk, "later_check"}, // in 1.5 hours
		{25 * time.Second, "retention.ms=77400000", answers.ExitUnsure, ""},
	} {
		synctest.Test(t, func(t *testing.T) {
			cluster, err := command.Look(t.Context(), fakeTiered(t, c.latency), time.Second, []string{"orders"})
			must(t, err)
			defer cluster.Close()
			change, err := advice.ParseChange(c.set)
			must(t, err)
			result, err := cluster.WhatIf(t.Context(), query.AskSet("orders", change))
			must(t, err)
			if result.Exit != c.exit {
				t.Errorf("%+v: exit %d", c, result.Exit)
			}
			for _, loss := range result.Topics[0].Losing {
				if loss.Cause != c.cause {
					t.Errorf("%+v: loss %+v", c, loss)
				}
			}
		})
	}
}

func TestRunningExporterAnswersWithinTheBudget(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const interval = 30 * time.Second
		runtime, err := app.New(exporter.Config{Cluster: fakeTiered(t, 400*time.Millisecond), PollInterval: interval}, slog.New(slog.DiscardHandler))
		must(t, err)
		defer runtime.Close()
		runtime.Start(t.Context())
		handler, err := runtime.Handler("/metrics")
		must(t, err)
		get := func(path string) string {
			response := httptest.NewRecorder()
			handler.ServeHTTP(response, httptest.NewRequest(http.MethodGet, path, nil))
			if response.Code != http.StatusOK {
				t.Fatalf("%s: %d %s", path, response.Code, response.Body)
			}
			return response.Body.String()
		}

		time.Sleep(2*interval + time.Second) // the poll's own lookups have just begun
		var result answers.WhatIf
		must(t, json.Unmarshal([]byte(get("/api/v1/whatif?topic=orders&set=retention.ms=36000000")), &result))
		if result.Exit == answers.ExitSafe {
			t.Error("whatif calls a loss safe while lookups are pending")
		}
		time.Sleep(20 * time.Minute)
		must(t, json.Unmarshal([]byte(get("/api/v1/whatif?topic=orders&set=retention.ms=36000000")), &result))
		if result.Exit != answers.ExitRisk {
			t.Errorf("whatif: exit %d", result.Exit)
		}
		get("/api/v1/plan?topic=orders")
		page := get("/metrics")
		for series, want := range map[string]int{
			`topic_forecast_basis{basis="time_only",topic="orders"} 1`: 1,
			"group_retention_used_ratio{":                              fakePartitions,
			"group_loss_timestamp_seconds{":                            fakePartitions,
			"group_loss_latest_timestamp_seconds{":                     fakePartitions,
			"group_stopped_loss_floor_timestamp_seconds{":              0,
		} {
			if got := strings.Count(page, "\nkafka_retention_"+series); got != want {
				t.Errorf("%d of %s, want %d", got, series, want)
			}
		}
	})
}
