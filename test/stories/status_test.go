package stories

import (
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/common/expfmt"

	"kafka-retention-exporter/engine"
	"kafka-retention-exporter/engine/view"
	"kafka-retention-exporter/metrics"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/protect/policy"
	"kafka-retention-exporter/test/stories/player"
	"kafka-retention-exporter/verdict/alertconfig"
)

// foundLosing is a story's beginning, in which the exporter starts after billing has stopped and lost records.
const foundLosing = `topic orders retention.ms=1d segment.ms=3h
group billing orders
0s stop billing
1d4h exporter start
`

const billingIsRequired = "overrides [{group: billing, required: true}]\n"

func played(t *testing.T, text string) *player.Story {
	t.Helper()
	s := player.New()
	if _, err := s.Play(text); err != nil {
		t.Fatal(err)
	}
	return s
}

// scrape returns the metrics of the last poll, with a series for each partition.
func scrape(s *player.Story, t *testing.T) string {
	t.Helper()
	encoder, err := metrics.NewEncoder(metrics.Options{}, prometheus.NewHistogram(prometheus.HistogramOpts{Name: "poll_seconds", Help: "Time of a poll."}), nil)
	if err != nil {
		t.Fatal(err)
	}
	const maxPairs = 100
	state := view.NewState(maxPairs).With(s.Exporter.Engine.Last())
	current := new(view.Cache).At(state, view.Freshness{Now: s.Now, MaxAge: engine.MaxAge(s.Poll)})
	var text strings.Builder
	if err := encoder.Encode(&text, current, expfmt.NewFormat(expfmt.TypeTextPlain)); err != nil {
		t.Fatal(err)
	}
	return text.String()
}

// valueOf returns the value of the first series of a metric whose labels contain a text, or 0 if there is none.
func valueOf(scrape, metric, label string) float64 {
	series := regexp.MustCompile(`(?m)^kafka_retention_` + metric + `\{.*` + label + `.*\} (\S+)$`).FindStringSubmatch(scrape)
	if series == nil {
		return 0
	}
	value, _ := strconv.ParseFloat(series[1], 64)
	return value
}

func TestARequiredGroupIsNotAbandonedInTheMetrics(t *testing.T) {
	// One poll follows the last change of the overrides.
	for overrides, want := range map[string]bool{
		"":                            true,
		"1d4h5m " + billingIsRequired: false,
		"1d4h1m " + billingIsRequired + "1d4h5m overrides []\n": true,
	} {
		scrape := scrape(played(t, foundLosing+overrides+"1d4h5m10s end\n"), t)
		for _, metric := range []string{"group_status", "group_unconsumed_loss_timestamp_seconds"} {
			if got := valueOf(scrape, metric, `status="abandoned"`) > 0; got != want {
				t.Errorf("after %q, %s says abandoned: %t", overrides, metric, got)
			}
		}
	}
}

func TestOverridesThatFollowThePollsSetTheStatus(t *testing.T) {
	s := played(t, foundLosing+"1d4h5m end\n")
	settings, err := alertconfig.NewSettings(alertconfig.Default(), []alertconfig.Override{{Group: "billing", Required: new(true)}})
	if err != nil {
		t.Fatal(err)
	}
	r := s.Exporter.Engine.ResultUnder(settings)
	if status, severity := r.Report.Pair(0).Status, player.VerdictOf(r, "billing").Severity; status != forecast.StatusStopped || severity != alertconfig.Critical {
		t.Errorf("the group is %s, with the severity %q", status, severity)
	}
}

func TestADryRunProtectsANamedGroupThatSeemsAbandoned(t *testing.T) {
	s := player.New()
	var err error
	s.Exporter.Policy, err = policy.Decode([]byte("dry_run: true\nrules: [{topic: orders, group: billing, max_retention_ms: 3d, max_duration: 1d}]"))
	if err != nil {
		t.Fatal(err)
	}
	if _, err := s.Play(foundLosing + "1d4h5m end\n"); err != nil {
		t.Fatal(err)
	}
	r := s.Exporter.Engine.Last()
	if topics := r.Protection.Topics; len(topics) != 1 || !strings.Contains(topics[0].Note, "billing") {
		t.Errorf("the dry run shows %+v", topics)
	}
	if status := r.Report.Pair(0).Status; status != forecast.StatusAbandoned {
		t.Errorf("the dry run has made the group %s", status)
	}
}

func TestABacklogWithoutACommitHasLossTimes(t *testing.T) {
	s := played(t, "topic orders retention.ms=6h segment.ms=1h\ngroup billing orders\n1h topic orders partitions=2\n3h end\n")
	scrape := scrape(s, t)
	timeOf := func(metric string) float64 { return valueOf(scrape, metric+"_timestamp_seconds", `partition="1"`) }
	earliest, loss, latest := timeOf("group_loss_earliest"), timeOf("group_loss"), timeOf("group_loss_latest")
	// The first segment is closed at 2h, and expires at 8h.
	const hour = 3600
	left := loss - float64(s.Now)/1000
	if left < 4.5*hour || left > 5.5*hour || earliest == 0 || earliest > loss || latest < loss {
		t.Errorf("the loss is in %.0f s, at %.0f, with the interval from %.0f to %.0f", left, loss, earliest, latest)
	}
	if valueOf(scrape, "forecasts_unknown", `reason="no_commit"`) != 0 || valueOf(scrape, "group_status", `partition="1"`) != 0 {
		t.Errorf("the pair still counts as one without a forecast:\n%s", scrape)
	}
}

func TestRecordsBeforeThePositionKeepTheirOwnDeadline(t *testing.T) {
	const text = "topic orders partitions=2 retention.ms=12h segment.ms=1h\ngroup billing orders lazy only=0\n" + billingIsRequired
	scrape := scrape(played(t, text+"3h exporter start\n5h end\n"), t)
	older := valueOf(scrape, "group_unconsumed_loss_timestamp_seconds", `status="never_committed"`)
	if newer := valueOf(scrape, "group_loss_timestamp_seconds", `partition="1"`); older == 0 || older >= newer {
		t.Errorf("the older records are deleted at %.0f, and the newer ones at %.0f", older, newer)
	}
}
