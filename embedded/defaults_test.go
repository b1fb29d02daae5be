package embedded_test

import (
	"regexp"
	"testing"
	"testing/synctest"
	"time"

	"kafka-retention-exporter/embedded"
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
		for end := time.Now().Add(30 * time.Second); !runtime.Ready(); time.Sleep(10 * time.Millisecond) {
			if time.Now().After(end) {
				t.Fatal("no poll was published")
			}
		}
	})
}
