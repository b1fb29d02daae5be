package statuspage_test

import (
	"cmp"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/predictor/losses"
	"kafka-retention-exporter/query/answers"
	"kafka-retention-exporter/test/helpers/exportertest"
	"kafka-retention-exporter/test/helpers/reporttest"
)

// afterALoss calls check when billing has just lost records of orders. It next loses some after nextLoss, and
// group loses records of payments after left.
func afterALoss(t *testing.T, nextLoss time.Duration, group string, left time.Duration, check func(r *exportertest.Rig)) {
	t.Helper()
	withStatusPage(t, func(_ *model.Snapshot, now model.Instant) *reporttest.Draft {
		lost := pairForecast("billing", "orders", 0, now, nextLoss)
		lost.Losses.Lost, lost.Losses.Last = 5, model.Known(now)
		record := losses.Record{Group: "billing", Topic: "orders", At: now, Lost: 5, Deleted: losses.OffsetRange{From: 5, To: 10}}
		return &reporttest.Draft{At: now, Pairs: []forecast.Pair{lost, pairForecast(group, "payments", 0, now, left)}, Losses: []losses.Record{record}}
	}, check)
}

func TestWhatCanBeSavedComesBeforeALoss(t *testing.T) {
	for name, c := range map[string]struct {
		nextLoss, left       time.Duration
		group, heading, card string
		rows                 []string
	}{
		"another group":        {never, 3 * time.Minute, "shop", "Most urgent", "level-critical 3m", []string{"shop", "billing"}},
		"another topic":        {never, 3 * time.Minute, "billing", "Most urgent", "level-critical 3m", []string{"billing"}},
		"a warning":            {never, 10 * time.Hour, "shop", "Most urgent", "level-warning 10h left", []string{"billing", "shop"}},
		"a later next loss":    {time.Hour, 3 * time.Minute, "shop", "Most urgent", "level-critical 3m", []string{"shop", "billing"}},
		"an earlier next loss": {time.Minute, 3 * time.Minute, "shop", "Most urgent", "level-critical records lost", []string{"billing", "shop"}},
		"no other alert":       {never, 100 * time.Hour, "shop", "Recent loss", "level-critical records lost", []string{"billing", "shop"}},
	} {
		afterALoss(t, c.nextLoss, c.group, c.left, func(r *exportertest.Rig) {
			page := r.Get("/").Body.String()
			heading := captures(page, `(Most urgent|Recent loss)`)[0]
			if heading != c.heading || topCard(page) != c.card || !slices.Equal(groupsOf(page), c.rows) {
				t.Errorf("%s: %q, %q and the rows %q", name, heading, topCard(page), groupsOf(page))
			}
			if got := captures(page, `id="(next|list|losses)"`); !slices.Equal(got, []string{"next", "list", "losses"}) {
				t.Errorf("%s: the parts are in the order %q", name, got)
			}
			if got := topCard(r.Get("/group?name=billing").Body.String()); c.group == "billing" && got != c.card {
				t.Errorf("%s: the group's page begins with %q", name, got)
			}
			var check answers.Check
			if err := json.Unmarshal(r.Get("/api/v1/check").Body.Bytes(), &check); err != nil || check.Verdicts[0].Topic != "orders" {
				t.Errorf("%s: %v; the JSON does not begin with the loss: %+v", name, err, check.Verdicts)
			}
		})
	}
}

func TestAGroupThatIsDueSoonComesBeforeOldWarnings(t *testing.T) {
	withPairs(t, func(now model.Instant) []forecast.Pair {
		soon := pairForecast("soon", "logs", 0, now, 25*time.Minute)
		soon.Log.Lifetime = model.Known(model.MillisOf(30 * time.Minute))
		return []forecast.Pair{pairForecast("distant", "t", 0, now, 18*24*time.Hour), pairForecast("old", "t", 0, now, 20*time.Hour), soon}
	}, func(get func(string) string) {
		page := get("")
		if got := verdictsOf(page); !slices.Equal(got, []string{"no alert 25m", "warning 20h", "no alert 18d"}) || topCard(page) != "level-soon 25m left" {
			t.Errorf("the card is %q, and the rows are %q", topCard(page), got)
		}
	})
}

func TestOnlyAPageOpensTheCardAndOnlyARiskIsRed(t *testing.T) {
	for left, want := range map[time.Duration][2]bool{time.Hour: {true, true}, 20 * time.Hour: {false, true}, 18 * 24 * time.Hour: {false, false}} {
		withPairs(t, func(now model.Instant) []forecast.Pair {
			f := pairForecast("billing", "orders", 0, now, left)
			f.Position.Kind, f.Position.Offset, f.Backlog.Offsets = forecast.Committed, 60, model.Known[model.Offset](40)
			return []forecast.Pair{f}
		}, func(get func(string) string) {
			isOpen, isRed := strings.Contains(get(""), "<dt>Runbook"), strings.Contains(get("group?name=billing"), `class="s-next"`)
			if [2]bool{isOpen, isRed} != want {
				t.Errorf("with %v left, the card is open: %t, and a segment is red: %t", left, isOpen, isRed)
			}
		})
	}
}

// The groups are random, with several topics each. Their deadlines and lags come from short lists, so that many are equal.
func TestThePriorityMetricHasTheOrderOfTheList(t *testing.T) {
	for seed := range uint64(20) {
		withStatusPage(t, func(_ *model.Snapshot, now model.Instant) *reporttest.Draft {
			return &reporttest.Draft{At: now, Pairs: randomPairs(rand.New(rand.NewPCG(seed, 0)), now)}
		}, func(r *exportertest.Rig) {
			highest := map[string]float64{}
			for _, series := range captures(r.Get("/metrics").Body.String(), `group_priority\{consumergroup="(.*)`) {
				group, _, _ := strings.Cut(series, `"`)
				value, err := strconv.ParseFloat(series[strings.LastIndex(series, " ")+1:], 64)
				if err != nil {
					t.Fatal(err)
				}
				if other, seen := highest[group]; !seen || value > other {
					highest[group] = value
				}
			}
			listed := groupsOf(r.Get("/").Body.String())
			isSorted := slices.IsSortedFunc(listed, func(a, b string) int { return cmp.Compare(highest[b], highest[a]) })
			if len(listed) != randomGroups || len(highest) != randomGroups || !isSorted {
				t.Errorf("seed %d: the list has %q, and the priorities are %v", seed, listed, highest)
			}
		})
	}
}

const randomGroups = 20

func randomPairs(random *rand.Rand, now model.Instant) (pairs []forecast.Pair) {
	times := []time.Duration{never, never, never, never, time.Hour, 10 * time.Hour, 100 * time.Hour}
	for group := range randomGroups {
		for topic := range 1 + random.IntN(3) {
			f := pairForecast(fmt.Sprintf("g%02d", group), fmt.Sprint("t", topic), 0, now, times[random.IntN(len(times))])
			f.Backlog.Age = model.Known(model.Millis(random.IntN(5)) * 60_000)
			switch random.IntN(6) {
			case 0:
				f.Status = forecast.StatusAbandoned
			case 1:
				f.AtItsRate.At, f.Quality.Reason = model.Maybe[model.Instant]{}, model.Known(forecast.NotEnoughHistory)
			case 2:
				f.State = model.Known(forecast.CaughtUp)
			}
			pairs = append(pairs, f)
		}
	}
	return pairs
}
