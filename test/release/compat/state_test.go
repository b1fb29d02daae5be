package compat

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"kafka-retention-exporter/engine"
	"kafka-retention-exporter/exporter"
	"kafka-retention-exporter/exporter/statefile"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
	"kafka-retention-exporter/test/helpers/exportertest"
	"kafka-retention-exporter/test/helpers/releases"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/wording"
)

// TestStateFileLoadsWhole restores the predictor, the verdicts and the raises from a released state file, and saves
// them again. Every value of the file must still be there.
func TestStateFileLoadsWhole(t *testing.T) {
	eachRelease(t, func(t *testing.T, r releases.Release) { checkStateFile(t, r.File("state")) })
}

// unusedKeys has, by kind of line, the keys that releases wrote and nothing reads.
var unusedKeys = map[string][]string{"pair": {"ur"}, "partition": {"k", "q", "d"}}

func checkStateFile(t *testing.T, fixture string) {
	loaded, damage, err := statefile.Load(fixture)
	if err != nil || damage.Any() {
		t.Fatalf("damage %+v, error %v", damage, err)
	}
	p := predictor.New(predictor.Config{Poll: 1000})
	e := engine.New(engine.Config{Predictor: p})
	e.Restore(loaded)
	p.Observe(&model.Snapshot{ClusterID: loaded.Cluster, Started: loaded.Predictor.At, At: loaded.Predictor.At, Brokers: map[model.BrokerID]model.Broker{0: {ID: 0}, 1: {ID: 1}}}, predictor.Rules{})
	again := e.Save()
	again.Verdicts = verdict.Save(new(verdict.Judge).Restore(loaded.Verdicts), wording.ToSave) // the engine has none before its first poll
	var saved bytes.Buffer
	must(t, statefile.Encode(&saved, again))

	kept := entries(t, saved.Bytes())
	for _, want := range entries(t, read(t, fixture)) {
		for _, key := range unusedKeys[want.Kind] {
			delete(want.Value.(map[string]any), key)
		}
		if want.Kind == "verdict" {
			dropStoredResets(want.Value.(map[string]any))
		}
		if !slices.ContainsFunc(kept, func(got entry) bool { return got.Kind == want.Kind && includes(got.Value, want.Value) }) {
			t.Errorf("lost or changed: %v", want)
		}
	}
}

// dropStoredResets removes the advice and the commands of each alert that moves or saves offsets. Those offsets may be wrong by
// now, so a restored alert refers to the status page instead. Its cause and its threat must stay.
func dropStoredResets(saved map[string]any) {
	alerts, _ := saved["as"].([]any)
	for _, item := range alerts {
		alert := item.(map[string]any)
		if !strings.Contains(fmt.Sprint(alert["x"], alert["xn"]), "--reset-offsets") {
			continue
		}
		text := alert["x"].([]any)
		text[2], text[3] = anything{}, anything{}
		delete(alert, "xn")
		delete(alert, "xs")
	}
}

// anything stands for a value that may have changed.
type anything struct{}

// metricsAfterUpgrade starts an exporter with a released state file while the groups cannot be listed, and returns its metrics.
func metricsAfterUpgrade(t *testing.T, release string) (page string) {
	file := filepath.Join(t.TempDir(), "state")
	must(t, os.WriteFile(file, read(t, releases.Numbered(release).File("state")), 0o600))
	loaded, _, err := statefile.Load(file)
	must(t, err)
	clock := func() time.Time { return time.UnixMilli(int64(loaded.Predictor.At)) }
	config := exporter.Config{PollInterval: time.Minute, StateFile: file}
	r, err := exporter.New(config, &exportertest.Source{PollFunc: unlisted{loaded}.Poll}, func() engine.Predictor { return predictor.New(predictor.Config{Poll: 60_000}) }, clock, slog.New(slog.DiscardHandler))
	must(t, err)
	handler, err := r.Handler("/metrics")
	must(t, err)
	synctest.Test(t, func(t *testing.T) {
		go r.Run(t.Context())
		synctest.Wait()
		page = get(handler, "/metrics").Body.String()
	})
	return page
}

