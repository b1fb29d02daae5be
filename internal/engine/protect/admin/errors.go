package admin

import (
	"errors"
	"fmt"

	"github.com/twmb/franz-go/pkg/kerr"

	"kafka-retention-exporter/internal/connection/acl"
	"kafka-retention-exporter/internal/connection/kafkaconn"
	"kafka-retention-exporter/internal/engine/protect"
)

// DeniedError says that an ACL is missing.
type DeniedError struct {
	ACL  acl.ACL
	Name string // of the resource; empty for the cluster
}

func (e *DeniedError) Error() string {
	if e.ACL.Resource == acl.Cluster {
		return fmt.Sprintf("the ACL %s on the cluster is missing", e.ACL.Operation)
	}
	return fmt.Sprintf("the ACL %s on %s %s is missing", e.ACL.Operation, e.ACL.Resource, e.Name)
}

// StateTopicError says that the state topic is missing or unsuitable.
type StateTopicError struct {
	Problem string
	Advice  string
	// Tool with these Arguments carries out the advice. Both are empty if no command does.
	Tool, Arguments string
}

// Command returns the command for a tool's connection options, or "".
func (e *StateTopicError) Command(connection string) string {
	if e.Tool == "" {
		return ""
	}
	return e.Tool + " " + connection + " " + e.Arguments
}

func (e *StateTopicError) Error() string {
	if e.Tool == "" {
		return e.Problem + "; " + e.Advice
	}
	return e.Problem + "; " + e.Advice + ": " + e.Command(`--bootstrap-server "$BOOTSTRAP"`)
}

// requestError keeps addresses and durations out of an error's text.
type requestError struct{ cause error }

func failure(err error) error { return requestError{err} }

func (e requestError) Unwrap() error { return e.cause }

func (e requestError) Error() string {
	switch cause := kafkaconn.CauseOf(e.cause); cause {
	case kafkaconn.CauseDeadline, kafkaconn.CauseCanceled:
		return "no response in time"
	default:
		return "the request failed (" + cause + ")"
	}
}

// explain words the error of a request that needs an ACL on the named resource. It keeps nil.
func explain(err error, needs acl.ACL, name string) error {
	switch {
	case err == nil:
		return nil
	case errors.Is(err, kerr.TransactionalIDAuthorizationFailed):
		return &DeniedError{acl.WriteTransactions, name}
	case errors.Is(err, kerr.TopicAuthorizationFailed), errors.Is(err, kerr.ClusterAuthorizationFailed):
		return &DeniedError{needs, name}
	case errors.Is(err, kerr.ProducerFenced), errors.Is(err, kerr.InvalidProducerEpoch):
		return protect.ErrFenced
	}
	return failure(err)
}
