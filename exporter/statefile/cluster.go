package statefile

import (
	"crypto/sha256"
	"fmt"
	"net/url"
	"strings"
)

// besideInfix stands between the name of the configured file and the ID in the name of another cluster's file.
const besideInfix = ".cluster-"

// maxEscapedID keeps the names of a file, its lock and its temporary files within the limits of file systems.
const maxEscapedID = 64

// escapeID returns a cluster ID as part of a file name. The result has no dot, so that it cannot name the lock of another file.
func escapeID(cluster string) string {
	id := strings.ReplaceAll(url.QueryEscape(cluster), ".", "%2E")
	if len(id) <= maxEscapedID {
		return id
	}
	sum := sha256.Sum256([]byte(cluster))
	suffix := fmt.Sprintf("~%x", sum[:8])
	return id[:maxEscapedID-len(suffix)] + suffix
}

// isOf reports whether the file names the cluster. JSON has replaced the bytes of an ID that are not UTF-8, as []rune does.
func (c *contents) isOf(cluster string) bool {
	return c != nil && !c.damage.Header && c.Cluster == string([]rune(cluster))
}

// isOfAnother reports whether the file names a different cluster. A file that names none goes to any cluster.
func (c *contents) isOfAnother(cluster string) bool {
	return c != nil && c.Cluster != "" && !c.isOf(cluster)
}

// moveBeside switches the store from the configured file, in which it has found c, to the cluster's own file beside it.
// It does so if the configured file is taken, or if the cluster already has such a file, and reports whether it did.
func (s *store) moveBeside(c *contents, cluster string) bool {
	if s.path != s.configured || c.isOf(cluster) {
		return false
	}
	beside := followLinks(s.configured) + besideInfix + escapeID(cluster)
	switch {
	case c.isOfAnother(cluster):
		s.logger.Warn("State file belongs to another cluster; using a file beside it", "cluster_id", cluster, "other_cluster_id", c.Cluster, "file", beside)
	case stat(beside) != nil:
		s.logger.Info("Using the cluster's own state file", "cluster_id", cluster, "file", beside)
	default:
		return false
	}
	s.use(beside)
	return true
}

// use switches the store to a file that it has neither read nor locked.
func (s *store) use(path string) {
	s.lock.release()
	s.path, s.known, s.existing = path, nil, fileReplaceable
}