func TestSavedPageAndRaiseAreServed(t *testing.T) {
	page := metricsAfterUpgrade(t, "0.3.0")
	for _, want := range []string{
		`alert="LossPredicted",consumergroup="billing",message="It has stalled[^.]*\. Open its status page, which has the cause and the steps\.".*severity="critical"`,
		`alert="Raised",.*message="Its retention.ms was raised from 1h to 1h 10m`,
	} {
		if !regexp.MustCompile(want).MatchString(page) {
			t.Errorf("no series matches %s in:\n%s", want, page)
		}
	}
}

// The file has no notification, so each message sends the reader to the status page, after any prohibition in the saved advice.
func TestAnUpgradeKeepsEveryPage(t *testing.T) {
	const release = "0.15.0"
	loaded, _, err := statefile.Load(releases.Numbered(release).File("state"))
	must(t, err)
	served, pages := metricsAfterUpgrade(t, release), 0
	for _, v := range new(verdict.Judge).Restore(loaded.Verdicts) {
		for _, a := range v.Alerts {
			ending := "Open its status page, which has the cause and the steps."
			if strings.Contains(a.Decision.Saved.Advice, "not start or restart") {
				ending = "Do not start or restart it until its status page says so. That page has the cause and the steps."
			}
			message := `It [^."]*this topic[^."]*\. (This concerns \d+ topics?\. )?([^."]* has at most that [^"]*\. )?` + regexp.QuoteMeta(ending)
			series := fmt.Sprintf(`alert=%q,consumergroup=%q,message="%s",.*severity="(\w+)"`, a.Name, v.Group, message)
			found := regexp.MustCompile(series).FindAllStringSubmatch(served, -1)
			if len(found) == 0 && a.Name != verdict.ForecastMissing { // A poll ends that alert, or raises it anew.
				t.Errorf("no series matches %s in:\n%s", series, served)
			}
			if slices.ContainsFunc(found, func(match []string) bool { return match[len(match)-1] == "critical" }) {
				pages++
			}
		}
	}
	if want := strings.Count(fmt.Sprintf("%s", loaded.Verdicts), `"s":"critical"`); want == 0 || pages < want {
		t.Errorf("the file has %d pages, and the exporter serves %d", want, pages)
	}
}

// unlisted is the cluster of a state file, whose groups and topic configs cannot be read.
type unlisted struct{ saved engine.State }

func (u unlisted) Poll(_ context.Context, now func() model.Instant) *model.Snapshot {
	return &model.Snapshot{
		ClusterID: u.saved.Cluster, Reached: true, Started: now(), At: now(),
		Topics:   map[string]model.Topic{"orders": {Name: "orders", ID: u.saved.Predictor.Partitions[0].ID, Unreadable: true}},
		Problems: []model.Problem{{Stage: model.StageGroups, Class: model.ProblemCoordinator, Cause: "COORDINATOR_LOAD_IN_PROGRESS"}},
	}
}

type entry struct {
	Kind  string `json:"k"`
	Value any    `json:"v"`
}

// entries decodes the lines between a state file's header and its end marker.
func entries(t *testing.T, file []byte) []entry {
	t.Helper()
	var all []entry
	for line := range bytes.Lines(file) {
		var e entry
		must(t, json.Unmarshal(line, &e))
		all = append(all, e)
	}
	return all[1 : len(all)-1]
}

// includes reports whether two JSON values are equal, apart from additional keys in got.
func includes(got, want any) bool {
	if _, isAnything := want.(anything); isAnything {
		return true
	}
	if wantList, ok := want.([]any); ok {
		gotList, _ := got.([]any)
		return slices.EqualFunc(gotList, wantList, includes)
	}
	wantObject, ok := want.(map[string]any)
	if !ok {
		return reflect.DeepEqual(got, want)
	}
	gotObject, _ := got.(map[string]any)
	for key, value := range wantObject {
		if !includes(gotObject[key], value) {
			return false
		}
	}
	return true
}
