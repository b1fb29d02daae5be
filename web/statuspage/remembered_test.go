package statuspage_test

import (
	"net/http"
	"strings"
	"testing"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/remembered"
	"kafka-retention-exporter/test/helpers/exportertest"
	"kafka-retention-exporter/test/helpers/reporttest"
)

func TestRememberedGroupKeepsItsRowAndItsPage(t *testing.T) {
	withStatusPage(t, func(s *model.Snapshot, now model.Instant) *reporttest.Draft {
		group := func(name string, outlook remembered.ReturnOutlook) *remembered.Group {
			orders := remembered.Topic{Name: "orders", ID: s.Topics["orders"].ID, SeenAt: now, Outlook: outlook}
			return &remembered.Group{Name: name, Topics: []remembered.Topic{orders}}
		}
		groups := []*remembered.Group{group("away", remembered.MayReturn), group("peeked", remembered.OnlyVisited)}
		return &reporttest.Draft{At: now, Remembered: remembered.List{Groups: groups, DroppedAt: now, MaxPairs: 200_000}}
	}, func(r *exportertest.Rig) {
		const row = `<a href="./group?name=away">away</a></th><td>orders</td><td>Its offsets have expired</td>`
		list := r.Get("/").Body.String()
		for _, want := range []string{row, "<strong>without offsets</strong> 1 group<", "remembers at most 200,000 offsets"} {
			if !strings.Contains(list, want) {
				t.Errorf("the list lacks %q:\n%s", want, list)
			}
		}
		if strings.Contains(list, "peeked") || strings.Contains(r.Get("/?q=billing").Body.String(), row) {
			t.Error("the list has a visitor, or a row that the search does not match")
		}
		if page := r.Get("/group?name=away"); page.Code != http.StatusOK || !strings.Contains(page.Body.String(), row) {
			t.Errorf("the group's page has the status %d:\n%s", page.Code, page.Body)
		}
	})
}
