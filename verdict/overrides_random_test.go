package verdict_test

import (
	"cmp"
	"fmt"
	"maps"
	"math/rand/v2"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/verdict"
)

const randomFiles = 500

// textEntry is an entry of an overrides file, with each value as it is written. The tests of this file derive what they
// expect from these texts and the manual's rules, and share no code with the product for that.
type textEntry map[string]string

type textFile []textEntry

func oneOf[T any](random *rand.Rand, values ...T) T { return values[random.IntN(len(values))] }

func randomEntry(random *rand.Rand) textEntry {
	e := textEntry{}
	for len(e) == 0 {
		if random.IntN(3) > 0 {
			e["group"] = oneOf(random, "billing", "audit", "bill", "bill.*", "audit|billing", ".*")
		}
		if random.IntN(2) > 0 {
			e["topic"] = oneOf(random, "orders", "clicks", "o.*", ".*")
		}
	}
	durations := []string{"5m", "20m", "1h", "3h", "8h", "24h", "30h", "48h", "200h"}
	for _, choice := range []struct {
		key    string
		values []string
	}{
		{"warn", durations}, {"page", durations}, {"used", []string{"0.2", "0.5", "0.9", "1"}},
		{"owner", []string{"payments", "platform", "search"}}, {"severity", []string{"info", "warning", "critical"}},
		{"required", []string{"true"}}, {"max_lag", []string{"1h"}}, {"auto_offset_reset", []string{"earliest", "latest"}},
	} {
		if random.IntN(4) == 0 {
			e[choice.key] = oneOf(random, choice.values...)
		}
	}
	if e["warn"] != "" && durationOf(e["warn"]) < durationOf(e["page"]) { // Such an entry is refused.
		e["warn"], e["page"] = e["page"], e["warn"]
	}
	return e
}

func randomFile(seed uint64) (file textFile) {
	random := rand.New(rand.NewPCG(seed, 0))
	for range 1 + random.IntN(6) {
		file = append(file, randomEntry(random))
	}
	return file
}

// durationOf returns 0 for an empty text.
func durationOf(text string) time.Duration {
	d, _ := time.ParseDuration(text)
	return d
}

func (file textFile) String() string {
	var text strings.Builder
	for _, e := range file {
		var fields []string
		for _, key := range slices.Sorted(maps.Keys(e)) {
			fields = append(fields, fmt.Sprintf("%s: '%s'", key, e[key]))
		}
		fmt.Fprintf(&text, "- {%s}\n", strings.Join(fields, ", "))
	}
	return text.String()
}

func (file textFile) matching(group, topic string) (matching textFile) {
	matches := func(pattern, name string) bool {
		return pattern == "" || regexp.MustCompile("^(?:"+pattern+")$").MatchString(name)
	}
	for _, e := range file {
		if matches(e["group"], group) && matches(e["topic"], topic) {
			matching = append(matching, e)
		}
	}
	return matching
}

// first returns the first value that an entry has for a key, or "".
func (file textFile) first(key string) (value string) {
	for _, e := range file {
		value = cmp.Or(value, e[key])
	}
	return value
}

// severityIn013 returns the severity of the first entry that does not just set required, max_lag or auto_offset_reset.
func (file textFile) severityIn013() string {
	for _, e := range file {
		hasOneOfThree := e["required"]+e["max_lag"]+e["auto_offset_reset"] != ""
		hasOneOfFive := e["warn"]+e["page"]+e["used"]+e["severity"]+e["owner"] != ""
		if hasOneOfFive || !hasOneOfThree {
			return e["severity"]
		}
	}
	return ""
}

// pageLeadIn013 returns how long before a deletion a stopped group paged in 0.13.0, under a file with one entry.
func (file textFile) pageLeadIn013(retention time.Duration) time.Duration {
	limit := max(retention/6, min(30*time.Minute, retention-10*time.Minute))
	return min(limit, durationOf(cmp.Or(file.first("page"), "4h")))
}

