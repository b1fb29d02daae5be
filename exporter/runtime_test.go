package exporter_test

import (
	"net/http"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"kafka-retention-exporter/test/helpers/exportertest"
)

// The wall clock jumps when a virtual machine resumes, for example.
func TestHealthyAfterClockJump(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var ahead atomic.Int64
		r := exportertest.NewRig(t, 30*time.Second, func() time.Time { return time.Now().Add(time.Duration(ahead.Load())) }, exportertest.HealthyCluster)
		r.Start()
		time.Sleep(31 * time.Second)
		ahead.Store(int64(time.Hour))
		if code := r.Get("/-/healthy").Code; code != http.StatusOK {
			t.Errorf("status %d", code)
		}
	})
}
