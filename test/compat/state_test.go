package compat

import (
	"bytes"
	"encoding/json"
	"reflect"
	"slices"
	"testing"

	"kafka-retention-exporter/memory"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
)

// TestStateFileLoadsWhole restores a predictor from a released state file and saves it again. Every
// value of the file must still be there.
func TestStateFileLoadsWhole(t *testing.T) { eachRelease(t, checkStateFile) }

func checkStateFile(t *testing.T, r release) {
	fixture := r.file("state")
	loaded, damage, err := memory.Load(fixture)
	if err != nil || damage.Any() {
		t.Fatalf("damage %+v, error %v", damage, err)
	}
	p := predictor.New(predictor.Config{Poll: 1000})
	p.Recall(loaded)
	p.Observe(&model.Snapshot{ClusterID: loaded.Cluster, Started: loaded.At, At: loaded.At, Brokers: map[model.BrokerID]model.Broker{0: {ID: 0}, 1: {ID: 1}}})
	var saved bytes.Buffer
	must(t, memory.Encode(&saved, p.Memory()))

	kept := entries(t, saved.Bytes())
	for _, want := range entries(t, read(t, fixture)) {
		if !slices.ContainsFunc(kept, func(got entry) bool { return got.Kind == want.Kind && includes(got.Value, want.Value) }) {
			t.Errorf("lost or changed: %v", want)
		}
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
