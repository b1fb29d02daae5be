package model

// Stage is the part of a poll that a problem belongs to.
type Stage string

// The stages, as poll_failures_total names them.
const (
	StageMetadata  Stage = "metadata"
	StageConfigs   Stage = "configs"
	StageGroups    Stage = "groups"
	StageOffsets   Stage = "offsets"
	StageLogStarts Stage = "log_starts"
	StageEnds      Stage = "ends"
	StageLogDirs   Stage = "log_dirs"
	StageTimes     Stage = "times"
	StageReplicas  Stage = "replicas"
)

// Stages lists every stage.
func Stages() []Stage {
	return []Stage{StageMetadata, StageConfigs, StageGroups, StageOffsets, StageLogStarts, StageEnds, StageLogDirs, StageTimes, StageReplicas}
}

// Problem is a read that failed in a poll. Broker, Topic and Group are set if they apply. Count is
// the number of items affected. Decisions go by Class; Cause and Detail are only shown.
type Problem struct {
	Stage     Stage
	Class     ProblemClass
	Cause     string // a Kafka error name like TOPIC_AUTHORIZATION_FAILED, or deadline, refused, unreachable
	Detail    string // human-readable error
	Broker    BrokerID
	HasBroker bool
	Topic     string
	Group     string
	Count     int
}

// IsOfGroupListing reports whether the groups could not be listed, so that some may be missing. A problem with Group set
// comes from describing that group.
func (p Problem) IsOfGroupListing() bool { return p.Stage == StageGroups && p.Group == "" }

// IsTimeout reports whether a request got no response in time.
func (p Problem) IsTimeout() bool { return p.Class == ProblemDeadline || p.Class == ProblemThrottled }

// IsDenied reports whether a broker of the watched cluster has answered that an ACL is missing.
func (p Problem) IsDenied() bool {
	switch p.Class {
	case ProblemClusterDenied, ProblemTopicDenied, ProblemGroupDenied, ProblemOtherDenied:
		return true
	}
	return false
}

// ProblemClass is the kind of a failure. The zero value is a failure that needs no special treatment.
type ProblemClass uint8

// The classes of problems.
const (
	ProblemDeadline       ProblemClass = iota + 1 // No response came in time.
	ProblemThrottled                              // A quota delayed the response beyond the deadline.
	ProblemCoordinator                            // A coordinator is missing, is loading or has moved.
	ProblemClusterDenied                          // An ACL on the cluster is missing.
	ProblemTopicDenied                            // An ACL on a topic is missing.
	ProblemGroupDenied                            // An ACL on a group is missing.
	ProblemOtherDenied                            // An ACL on another kind of resource is missing.
	ProblemUnsupported                            // The broker does not offer the request.
	ProblemInvalidRequest                         // The broker has rejected the request as invalid.
	ProblemNothingToRead                          // The broker has answered without what was expected in the response.
	ProblemSourceDenied                           // An external offset source may not read its topic.
	ProblemNameTaken                              // An external offset source has the name of a consumer group.
)
