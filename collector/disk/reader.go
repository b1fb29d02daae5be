// Package disk reads the log dirs of a running broker on the same machine: the base offset, size
// and largest timestamp of every segment, as retention sees them. It opens files read-only, takes
// no locks and tolerates concurrent renames and unlinks. It avoids mmap, which would crash when the
// broker truncates an index.
//
// Reads are incremental: a directory is listed when its modification time changes, a closed segment
// is read once, and of the active segment only new batches are read.
package disk

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"kafka-retention-exporter/model"
)

// Scanner reads and caches the log dirs of one broker. It is not safe for concurrent use.
type Scanner struct {
	dirs      []string
	listings  map[string]listing
	replicas  map[string]*replica // by directory
	logStarts map[model.PartitionKey]model.Offset
	workers   []*dirReader
}

// NewScanner returns a scanner of the given log dirs. It opens nothing yet.
func NewScanner(dirs ...string) *Scanner {
	return &Scanner{dirs: dirs, listings: map[string]listing{}, replicas: map[string]*replica{}}
}

// Serves sets the log start offsets that ListOffsets returned. The checkpoint file lags them by up
// to a minute.
func (r *Scanner) Serves(starts map[model.PartitionKey]model.Offset) { r.logStarts = starts }

// Read returns the current state of all log dirs. An unreadable replica is omitted and reported in
// problems. now is the file system's time.
func (r *Scanner) Read(now time.Time) (broker model.LocalBroker, problems []model.Problem) {
	checkpointed := map[string]checkpoints{}
	var failures []error
	for _, dir := range r.dirs {
		if err := r.readDir(dir, now, &broker); err != nil {
			failures = append(failures, err)
			continue
		}
		found, errs := readCheckpoints(dir)
		checkpointed[filepath.Clean(dir)], failures = found, append(failures, errs...)
	}
	failures = append(failures, r.update(now)...)
	broker.Replicas = make(map[model.PartitionKey]*model.LocalReplica, len(r.replicas))
	for _, one := range r.replicas {
		if one.valid {
			broker.Replicas[one.key] = one.snapshot(checkpointed[one.logDir])
		}
	}
	return broker, problemsOf(failures)
}

// readDir checks the owner of a log dir, and lists its replicas if it has changed.
func (r *Scanner) readDir(dir string, now time.Time, broker *model.LocalBroker) error {
	id, err := readIdentity(dir)
	if err != nil {
		return err
	}
	if broker.ClusterID != "" && (id.broker != broker.ID || id.cluster != broker.ClusterID) {
		return fmt.Errorf("%s is a log dir of broker %d in cluster %s, but the others belong to broker %d in %s", dir, id.broker, id.cluster, broker.ID, broker.ClusterID)
	}
	broker.ID, broker.ClusterID = id.broker, id.cluster
	info, err := os.Stat(dir)
	if err != nil {
		return fmt.Errorf("stat log dir: %w", err)
	}
	if r.listings[dir].isCurrent(info.ModTime()) {
		return nil
	}
	entries, err := os.ReadDir(dir)
	if err != nil {
		return fmt.Errorf("list log dir: %w", err)
	}
	r.listings[dir] = listing{info.ModTime(), now}
	r.syncReplicas(dir, entries)
	return nil
}

// syncReplicas adds and removes replicas to match a log dir's entries.
func (r *Scanner) syncReplicas(dir string, entries []fs.DirEntry) {
	present := map[string]bool{}
	for _, e := range entries {
		path := filepath.Join(dir, e.Name())
		if key, ok := partitionOf(e.Name()); ok {
			present[path] = true
			if r.replicas[path] == nil {
				r.replicas[path] = &replica{key: key, path: path, logDir: filepath.Dir(path)}
			}
		}
	}
	dir = filepath.Clean(dir)
	maps.DeleteFunc(r.replicas, func(path string, one *replica) bool { return one.logDir == dir && !present[path] })
}

// update reads all replicas, on one worker per processor: the first read mostly spends its time
// opening files.
func (r *Scanner) update(now time.Time) (failures []error) {
	replicas := slices.Collect(maps.Values(r.replicas))
	var next atomic.Int64
	var workers sync.WaitGroup
	var mu sync.Mutex
	for _, f := range r.workerReaders() {
		workers.Go(func() {
			for i := next.Add(1) - 1; i < int64(len(replicas)); i = next.Add(1) - 1 {
				if err := replicas[i].read(f, now, r.logStarts[replicas[i].key]); err != nil {
					mu.Lock()
					failures = append(failures, err)
					mu.Unlock()
				}
			}
		})
	}
	workers.Wait()
	return failures
}

// workerReaders returns one dirReader per worker.
func (r *Scanner) workerReaders() []*dirReader {
	for len(r.workers) < runtime.GOMAXPROCS(0) {
		r.workers = append(r.workers, &dirReader{})
	}
	return r.workers
}

// problemsOf aggregates errors by cause, with the first of each as the detail.
func problemsOf(failures []error) []model.Problem {
	byCause := map[string]*model.Problem{}
	for _, err := range failures {
		if err == nil {
			continue
		}
		cause := causeOf(err)
		if byCause[cause] == nil {
			byCause[cause] = &model.Problem{Stage: model.StageLogDirs, Cause: cause, Detail: err.Error()}
		}
		byCause[cause].Count++
	}
	var out []model.Problem
	for _, cause := range slices.Sorted(maps.Keys(byCause)) {
		out = append(out, *byCause[cause])
	}
	return out
}

// causeOf classifies a file error for Problem.Cause.
func causeOf(err error) string {
	switch {
	case errors.Is(err, fs.ErrPermission):
		return "file_permission"
	case errors.Is(err, fs.ErrNotExist):
		return "file_missing"
	case errors.Is(err, errDamaged):
		return "file_damaged"
	}
	return "file"
}
