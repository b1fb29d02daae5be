package collector

import (
	"context"
	"io"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"

	"kafka-retention-exporter/connection/kafkaconn"
	"kafka-retention-exporter/model"
)

func problemOf(err error) model.Problem {
	var found problems
	found.add(model.StageOffsets, err, scope{})
	return found.list()[0]
}

func TestProblemsHaveTheClassOfTheirError(t *testing.T) {
	for err, want := range map[error]model.ProblemClass{
		context.DeadlineExceeded:                   model.ProblemDeadline,
		kafkaconn.ErrThrottled:                     model.ProblemThrottled,
		kafkaconn.EmptyResponseError("no brokers"): model.ProblemNothingToRead,
		kerr.ClusterAuthorizationFailed:            model.ProblemClusterDenied,
		kerr.TopicAuthorizationFailed:              model.ProblemTopicDenied,
		kerr.GroupAuthorizationFailed:              model.ProblemGroupDenied,
		kerr.UnsupportedVersion:                    model.ProblemUnsupported,
		kerr.InvalidRequest:                        model.ProblemInvalidRequest,
		kerr.SaslAuthenticationFailed:              0,
		io.EOF:                                     0,
	} {
		if got := problemOf(err).Class; got != want {
			t.Errorf("%v has class %d, want %d", err, got, want)
		}
	}
}

func TestEveryErrorOfACoordinatorOrAnACLHasItsClass(t *testing.T) {
	for code := int16(1); code < 1000; code++ {
		p := problemOf(kerr.ErrorForCode(code))
		isOfCoordinator, isDenied := strings.Contains(p.Cause, "COORDINATOR"), strings.HasSuffix(p.Cause, "_AUTHORIZATION_FAILED")
		if (p.Class == model.ProblemCoordinator) != isOfCoordinator || p.IsDenied() != isDenied {
			t.Errorf("%s has class %d", p.Cause, p.Class)
		}
	}
}
