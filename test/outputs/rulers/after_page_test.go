package rulers

import (
	"errors"
	"strings"
	"testing"
	"time"

	"kafka-retention-exporter/test/helpers/harness"
	"kafka-retention-exporter/test/helpers/tier"
	"kafka-retention-exporter/test/helpers/wait"
)

func TestAGroupCatchesUpAfterItsPageWithoutAWarningToChat(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	harness.Scenarios{
		"prometheus 2":     func(t *testing.T) { catchUpAfterAPage(t, prometheus("prometheus"), form{}) },
		"vmalert portable": func(t *testing.T) { catchUpAfterAPage(t, vmalert, form{portable: true}) },
	}.Run(t)
}

// The exporter reports the lag of a group as info from two minutes after its page began.
func catchUpAfterAPage(t *testing.T, start startFunc, f form) {
	page := verdict{"LossPredicted", "cured", "critical", "Why.", time.Hour}
	lag := verdict{"HalfUsed", "cured", "warning", "It lags.", time.Hour}
	bystander := verdict{"HalfUsed", "bystander", "warning", "It is behind.", time.Hour}
	exporter, pager := startStubExporter(t), startPager(t)
	exporter.set(page, lag, bystander)
	api := start(t, exporter.scrapes(), renderAt(t, f, moveScale), pager.alertmanager)
	pager.await(t, "cured", "firing")
	wait.NoError(t, patience, func() error {
		if len(pager.chatTexts()) == 0 {
			return errors.New("chat has not heard of the other group")
		}
		return nil
	})

	noted := verdict{"HalfUsed", "cured", "info", "It catches up.", time.Hour}
	exporter.set(page, noted, bystander)
	time.Sleep(2 * minute)
	exporter.set(noted, bystander)
	pager.await(t, "cured", "resolved")
	pages := pager.about("cured")
	if last := pages[len(pages)-1].Annotations["description"]; strings.Contains(last, page.message) {
		t.Errorf("the page has kept its message until it resolved: %s", last)
	}
	time.Sleep(longEnough)
	must(t, api.fires(t, []verdict{noted}))
	if texts := pager.chatTexts(); strings.Contains(strings.Join(texts, "\n"), lag.message) {
		t.Errorf("chat got %q, want no warning about the group that has paged", texts)
	}
}
