package admin

import (
	"errors"
	"fmt"

	"github.com/twmb/franz-go/pkg/kerr"

	"kafka-retention-exporter/connection/acl"
	"kafka-retention-exporter/connection/kafkaconn"
	"kafka-retention-exporter/internal/shell"
	"kafka-retention-exporter/protect"
	"kafka-retention-exporter/protect/execute"
)

// DeniedError reports that the brokers denied a request because an ACL is missing.
type DeniedError struct {
	ACL acl.ACL
	// Name is the name of the topic, group or transactional ID. It is empty for an ACL on the cluster.
	Name string
}

func (e *DeniedError) Error() string {
	if e.ACL.Resource == acl.Cluster {
		return fmt.Sprintf("the ACL %s on the cluster is missing", e.ACL.Operation)
	}
	return fmt.Sprintf("the ACL %s on %s %s is missing", e.ACL.Operation, e.ACL.Resource, e.Name)
}

// Is makes the error match [execute.ErrDenied].
func (e *DeniedError) Is(target error) bool { return target == execute.ErrDenied }

// StateTopicError reports that protect cannot use its state topic, and says how to fix that.
type StateTopicError struct {
	Problem string
	Advice  string
	// Tool is the Kafka script that carries out the advice, and Arguments are its arguments without the connection
	// options. Both are empty if no command can fix the problem.
	Tool, Arguments string
	login           shell.Login
}

// Command returns the shell command that fixes the problem, or "" if there is none. connection holds the options with
// which the command reaches the cluster, such as --bootstrap-server.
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
	return e.Problem + "; " + e.Advice + ": " + shell.Tool(e.Tool).For(e.login) + " " + e.Arguments
}

// requestError wraps the error of a failed request. Its text names only the kind of failure, without addresses or
// durations, so that the text stays the same from poll to poll.
type requestError struct{ cause error }

// requestFailed wraps err, which must not be nil, in a requestError.
func requestFailed(err error) error { return requestError{err} }

func (e requestError) Unwrap() error { return e.cause }

func (e requestError) isAboutLogin() bool {
	cause := kafkaconn.CauseOf(e.cause)
	return cause == kafkaconn.CauseSASL || cause == kafkaconn.CauseTLS
}

func (e requestError) Error() string {
	switch cause := kafkaconn.CauseOf(e.cause); cause {
	case kafkaconn.CauseDeadline, kafkaconn.CauseCanceled:
		return "no response in time"
	default:
		return "the request failed (" + cause + ")"
	}
}

// explain converts the error of a request into an error for the operator, and returns nil for nil. A denial on a topic
// or the cluster is reported as the lack of neededACL on the resource called name. A denial on the transactional ID
// is reported as the lack of Write on that ID, and a fenced producer as protect.ErrFenced.
func explain(err error, neededACL acl.ACL, name string) error {
	switch {
	case err == nil, errors.Is(err, errIncomplete):
		return err
	case errors.Is(err, kerr.TransactionalIDAuthorizationFailed):
		return &DeniedError{acl.WriteTransactions, name}
	case errors.Is(err, kerr.TopicAuthorizationFailed), errors.Is(err, kerr.ClusterAuthorizationFailed):
		return &DeniedError{neededACL, name}
	case errors.Is(err, kerr.ProducerFenced), errors.Is(err, kerr.InvalidProducerEpoch):
		return protect.ErrFenced
	}
	return requestFailed(err)
}
