package fakebroker

import (
	"context"
	"slices"
	"strconv"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kafka-retention-exporter/model"
)

// installHandlers overrides two kfake handlers: DescribeConfigs, which lacks most retention
// configs, and DescribeLogDirs, which counts live batches instead of file sizes.
func (c *Cluster) installHandlers() {
	c.fake.ControlKey(int16(kmsg.DescribeConfigs), c.describeConfigs)
	c.fake.ControlKey(int16(kmsg.DescribeLogDirs), c.describeLogDirs)
}

func (c *Cluster) describeConfigs(r kmsg.Request) (kmsg.Response, error, bool) {
	c.fake.KeepControl()
	node := strconv.Itoa(int(c.fake.CurrentNode()))
	request := r.(*kmsg.DescribeConfigsRequest)
	response := request.ResponseKind().(*kmsg.DescribeConfigsResponse)
	for _, requested := range request.Resources {
		resp := kmsg.NewDescribeConfigsResponseResource()
		resp.ResourceType, resp.ResourceName = requested.ResourceType, requested.ResourceName
		switch requested.ResourceType {
		case kmsg.ConfigResourceTypeTopic:
			c.describeTopic(&resp)
		case kmsg.ConfigResourceTypeBroker:
			c.describeBroker(&resp, node)
		default:
			return nil, nil, false // left to kfake
		}
		if requested.ConfigNames != nil {
			resp.Configs = slices.DeleteFunc(resp.Configs, func(one kmsg.DescribeConfigsResponseResourceConfig) bool {
				return !slices.Contains(requested.ConfigNames, one.Name)
			})
		}
		response.Resources = append(response.Resources, resp)
	}
	return response, nil, true
}

func (c *Cluster) describeTopic(resp *kmsg.DescribeConfigsResponseResource) {
	info := c.fake.TopicInfo(resp.ResourceName)
	if info == nil {
		resp.ErrorCode = kerr.UnknownTopicOrPartition.Code
		return
	}
	for _, v := range c.resolve(info.Configs) {
		resp.Configs = append(resp.Configs, configEntry(v))
	}
}

// describeBroker returns the configs of the receiving broker and rejects requests for another's.
func (c *Cluster) describeBroker(resp *kmsg.DescribeConfigsResponseResource, node string) {
	if resp.ResourceName != node && resp.ResourceName != "" {
		resp.ErrorCode = kerr.InvalidRequest.Code
		return
	}
	for name, text := range c.brokerConfigs {
		source := kmsg.ConfigSourceDefaultConfig
		if _, set := c.options.Configs[name]; set || name == keyCheckInterval {
			source = kmsg.ConfigSourceStaticBrokerConfig
		}
		resp.Configs = append(resp.Configs, configEntry(value{name, text, source}))
	}
}

func configEntry(v value) kmsg.DescribeConfigsResponseResourceConfig {
	one := kmsg.NewDescribeConfigsResponseResourceConfig()
	one.Name, one.Value, one.Source = v.name, new(v.text), v.source
	one.IsDefault = v.source == kmsg.ConfigSourceDefaultConfig
	return one
}

// The log directory and volume size that every broker reports.
const (
	logDir      = "/var/lib/kafka"
	volumeBytes = 1 << 40
)

// describeLogDirs reports the logs that the broker leads. It first syncs the models; kfake serves
// other connections meanwhile.
func (c *Cluster) describeLogDirs(r kmsg.Request) (kmsg.Response, error, bool) {
	c.fake.KeepControl()
	node := c.fake.CurrentNode()
	request := r.(*kmsg.DescribeLogDirsRequest)
	response := request.ResponseKind().(*kmsg.DescribeLogDirsResponse)
	dir := kmsg.NewDescribeLogDirsResponseDir()
	dir.Dir, dir.TotalBytes = logDir, volumeBytes
	var err error
	c.fake.SleepControl(func() { err = c.fillDir(&dir, node, partitionFilter(request)) })
	if err != nil {
		response.ErrorCode = kerr.UnknownServerError.Code
		return response, nil, true
	}
	response.Dirs = append(response.Dirs, dir)
	return response, nil, true
}

// partitionFilter matches the requested partitions. A nil topic list matches all.
func partitionFilter(request *kmsg.DescribeLogDirsRequest) func(model.PartitionKey) bool {
	return func(key model.PartitionKey) bool {
		return request.Topics == nil || slices.ContainsFunc(request.Topics, func(t kmsg.DescribeLogDirsRequestTopic) bool {
			return t.Topic == key.Topic && slices.Contains(t.Partitions, key.Partition)
		})
	}
}

// syncTimeout bounds locking and syncing for one DescribeLogDirs request.
const syncTimeout = 30 * time.Second

func (c *Cluster) fillDir(dir *kmsg.DescribeLogDirsResponseDir, node int32, wanted func(model.PartitionKey) bool) error {
	ctx, cancel := context.WithTimeout(context.Background(), syncTimeout)
	defer cancel()
	if err := c.lock(ctx); err != nil {
		return err
	}
	defer c.mu.unlock()
	if err := c.syncAll(ctx); err != nil {
		return err
	}
	used := model.Bytes(0)
	for key, r := range c.logs {
		if r.leader != node {
			continue
		}
		used += r.log.Size()
		if !wanted(key) {
			continue
		}
		p := kmsg.NewDescribeLogDirsResponseDirTopicPartition()
		p.Partition, p.Size = key.Partition, int64(r.log.Size())
		t := kmsg.NewDescribeLogDirsResponseDirTopic()
		t.Topic, t.Partitions = key.Topic, append(t.Partitions, p)
		dir.Topics = append(dir.Topics, t)
	}
	dir.UsableBytes = volumeBytes - int64(used)
	return nil
}
