package collector

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strconv"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kafka-retention-exporter/collector/internal/platform"
	"kafka-retention-exporter/model"
)

// TopicConfigNames returns the configs that are requested for each topic.
func TopicConfigNames() []string { return platform.TopicConfigNames() }

// configResponse is one broker's DescribeConfigs response.
type configResponse struct {
	read      model.Instant
	resources []kmsg.DescribeConfigsResponseResource
}

// readConfigs reads the topic and broker configs that are due. A topic is described on every broker
// with a replica, because brokers fill in their own defaults (ConfigHelper.describeConfigs) and
// each replica deletes by its broker's values. Between full reads it covers only new topics,
// replicas and brokers, and what recheckConfigs marks.
func (p *poll) readConfigs() {
	st := &p.c.state
	all := due(st.configsAt, p.c.config.ConfigsEvery)
	if all {
		st.configsAt, st.pollsSinceConfigs = time.Now(), 0
	} else {
		p.recheckConfigs()
	}
	work := p.configWork(all)
	if len(work) > 0 || p.metadataReads > 0 {
		p.describeConfigs(work)
		p.describeConfigs(p.outdatedConfigs())
		p.markUnreadable()
	}
	p.reportConfigErrors()
}

func (p *poll) describeConfigs(work map[model.BrokerID]configWork) {
	for _, o := range fanOutIsolated(p, work, requestConfigs) {
		if o.err != nil {
			p.problems.add(model.StageConfigs, o.err, scope{broker: o.broker, count: len(o.work.topics)})
			p.recordConfigAttempt(o.broker, o.work, false)
			continue
		}
		p.recordConfigAttempt(o.broker, o.work, true)
		p.detectVendor(o.broker, o.result)
		for i := range o.result.resources {
			p.applyConfigs(o.broker, &o.result.resources[i], o.result.read)
		}
		p.reportMissingConfigs(o.broker, o.work, o.result)
	}
}

// reportMissingConfigs reports resources missing from a response and marks them for the next poll.
func (p *poll) reportMissingConfigs(b *brokerClient, w configWork, response configResponse) {
	returned := make(map[configKey]bool, len(response.resources))
	for i := range response.resources {
		r := &response.resources[i]
		returned[configKeyOf(b, r)] = true
	}
	for _, a := range configKeys(b, w) {
		if !returned[a] && (a.topic != "" || !p.lacks(b.id, model.BrokerConfigs)) {
			p.c.state.configsRead[a] = false
			p.problems.addCause(model.StageConfigs, causeMissing, "the response omits requested configs", scope{broker: b, topic: a.topic})
		}
	}
}

func configKeyOf(b *brokerClient, r *kmsg.DescribeConfigsResponseResource) configKey {
	if r.ResourceType == kmsg.ConfigResourceTypeBroker {
		return configKey{broker: b.id}
	}
	return configKey{b.id, r.ResourceName}
}

// reportConfigErrors repeats config errors in every poll until the next attempt, so that a missing ACL
// does not flap.
func (p *poll) reportConfigErrors() {
	errs := p.c.state.configErrors
	for _, a := range slices.SortedFunc(maps.Keys(errs), compareConfigKeys) {
		if b := p.brokers[a.broker]; b != nil {
			p.problems.add(model.StageConfigs, errs[a], scope{broker: b, topic: a.topic})
		}
	}
}

// requestConfigs sends one DescribeConfigs for topics and the broker itself.
//
// Raw request: kadm cannot select config keys, or the broker that describes a topic.
func requestConfigs(ctx context.Context, b *brokerClient, now func() model.Instant, w configWork) (configResponse, error) {
	request, names := kmsg.NewPtrDescribeConfigsRequest(), TopicConfigNames()
	request.Resources = make([]kmsg.DescribeConfigsRequestResource, 0, len(w.topics)+1)
	for _, topic := range w.topics {
		request.Resources = append(request.Resources, configResource(kmsg.ConfigResourceTypeTopic, topic, names))
	}
	if w.broker {
		own := strconv.Itoa(int(b.id))
		request.Resources = append(request.Resources, configResource(kmsg.ConfigResourceTypeBroker, own, platform.BrokerConfigNames()))
	}
	response, at, err := send[*kmsg.DescribeConfigsResponse](ctx, b, now, presized{request, len(request.Resources) * configResourceBytes})
	if err != nil {
		return configResponse{}, err
	}
	return configResponse{at, response.Resources}, nil
}

