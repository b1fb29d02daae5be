package admin

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kafka-retention-exporter/connection/acl"
	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/verdict/topicconfig"
)

// Validate asks the brokers to check the config changes without applying them. It returns, by topic, the errors that
// Alter would return.
func (c *Client) Validate(ctx context.Context, changes map[string]map[topicconfig.Key]topicconfig.Setting) map[string]error {
	return c.alter(ctx, changes, kmsg.IncrementalAlterConfigsRequest{ValidateOnly: true})
}

// Topics returns the names of all visible topics, sorted.
func (c *Client) Topics(ctx context.Context) ([]string, error) {
	m, err := c.metadata(ctx, nil)
	return slices.Sorted(maps.Keys(m.topics)), err
}

// CheckStore tests whether the state topic is usable, without writing anything or fencing another instance. It returns
// the topic's replication factor, or 0 if that is unknown, and the errors that Load, Acquire and Commit would return.
func (c *Client) CheckStore(ctx context.Context) (replicas int, errs []error) {
	m, err := c.metadata(ctx, []string{}) // The empty list asks only for the brokers.
	if err != nil || len(m.brokers) == 0 {
		return 0, []error{cmp.Or(err, errIncomplete)}
	}
	// The checks go to the state topic's leader or, if Load does not find the topic, to the broker with the lowest ID.
	broker := slices.Min(slices.Collect(maps.Keys(m.brokers)))
	_, loadErr := c.Load(ctx)
	topicFound := c.state.id != [16]byte{}
	if topicFound {
		broker = c.state.partition.Leader
	}
	configErr := c.checkCompacted(ctx, broker)
	if errors.Is(configErr, kerr.UnknownTopicOrPartition) && loadErr != nil {
		// loadErr already reports the missing state topic, so do not report it twice.
		configErr = nil
	}
	errs = []error{loadErr, configErr, c.checkWrite(ctx, broker), c.checkTransactionLog(ctx, broker)}
	return len(c.state.partition.Replicas), slices.DeleteFunc(errs, func(err error) bool { return err == nil })
}

// checkWrite returns an error if a Write ACL for the state topic is missing, or if the request fails. To test that
// without writing, it adds the topic to the transaction of a producer that does not exist. A broker checks Write on the
// transactional ID, then Write on the topic, and only then rejects the producer.
func (c *Client) checkWrite(ctx context.Context, broker int32) error {
	nonexistent := &producer{id: math.MaxInt64}
	response, err := send[*kmsg.AddPartitionsToTxnResponse](ctx, c, broker, c.addPartitionRequest(nonexistent))
	if err != nil {
		return requestFailed(err)
	}
	rejection := explain(addPartitionError(response), acl.WriteState, c.stateTopic)
	if denied, ok := errors.AsType[*DeniedError](rejection); ok {
		return denied
	}
	return nil
}

// checkTransactionLog returns an error if __transaction_state does not exist and the cluster has too few brokers to
// create it. With Kafka's defaults, that happens on one or two brokers. It returns nil whenever it cannot tell.
func (c *Client) checkTransactionLog(ctx context.Context, broker int32) error {
	const (
		topic = "__transaction_state"
		key   = "transaction.state.log.replication.factor"
	)
	m, _ := c.metadata(ctx, []string{topic})
	if m.topics[topic].ErrorCode != kerr.UnknownTopicOrPartition.Code {
		return nil
	}
	request := &kmsg.DescribeConfigsRequest{Resources: []kmsg.DescribeConfigsRequestResource{
		{ResourceType: kmsg.ConfigResourceTypeBroker, ResourceName: strconv.Itoa(int(broker)), ConfigNames: []string{key}},
	}}
	response, err := send[*kmsg.DescribeConfigsResponse](ctx, c, broker, request)
	if err != nil {
		return nil
	}
	brokerConfigs, _ := configsOf(response, "", acl.ClusterConfigs)
	value := brokerConfigs[key].Value
	if value == nil {
		return nil
	}
	replicationFactor, _ := strconv.Atoi(*value)
	if replicationFactor <= len(m.brokers) {
		return nil
	}
	return &StateTopicError{
		Problem: fmt.Sprintf("transactions are not possible, because %s is %d and the cluster has %s",
			key, replicationFactor, human.Count(len(m.brokers), "broker")),
		Advice: "lower it and transaction.state.log.min.isr in server.properties, then restart the brokers",
	}
}
