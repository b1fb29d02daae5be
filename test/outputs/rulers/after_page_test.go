package rulers

import (
	"errors"
	"strings"
	"testing"
	"time"

	"kafka-retention-exporter/test/internal/harness"
	"kafka-retention-exporter/test/tier"
)

func TestAGroupCatchesUpAfterItsPageWithoutAMessageToChat(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	harness.Scenarios{
		"prometheus 2":     func(t *testing.T) { catchUpAfterAPage(t, prometheus("prometheus"), form{compact: true}) },
		"vmalert portable": func(t *testing.T) { catchUpAfterAPage(t, vmalert, form{compact: true, portable: true}) },
	}.Run(t)
}

// Another group warns throughout, so Alertmanager would also send chat the end of the paged group's warning.
func catchUpAfterAPage(t *testing.T, start startFunc, f form) {
	page := verdict{"LossPredicted", "cured", "critical", "Why.", time.Hour}
	lag := verdict{"HalfUsed", "cured", "warning", "It lags.", time.Hour}
	bystander := verdict{"HalfUsed", "bystander", "warning", "It lags.", time.Hour}
	exporter, pager := startStubExporter(t), startPager(t)
	exporter.set(page, lag, bystander)
	api := start(t, exporter.scrapes(), renderAt(t, f, moveScale), pager.alertmanager)
	pager.await(t, "cured", "firing")
	eventually(t, func() error {
		if len(pager.chatTexts()) == 0 {
			return errors.New("chat has not heard of the other group")
		}
		return nil
	})

	exporter.set(lag, bystander)
	pager.await(t, "cured", "resolved")
	time.Sleep(longEnough)
	must(t, api.fires(t, []verdict{lag}))

	exporter.set(bystander)
	// The inhibition lasts 35 minutes. The test ends before that, because no scale shortens the 15 real minutes for which
	// a ruler repeats the end of an alert. alerts/rules_test/compact/after_page.yml checks the whole time.
	time.Sleep(25 * minute)
	if api.fires(t, []verdict{{group: "cured", message: "Group cured"}}) == nil {
		t.Error("the warning has not ended")
	}
	if texts := pager.chatTexts(); len(texts) != 1 || strings.Contains(texts[0], "cured") {
		t.Errorf("chat got %q, want one message, about the other group", texts)
	}
}
