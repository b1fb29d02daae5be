package kafka

import (
	"fmt"
	"regexp"
	"sync/atomic"
	"testing"
)

// Share lends the broker to a test. The test gets its own client, and its own prefix for Name. It
// must not stop the broker or change the broker's settings.
func (s *Single) Share(t testing.TB) *Cluster {
	t.Helper()
	ops, err := NewOps(s.cluster.Addresses())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(ops.Close)
	return &Cluster{Ops: ops, t: t, brokers: s.cluster.brokers, prefix: fmt.Sprintf("test%d-", lastPrefix.Add(1))}
}

var lastPrefix atomic.Int64

// Name returns a name for a topic, group or transactional id that no other test on the cluster uses.
func (c *Cluster) Name(name string) string { return c.prefix + name }

// Names matches all results of Name.
func (c *Cluster) Names() *regexp.Regexp { return regexp.MustCompile("^" + c.prefix) }
