package eventlog_test

import (
	"regexp"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/helpers/exportertest"
)

func TestASidecarSaysOnceThatItReadsTheFiles(t *testing.T) {
	central := func(*model.Snapshot) {}
	reading := func(replicas int32) func(*model.Snapshot) {
		return func(s *model.Snapshot) {
			local := model.LocalBroker{ID: 1, Replicas: map[model.PartitionKey]*model.LocalReplica{}}
			for partition := range replicas {
				key := model.PartitionKey{Topic: "orders", Partition: partition}
				local.Replicas[key] = &model.LocalReplica{}
			}
			s.Local = model.ReadAt(local, s.At)
		}
	}
	said := []string{`level=INFO msg="Reading the broker's segment files" broker=1 replicas=2`}
	for name, c := range map[string]struct {
		polls []func(*model.Snapshot)
		want  []string
	}{
		"central":        {[]func(*model.Snapshot){central}, nil},
		"no files":       {[]func(*model.Snapshot){reading(0)}, nil},
		"from the start": {[]func(*model.Snapshot){reading(2), reading(3)}, said},
		"later":          {[]func(*model.Snapshot){central, reading(0), reading(2)}, said},
	} {
		synctest.Test(t, func(t *testing.T) {
			polled := 0
			r := exportertest.NewRig(t, 10*time.Second, time.Now, func(now model.Instant) *model.Snapshot {
				s := exportertest.HealthyCluster(now)
				c.polls[min(polled, len(c.polls)-1)](s)
				polled++
				return s
			})
			r.Start()
			time.Sleep(95 * time.Second)
			synctest.Wait()
			if got := regexp.MustCompile(`level=.*segment files.*`).FindAllString(r.Log.String(), -1); !slices.Equal(got, c.want) {
				t.Errorf("%s: logged %q, want %q", name, got, c.want)
			}
		})
	}
}
