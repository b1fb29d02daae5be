package platform

import (
	"strings"

	"github.com/twmb/franz-go/pkg/kadm"
)

// IsRemoteLogDir reports whether a DescribeLogDirs entry is object storage rather than a disk. Redpanda
// lists its tiered storage that way.
func IsRemoteLogDir(dir string) bool { return strings.HasPrefix(dir, "remote://") }

// DeniesLogDirs reports whether a DescribeLogDirs result without an error code means that Describe on the cluster is
// missing. expectsReplicas says that the request covered replicas that the broker is known to have.
//
// Apache Kafka before 3.2 returns no log dirs. Redpanda returns its log dirs without replicas, and only then
// includes an empty remote one (describe_log_dirs.cc). Elsewhere an empty result may be true: a diskless topic has no log.
func (v Vendor) DeniesLogDirs(dirs kadm.DescribedLogDirs, versions Versions, expectsReplicas bool) bool {
	remote := false
	for _, dir := range dirs {
		if dir.Err != nil || len(dir.Topics) > 0 {
			return false
		}
		remote = remote || IsRemoteLogDir(dir.Dir)
	}
	return remote || expectsReplicas && (v.Name == redpanda.Name || !versions.Supports(logDirsErrorCode))
}