// leads returns how long before a deletion a stopped group should warn and page.
func (file textFile) leads(retention time.Duration) (warn, page time.Duration) {
	ownWarn, ownPage := durationOf(file.first("warn")), durationOf(file.first("page"))
	page = max(file.pageLeadIn013(retention), min(ownPage, retention/2))
	warn = max(cmp.Or(ownWarn, 24*time.Hour), cmp.Or(ownPage, 4*time.Hour))
	if ownWarn > 0 {
		return min(warn, retention*3/4), page
	}
	return min(warn, retention/2), page
}

func TestEachValueOfARandomFileComesFromTheFirstEntryThatSetsIt(t *testing.T) {
	for seed := range uint64(randomFiles) {
		file, c := randomFile(seed), newCluster(t)
		c.configure(file.String())
		for _, group := range []string{"billing", "audit", "search"} {
			for _, topic := range []string{"orders", "clicks", "stock"} {
				entries, match := file.matching(group, topic), c.settings.For(group, topic)
				warn, page := durationOf(cmp.Or(entries.first("warn"), "24h")), durationOf(cmp.Or(entries.first("page"), "4h"))
				used, _ := strconv.ParseFloat(cmp.Or(entries.first("used"), "0.5"), 64)
				want := fmt.Sprintln(warn, max(warn, page), page, used, entries.first("owner"), entries.severityIn013())
				if got := fmt.Sprintln(match.StatedWarn, match.Warn, match.Page, match.Used, match.Owner, match.Highest); got != want {
					t.Errorf("seed %d: %s on %s has\n%swant\n%sunder\n%s", seed, group, topic, got, want, file)
				}
			}
		}
	}
}

var retentions = []time.Duration{9 * time.Minute, 15 * time.Minute, 45 * time.Minute, 2 * time.Hour, 12 * time.Hour, 72 * time.Hour, 720 * time.Hour}

// stoppedUnder returns the first verdict on billing, which has stopped on orders and has some time left.
func stoppedUnder(t *testing.T, file textFile, retention, left time.Duration, adjust ...func(*forecast.Pair)) verdict.Verdict {
	t.Helper()
	c := newCluster(t)
	c.configure(file.String())
	c.report.Pairs = c.report.Pairs[:1]
	f := c.stop(model.MillisOf(left))
	f.Log.RetentionMs, f.Log.Lifetime = model.Known(model.MillisOf(retention)), model.Known(model.MillisOf(retention))
	for _, change := range adjust {
		change(f)
	}
	return c.after(0)
}

func TestAStoppedGroupAlertsAtTheThresholdsOfARandomFile(t *testing.T) {
	for seed := range uint64(randomFiles) {
		file := randomFile(seed)
		entries := file.matching("billing", "orders")
		retention := retentions[seed%uint64(len(retentions))]
		warn, page := entries.leads(retention)
		for _, left := range []time.Duration{page, page + time.Second, warn, warn + time.Second} {
			want := none
			if left <= page {
				want = critical
			} else if left <= warn {
				want = warning
			}
			want = want.AtMost(verdict.Severity(entries.severityIn013()))
			if got := stoppedUnder(t, file, retention, left).Severity; got != want {
				t.Errorf("seed %d: with %s of %s left, the severity is %q, want %q under\n%s", seed, left, retention, got, want, file)
			}
		}
	}
}

// In 0.13.0, a new group was a visitor until it had run for its page threshold, or for a sixth of the retention.
func TestNoFileWithOneEntryPagesLaterThanIn013(t *testing.T) {
	for seed := range uint64(randomFiles) {
		file := randomFile(seed)[:1]
		entries := file.matching("billing", "orders")
		if limit := entries.severityIn013(); limit == "info" || limit == "warning" {
			continue
		}
		for _, retention := range retentions {
			left := entries.pageLeadIn013(retention)
			isNew := func(f *forecast.Pair) { f.Standing.UsedFor = model.Known(model.MillisOf(min(left, retention/6))) }
			old, young := stoppedUnder(t, file, retention, left), stoppedUnder(t, file, retention, left, isNew)
			if old.Severity != critical || young.Severity != critical {
				t.Errorf("seed %d: with %s of %s left, the severity is %q, and %q for a new group, under\n%s",
					seed, left, retention, old.Severity, young.Severity, file)
			}
		}
	}
}
