package execute

import (
	"errors"
	"fmt"
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/protect"
)

// Log has a partition's log start offset and high watermark, or the reason why they are unknown.
type Log struct {
	Start, End model.Offset
	Err        error
}

// These errors of a request to Kafka have a meaning for a command.
var (
	// ErrHasMembers says that the coordinator has refused a commit because the group has members.
	ErrHasMembers = errors.New("the group has members now, so Kafka refused the commit")
	// ErrDenied matches the errors that name a missing ACL.
	ErrDenied = errors.New("an ACL is missing")
	// ErrNotSent says that an offset was not committed because another one could not have been.
	ErrNotSent = errors.New("it was not sent, because an ACL is missing on another topic")
)

// IsTransient reports whether a request has failed in a way that may pass. A write may then still take effect.
func IsTransient(err error) bool {
	_, isRefused := errors.AsType[protect.RefusedError](err)
	isFinal := func(final error) bool { return errors.Is(err, final) }
	return err != nil && !isRefused && !slices.ContainsFunc([]error{ErrDenied, ErrHasMembers, ErrNotSent, protect.ErrNoTopic}, isFinal)
}

// MayTakeEffect returns the error of a write that Kafka has neither confirmed nor refused.
func MayTakeEffect(err error) error {
	return fmt.Errorf("%w, and it is unclear whether the change will still take effect", err)
}

// OtherCluster returns the error for an exporter that does not watch the cluster of the brokers.
func OtherCluster(ofExporter, ofBrokers string) error {
	return fmt.Errorf("the exporter watches another cluster: its ID is %q, but that of these brokers is %q", ofExporter, ofBrokers)
}