// configResourceBytes is the usual encoded size of a topic's name with TopicConfigNames.
const configResourceBytes = 650

// presized reserves the buffer for a large request. Growing it step by step allocates five times its size.
type presized struct {
	kmsg.Request
	bytes int
}

// AppendTo implements kmsg.Request.
func (r presized) AppendTo(dst []byte) []byte { return r.Request.AppendTo(slices.Grow(dst, r.bytes)) }

func configResource(kind kmsg.ConfigResourceType, name string, names []string) kmsg.DescribeConfigsRequestResource {
	r := kmsg.NewDescribeConfigsRequestResource()
	r.ResourceType, r.ResourceName, r.ConfigNames = kind, name, names
	return r
}

// recordConfigAttempt records whether the broker responded and clears its earlier errors. Without a response the
// request is repeated in the next poll.
func (p *poll) recordConfigAttempt(b *brokerClient, w configWork, responded bool) {
	for _, a := range configKeys(b, w) {
		p.c.state.configsRead[a] = responded
		delete(p.c.state.configErrors, a)
	}
}

func (p *poll) applyConfigs(b *brokerClient, r *kmsg.DescribeConfigsResponseResource, at model.Instant) {
	topic := configKeyOf(b, r).topic
	err := kerr.ErrorForCode(r.ErrorCode)
	if err == nil {
		err = p.storeSettings(b, topic, platform.NewConfigs(r.Configs), at)
	}
	if err == nil || topic == "" && p.lacks(b.id, model.BrokerConfigs) {
		return
	}
	p.c.state.configErrors[configKey{b.id, topic}] = err
	if topic != "" && r.ErrorCode != kerr.TopicAuthorizationFailed.Code { // try again at the next poll
		p.c.state.configsRead[configKey{b.id, topic}] = false
	}
	if r.ErrorCode == kerr.UnknownTopicOrPartition.Code { // gone, or too new for this broker
		p.c.state.metadataDue = true
	}
}

// keptConfigReads is for how many ConfigsEvery a topic's settings outlast errors other than a denial.
const keptConfigReads = 3

func (p *poll) configsKeptSince() model.Instant {
	return p.started.Add(-keptConfigReads * model.MillisOf(p.c.config.ConfigsEvery))
}

// mayBeTransient reports whether a topic's config error is no denial, and its settings were read recently.
func (p *poll) mayBeTransient(key configKey) bool {
	t := p.topics[key.topic]
	if t == nil || errors.Is(p.c.state.configErrors[key], kerr.TopicAuthorizationFailed) {
		return false
	}
	for _, read := range t.Settings {
		if _, recent := read.FreshSince(p.configsKeptSince()); recent {
			return true
		}
	}
	return false
}

func (p *poll) storeSettings(b *brokerClient, topic string, values platform.Configs, at model.Instant) error {
	if topic == "" {
		s, err := values.BrokerSettings()
		if err == nil {
			p.settings[b.id] = model.ReadAt(s, at)
		}
		return err
	}
	s, err := values.TopicSettings()
	if values.VendorTiered() && !p.c.config.AssumeApache {
		s.Tiered, s.Nominal = true, true
	}
	if t := p.topics[topic]; t != nil && err == nil {
		t.Settings = maps.Clone(t.Settings)
		if t.Settings == nil {
			t.Settings = map[model.BrokerID]model.Read[model.Settings]{}
		}
		t.Settings[b.id] = model.ReadAt(s, at)
	}
	return err
}

// markUnreadable sets Topic.Unreadable if a current leader returned a lasting error, and drops the
// settings of former replicas. An unresponsive broker does not count; it shows in
// Broker.LastAnswer.
func (p *poll) markUnreadable() {
	errs, replicas := p.c.state.configErrors, make(map[string][]model.BrokerID, len(p.topics))
	for name, t := range p.topics {
		t.Unreadable = slices.ContainsFunc(p.parts.Topic(name), func(part *partition) bool {
			key := configKey{part.Leader, name}
			return errs[key] != nil && p.online(part) && !p.mayBeTransient(key)
		})
		replicas[name] = p.replicasOf(name)
		t.Settings = without(t.Settings, func(id model.BrokerID) bool { return !slices.Contains(replicas[name], id) })
	}
	maps.DeleteFunc(errs, func(k configKey, _ error) bool { return k.topic != "" && !slices.Contains(replicas[k.topic], k.broker) })
}
