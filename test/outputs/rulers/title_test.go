package rulers

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"kafka-retention-exporter/test/helpers/harness"
	"kafka-retention-exporter/test/helpers/tier"
)

func TestEachRulerMakesTheTitleAndTheClockTime(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	plain := form{}
	harness.Scenarios{
		"prometheus 2":     func(t *testing.T) { readTheTitle(t, prometheus("prometheus"), plain) },
		"vmalert":          func(t *testing.T) { readTheTitle(t, vmalert, plain) },
		"vmalert portable": func(t *testing.T) { readTheTitle(t, vmalert, form{portable: true}) },
	}.Run(t)
}

func readTheTitle(t *testing.T, start startFunc, f form) {
	const left = 26*time.Hour + 30*time.Minute
	exporter, pager, began := startStubExporter(t), startPager(t), time.Now()
	exporter.set(
		verdict{"RecordsLost", "billing", "critical", "It has lost records of this topic, and will lose more. Why.", left},
		verdict{"RecordsLost", "silent", "critical", "", left}, // A page that is ending has no message either.
	)
	start(t, exporter.scrapes(), renderAt(t, f, moveScale), pager.alertmanager)
	paged := pager.await(t, "billing", "firing")

	texts := []string{"Why."}
	if !f.portable {
		texts = nil
		for at := began.Truncate(time.Minute); at.Before(paged); at = at.Add(time.Minute) {
			texts = append(texts, fmt.Sprintf("Deadline: %s UTC. Why.", at.Add(left).UTC().Format("2006-01-02 15:04")))
		}
	}
	const title = "billing has lost records of orders, and will lose more in 1d 2h"
	if have := pager.about("billing")[0].Annotations; have["title"] != title || !slices.Contains(texts, have["text"]) {
		t.Errorf("the annotations are %q, want the title %q and one of the texts %q", have, title, texts)
	}
	pager.await(t, "silent", "firing")
	if have := pager.about("silent")[0].Annotations; have["title"] != "silent: a page about orders is ending" || have["text"] != "" {
		t.Errorf("without a message, the annotations are %q", have)
	}
}
