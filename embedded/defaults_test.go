package embedded_test

import (
	"reflect"
	"regexp"
	"testing"
	"testing/synctest"
	"time"

	"kafka-retention-exporter/collector"
	"kafka-retention-exporter/embedded"
	"kafka-retention-exporter/test/helpers/wait"
)

func TestStartWithoutALogger(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		config := startCluster(t, "readers")
		config.Cluster.GroupExclude = regexp.MustCompile("readers") // causes a warning
		runtime, err := embedded.Start(config, nil)
		if err != nil {
			t.Fatal(err)
		}
		defer runtime.Close()
		wait.Until(t, 30*time.Second, "a poll is published", runtime.Ready)
	})
}

func TestDefaultHasNoStateFileAndAllSeries(t *testing.T) {
	want := embedded.Config{Cluster: collector.Default(), PollInterval: 30 * time.Second, ClockTolerance: time.Second}
	if got := embedded.Default(); !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}
}
