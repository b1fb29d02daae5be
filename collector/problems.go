package collector

import (
	"cmp"
	"maps"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"

	"kafka-retention-exporter/connection/kafkaconn"
	"kafka-retention-exporter/model"
)

// Values of Problem.Cause beside those of kafkaconn.CauseOf. The package comment defines them.
const (
	causeTLSFiles      = "tls_files"
	causeMissing       = "missing_answer"
	causeStartAboveEnd = "start_above_end"
	causeShardsUnknown = "undivided"
	causeSourceFailed  = "position_source"
	causeSourceStale   = "position_source_stale"
	causeNameTaken     = "position_name_taken"
)

// classOfCause has the causes whose class is not the zero value.
var classOfCause = map[string]model.ProblemClass{
	kafkaconn.CauseDeadline:  model.ProblemDeadline,
	kafkaconn.CauseThrottled: model.ProblemThrottled,
	kafkaconn.CauseEmpty:     model.ProblemNothingToRead,
	// Metadata hides the topic that shards need if an ACL is missing or no group has ever existed.
	causeShardsUnknown: model.ProblemNothingToRead,
	causeNameTaken:     model.ProblemNameTaken,

	kerr.CoordinatorLoadInProgress.Message:          model.ProblemCoordinator,
	kerr.CoordinatorNotAvailable.Message:            model.ProblemCoordinator,
	kerr.NotCoordinator.Message:                     model.ProblemCoordinator,
	kerr.TransactionCoordinatorFenced.Message:       model.ProblemCoordinator,
	kerr.ClusterAuthorizationFailed.Message:         model.ProblemClusterDenied,
	kerr.TopicAuthorizationFailed.Message:           model.ProblemTopicDenied,
	kerr.GroupAuthorizationFailed.Message:           model.ProblemGroupDenied,
	kerr.TransactionalIDAuthorizationFailed.Message: model.ProblemOtherDenied,
	kerr.DelegationTokenAuthorizationFailed.Message: model.ProblemOtherDenied,
	kerr.UnsupportedVersion.Message:                 model.ProblemUnsupported,
	kerr.InvalidRequest.Message:                     model.ProblemInvalidRequest,
}

type problemKey struct {
	stage     model.Stage
	cause     string
	broker    model.BrokerID
	hasBroker bool
}

// problems aggregates read failures into one entry per stage, cause and broker, with the first
// topic and group as an example. It is not safe for concurrent use.
type problems struct {
	found map[problemKey]*model.Problem
}

// scope is what a problem affects. The zero value is the whole cluster.
type scope struct {
	broker       *brokerClient
	topic, group string
	count        int // 0 is counted as 1
}

func (p *problems) add(stage model.Stage, err error, a scope) {
	p.addCause(stage, kafkaconn.CauseOf(err), kafkaconn.DetailOf(err), a)
}

// addCode adds a Kafka error code, unless it is 0.
func (p *problems) addCode(stage model.Stage, code int16, a scope) {
	err := kerr.ErrorForCode(code)
	if err != nil {
		p.add(stage, err, a)
	}
}

func (p *problems) addCause(stage model.Stage, cause, detail string, a scope) {
	p.addWithClass(stage, classOfCause[cause], cause, detail, a)
}

// addWithClass is addCause for a problem whose cause does not determine its class.
func (p *problems) addWithClass(stage model.Stage, class model.ProblemClass, cause, detail string, a scope) {
	key := problemKey{stage: stage, cause: cause}
	if a.broker != nil {
		key.broker, key.hasBroker = a.broker.id, true
	}
	if p.found == nil {
		p.found = map[problemKey]*model.Problem{}
	}
	entry := p.found[key]
	if entry == nil {
		entry = &model.Problem{Stage: stage, Class: class, Cause: cause, Detail: detail, Broker: key.broker, HasBroker: key.hasBroker, Topic: a.topic, Group: a.group}
		p.found[key] = entry
	}
	entry.Count += max(1, a.count)
}

// list returns the problems in a stable order.
func (p *problems) list() []model.Problem {
	var out []model.Problem
	for _, one := range p.found {
		out = append(out, *one)
	}
	slices.SortFunc(out, func(a, b model.Problem) int {
		return cmp.Or(cmp.Compare(a.Stage, b.Stage), cmp.Compare(a.Broker, b.Broker), cmp.Compare(a.Cause, b.Cause))
	})
	return out
}

// listProblems returns all problems, after adding those of leaderless partitions.
func (p *poll) listProblems() []model.Problem {
	for stage, n := range p.leaderless {
		p.problems.addCause(stage, kerr.LeaderNotAvailable.Message, "partitions have no live leader", scope{count: n})
	}
	return p.problems.list()
}

// stickyProblems holds the problems of infrequent reads. They are repeated in every poll until the next such
// read, so that they do not flap.
type stickyProblems map[stickyKey]*problems

// stickyKey identifies an infrequent read, of one broker or of the whole cluster.
type stickyKey struct {
	stage  model.Stage
	broker model.BrokerID
}

const wholeCluster model.BrokerID = -1

// reset clears and returns the problem list of an infrequent read.
func (s stickyProblems) reset(stage model.Stage, broker model.BrokerID) *problems {
	found := &problems{}
	s[stickyKey{stage, broker}] = found
	return found
}

// reportSticky repeats the sticky problems, except those of brokers and topics that no longer exist.
func (p *poll) reportSticky(topics map[string]*model.Topic) {
	for _, found := range p.sticky {
		for _, one := range found.list() {
			var b *brokerClient
			if one.HasBroker {
				b = p.brokers[one.Broker]
			}
			if one.HasBroker && b == nil || one.Stage != model.StageMetadata && one.Topic != "" && topics[one.Topic] == nil {
				continue
			}
			p.problems.addCause(one.Stage, one.Cause, one.Detail, scope{broker: b, topic: one.Topic, count: one.Count})
		}
	}
}

func (s stickyProblems) prune(next *model.Snapshot) {
	maps.DeleteFunc(s, func(key stickyKey, _ *problems) bool {
		_, exists := next.Brokers[key.broker]
		return key.broker != wholeCluster && !exists
	})
}
