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

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kafka-retention-exporter/internal/connection/acl"
	"kafka-retention-exporter/internal/engine/topicconfig"
	"kafka-retention-exporter/internal/human"
)

// Validate returns the errors that Alter would, and changes nothing.
func (c *Client) Validate(ctx context.Context, changes map[string]map[topicconfig.Key]topicconfig.Setting) map[string]error {
	return c.alter(ctx, changes, (*kadm.Client).ValidateAlterTopicConfigs)
}

// Topics returns the names of all visible topics, sorted.
func (c *Client) Topics(ctx context.Context) ([]string, error) {
	m, err := c.metadata(ctx, nil)
	return slices.Sorted(maps.Keys(m.topics)), err
}

// CheckStore returns the state topic's replication factor, or 0, and the errors that Load, Acquire and Commit would
// have. It writes nothing and fences nobody.
func (c *Client) CheckStore(ctx context.Context) (replicas int, errs []error) {
	m, err := c.metadata(ctx, []string{})
	if err != nil || len(m.brokers) == 0 {
		return 0, []error{cmp.Or(err, errIncomplete)}
	}
	broker := slices.Min(slices.Collect(maps.Keys(m.brokers)))
	_, loadErr := c.Load(ctx)
	if c.state.id != [16]byte{} {
		broker = c.state.partition.Leader
	}
	configErr := c.checkCompacted(ctx, broker)
	if errors.Is(configErr, kerr.UnknownTopicOrPartition) && loadErr != nil {
		configErr = nil
	}
	errs = []error{loadErr, configErr, c.checkWrite(ctx, broker), c.checkTransactionLog(ctx, broker)}
	return len(c.state.partition.Replicas), slices.DeleteFunc(errs, func(err error) bool { return err == nil })
}

// checkWrite adds the state topic to the transaction of a producer that does not exist. A broker checks Write on the
// transactional ID, then Write on the topic, and only then rejects the producer.
func (c *Client) checkWrite(ctx context.Context, broker int32) error {
	response, err := send[*kmsg.AddPartitionsToTxnResponse](ctx, c, broker, c.addPartition(&producer{id: math.MaxInt64}))
	if err != nil {
		return failure(err)
	}
	if denied, ok := errors.AsType[*DeniedError](explain(addPartitionError(response), acl.WriteState, c.stateTopic)); ok {
		return denied
	}
	return nil
}

// checkTransactionLog returns an error only if the brokers are known to be too few to create their transaction log,
// as one or two are with Kafka's defaults.
func (c *Client) checkTransactionLog(ctx context.Context, broker int32) error {
	const topic, key = "__transaction_state", "transaction.state.log.replication.factor"
	m, _ := c.metadata(ctx, []string{topic})
	if m.topics[topic].ErrorCode != kerr.UnknownTopicOrPartition.Code {
		return nil
	}
	var own configs
	if response, err := send[*kmsg.DescribeConfigsResponse](ctx, c, broker, &kmsg.DescribeConfigsRequest{Resources: []kmsg.DescribeConfigsRequestResource{
		{ResourceType: kmsg.ConfigResourceTypeBroker, ResourceName: strconv.Itoa(int(broker)), ConfigNames: []string{key}},
	}}); err == nil {
		own, _ = configsOf(response, "", acl.ClusterConfigs)
	}
	if replicas, _ := strconv.Atoi(*cmp.Or(own[key].Value, new(""))); replicas > len(m.brokers) {
		return &StateTopicError{
			Problem: fmt.Sprintf("transactions are not possible, because %s is %d and the cluster has %s", key, replicas, human.Count(len(m.brokers), "broker")),
			Advice:  "lower it and transaction.state.log.min.isr in server.properties, then restart the brokers",
		}
	}
	return nil
}
