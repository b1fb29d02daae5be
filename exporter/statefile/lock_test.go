package statefile_test

import (
	"encoding/json"
	"errors"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"kafka-retention-exporter/exporter"
	"kafka-retention-exporter/exporter/app"
	"kafka-retention-exporter/exporter/statefile"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/losses"
	"kafka-retention-exporter/test/helpers/fakebroker"
	"kafka-retention-exporter/test/helpers/locked"
)

const lockedMessage = "State file is locked by another exporter"

// sharedFile is a state file and a cluster on which the groups a and b have stopped at offset 10 of topics a and b.
type sharedFile struct {
	t       *testing.T
	cluster *fakebroker.Cluster
	path    string
	address *address // Exporters connect through it.
}

func withSharedFile(t *testing.T, test func(*testing.T, *sharedFile)) {
	synctest.Test(t, func(t *testing.T) {
		c := startCluster(t, "home", "a", "b")
		test(t, &sharedFile{t, c, filepath.Join(t.TempDir(), "state"), &address{cluster: c}})
	})
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// settle lets a few polls pass.
func settle() { time.Sleep(100 * time.Second) }

// lose deletes a topic's records below an offset.
func (s *sharedFile) lose(topic string, before model.Offset) {
	must(s.t, s.cluster.DeleteRecords(s.t.Context(), topic, 0, before))
	settle()
}

// wantSaved checks the records in the file, as the number of lost offsets by group.
func (s *sharedFile) wantSaved(want map[string]int64) {
	s.t.Helper()
	m, damage, err := statefile.Load(s.path)
	wrong := func(r losses.Record) bool { return r.Lost != want[r.Group] }
	if err != nil || damage.Any() || len(m.Predictor.Losses) != len(want) || slices.ContainsFunc(m.Predictor.Losses, wrong) {
		s.t.Errorf("the file has %+v, damage %+v, %v; want %v", m.Predictor.Losses, damage, err, want)
	}
}

// running is an exporter in this process.
type running struct {
	t       *testing.T
	log     locked.Buffer
	handler http.Handler
	stop    func()
}

// start runs an exporter for the groups that match a pattern.
func (s *sharedFile) start(groups, path string) *running {
	r, config := &running{t: s.t}, exporter.Default()
	config.Cluster.Brokers, config.Cluster.Dial, config.Cluster.GroupInclude = s.cluster.Addresses(), s.address.dial, regexp.MustCompile(groups)
	config.StateFile = path
	a, err := app.New(config, slog.New(slog.NewTextHandler(&r.log, nil)))
	must(s.t, err)
	r.handler, err = a.Handler("/metrics")
	must(s.t, err)
	a.Start(s.t.Context())
	r.stop = sync.OnceFunc(a.Close)
	s.t.Cleanup(r.stop)
	settle()
	return r
}

func (r *running) get(path string) string {
	page := httptest.NewRecorder()
	r.handler.ServeHTTP(page, httptest.NewRequest(http.MethodGet, path, nil))
	return page.Body.String()
}

func (r *running) wantFailing(value string) {
	r.t.Helper()
	if !strings.Contains(r.get("/metrics"), "\nkafka_retention_state_file_write_failing "+value) {
		r.t.Errorf("write_failing is not %s; log:\n%s", value, &r.log)
	}
}

func (r *running) wantLogged(message string, times int) {
	r.t.Helper()
	if got := strings.Count(r.log.String(), message); got != times {
		r.t.Errorf("%q is logged %d times, want %d:\n%s", message, got, times, &r.log)
	}
}

func (r *running) wantServed(losses int) {
	r.t.Helper()
	var body struct{ Losses []any }
	must(r.t, json.Unmarshal([]byte(r.get("/api/v1/losses")), &body))
	if len(body.Losses) != losses {
		r.t.Errorf("serves %v, want %d losses", body.Losses, losses)
	}
}

func TestSecondExporterRunsWritesNothingAndSaysWhy(t *testing.T) {
	for name, secondPath := range map[string]func(t *testing.T, path string) string{
		"the same path": func(_ *testing.T, path string) string { return path },
		"a link to the file": func(t *testing.T, path string) string {
			must(t, os.Symlink("state", path+"-link"))
			return path + "-link"
		},
		"a link to the directory": func(t *testing.T, path string) string {
			link := filepath.Join(t.TempDir(), "link")
			must(t, os.Symlink(filepath.Dir(path), link))
			return filepath.Join(link, "state")
		},
	} {
		t.Run(name, func(t *testing.T) {
			withSharedFile(t, func(t *testing.T, s *sharedFile) {
				first, second := s.start("a", s.path), s.start("b", secondPath(t, s.path))
				s.lose("a", 30)
				s.lose("b", 50)
				first.wantFailing("0")
				second.wantFailing("1")
				second.wantLogged(lockedMessage, 1)
				second.wantServed(1)
				second.stop()
				s.wantSaved(map[string]int64{"a": 20})
			})
		})
	}
}

func TestTakingOverAFileKeepsItsLossRecords(t *testing.T) {
	withSharedFile(t, func(t *testing.T, s *sharedFile) {
		first := s.start("a", s.path)
		s.lose("a", 20)
		second := s.start("b", s.path)
		s.lose("a", 30) // the second exporter has restored an earlier state of this record
		s.lose("b", 50)
		first.stop()
		settle()
		second.wantFailing("0")
		second.wantServed(2)
		s.wantSaved(map[string]int64{"a": 20, "b": 40})
		s.start("a", s.path).wantLogged(lockedMessage, 1)
	})
}

func TestTakingOverAtShutdownKeepsBothExportersRecords(t *testing.T) {
	withSharedFile(t, func(t *testing.T, s *sharedFile) {
		first, second := s.start("a", s.path), s.start("b", s.path)
		s.lose("a", 30)
		s.lose("b", 50)
		first.stop()
		second.stop()
		s.wantSaved(map[string]int64{"a": 20, "b": 40})
	})
}

func TestRollingRestartKeepsEachLossOnce(t *testing.T) {
	withSharedFile(t, func(t *testing.T, s *sharedFile) {
		old := s.start(".", s.path)
		s.lose("a", 30)
		next := s.start(".", s.path)
		next.wantServed(1)
		s.lose("b", 50)
		old.stop()
		s.lose("b", 60)
		next.wantFailing("0")
		next.wantLogged("Consumer group lost records", 1)
		s.wantSaved(map[string]int64{"a": 20, "b": 50})
	})
}

// An exporter of a release without the lock is in the same position.
func TestWithoutLocksBothWriteAndNoRecordIsErased(t *testing.T) {
	statefile.WithoutLocks(t)
	withSharedFile(t, func(t *testing.T, s *sharedFile) {
		first, second := s.start("a", s.path), s.start("b", s.path)
		s.lose("a", 30)
		s.lose("b", 50)
		s.wantSaved(map[string]int64{"a": 20, "b": 40})
		s.lose("a", 35)
		s.wantSaved(map[string]int64{"a": 25, "b": 40})
		for _, r := range []*running{first, second} {
			r.wantFailing("0")
			r.wantLogged("writing it without a lock", 1)
		}
	})
}

func TestRemovingTheLockFileLeavesOneWriter(t *testing.T) {
	withSharedFile(t, func(t *testing.T, s *sharedFile) {
		first := s.start("a", s.path)
		s.lose("a", 30)
		must(t, os.Remove(s.path+".lock"))
		second := s.start("b", s.path)
		s.lose("a", 40)
		s.lose("b", 50)
		if n := strings.Count(first.log.String()+second.log.String(), lockedMessage); n != 1 {
			t.Errorf("%d exporters are locked out, want 1", n)
		}
	})
}

func TestExporterOfAnotherClusterDoesNotHoldTheLock(t *testing.T) {
	withSharedFile(t, func(t *testing.T, s *sharedFile) {
		owner := s.start("a", s.path)
		s.lose("a", 30)
		expect := startWithStateFile(t, s.path)
		s.lose("a", 40)
		owner.stop()
		expect("0")
		s.start("a", s.path).wantFailing("0")
		s.wantSaved(map[string]int64{"a": 30})
	})
}

func TestAVolumeThatIsMountedLateKeepsItsLossRecords(t *testing.T) {
	withSharedFile(t, func(t *testing.T, s *sharedFile) {
		earlier := s.start("a", s.path)
		s.lose("a", 30)
		earlier.stop()
		mount := filepath.Join(t.TempDir(), "mount")
		r := s.start("b", filepath.Join(mount, "state"))
		r.wantFailing("1")
		must(t, os.Symlink(filepath.Dir(s.path), mount))
		s.lose("b", 50)
		r.wantFailing("0")
		s.wantSaved(map[string]int64{"a": 20, "b": 40})
	})
}

func TestAFileThatCannotBeLockedIsStillRestored(t *testing.T) {
	withSharedFile(t, func(t *testing.T, s *sharedFile) {
		earlier := s.start("a", s.path)
		s.lose("a", 30)
		earlier.stop()
		// Like a read-only directory, this prevents opening the lock file. It also stops root.
		must(t, errors.Join(os.Remove(s.path+".lock"), os.Mkdir(s.path+".lock", 0o700)))
		r := s.start("a", s.path)
		r.wantServed(1)
		r.wantFailing("1")
		r.wantLogged("State file not written", 1)
	})
}

func TestALinkToAFileThatDoesNotExistYetIsFollowed(t *testing.T) {
	withSharedFile(t, func(t *testing.T, s *sharedFile) {
		link := filepath.Join(t.TempDir(), "link")
		must(t, os.Symlink(s.path, link))
		s.start("a", link)
		s.lose("a", 30)
		s.wantSaved(map[string]int64{"a": 20})
		s.start("b", s.path).wantLogged(lockedMessage, 1)
	})
}

func TestACutFileKeepsItsLossRecordsAndCountsNothingTwice(t *testing.T) {
	withSharedFile(t, func(t *testing.T, s *sharedFile) {
		earlier := s.start(".", s.path)
		s.lose("a", 30)
		s.lose("b", 50)
		earlier.stop()
		info, err := os.Stat(s.path)
		must(t, err)
		must(t, os.Truncate(s.path, info.Size()/2))
		s.start(".", s.path).wantServed(2)
		s.lose("a", 35)
		s.wantSaved(map[string]int64{"a": 25, "b": 40})
	})
}
