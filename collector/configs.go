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

// configReader reads the settings of brokers, and sets those of the topics.
type configReader struct {
	config   *Config
	brokers  *brokerInfo
	topology *topology
	groups   *groupReader
	local    *localReader

	readAt    time.Time           // of all configs
	polls     int                 // since readAt
	responded map[configKey]bool  // possibly with an error; the others are due
	errors    map[configKey]error // repeated until the next attempt
	settings  map[model.BrokerID]model.Read[model.BrokerSettings]
}

func newConfigReader(config *Config, brokers *brokerInfo, top *topology, groups *groupReader, local *localReader) *configReader {
	return &configReader{
		config: config, brokers: brokers, topology: top, groups: groups, local: local,
		responded: map[configKey]bool{}, errors: map[configKey]error{}, settings: map[model.BrokerID]model.Read[model.BrokerSettings]{},
	}
}

func (cr *configReader) prune(s *model.Snapshot) {
	retainKeys(cr.settings, s.Brokers)
	cr.drop(func(k configKey) bool {
		_, hasBroker := s.Brokers[k.broker]
		_, hasTopic := s.Topics[k.topic]
		return !hasBroker || k.topic != "" && !hasTopic
	})
}

func (cr *configReader) dropTopics(removed map[string]bool) {
	cr.drop(func(k configKey) bool { return removed[k.topic] })
}

func (cr *configReader) drop(gone func(configKey) bool) {
	maps.DeleteFunc(cr.responded, func(k configKey, _ bool) bool { return gone(k) })
	maps.DeleteFunc(cr.errors, func(k configKey, _ error) bool { return gone(k) })
}

// TopicConfigNames returns the configs that are requested for each topic.
func TopicConfigNames() []string { return platform.TopicConfigNames() }

// configResponse is one broker's DescribeConfigs response.
type configResponse struct {
	read      model.Instant
	resources []kmsg.DescribeConfigsResponseResource
}

// start begins to read the topic and broker configs that are due, and await stores them. A topic is described on every broker
// with a replica, because brokers fill in their own defaults (ConfigHelper.describeConfigs) and
// each replica deletes by its broker's values. Between full reads it covers only new topics,
// replicas and brokers, and what recheckConfigs marks.
func (cr *configReader) start(p *poll, schedule *model.ReadSchedule) (await func()) {
	all := due(cr.readAt, cr.config.ConfigsEvery)
	if all {
		cr.readAt, cr.polls = time.Now(), 0
	} else {
		cr.recheckConfigs(p, schedule)
	}
	work := cr.dueWork(p, all)
	awaitDue := cr.describeConfigs(p, work)
	return func() {
		awaitDue()
		if len(work) > 0 || cr.topology.refreshed() {
			awaitOutdated := cr.describeConfigs(p, cr.outdatedConfigs(p))
			awaitOutdated()
			cr.markUnreadable(p)
		}
		cr.reportConfigErrors(p)
	}
}

// brokersToAsk returns the brokers with a watched replica of a topic. A sidecar that watches none asks its own broker, because
// the forecast of its volume also needs the configs of followers.
func (cr *configReader) brokersToAsk(topic string) []model.BrokerID {
	replicas := cr.topology.replicasOf(topic)
	if id, isSidecar := cr.local.sidecarOf().Get(); isSidecar && len(replicas) == 0 {
		return []model.BrokerID{id}
	}
	return replicas
}

func (cr *configReader) describeConfigs(p *poll, work map[model.BrokerID]configWork) (await func()) {
	isolated := p.isolatedBrokers()
	awaitResponses := startFanOut(p, isolated, work, requestConfigs)
	return func() {
		cr.applyResponses(p, awaitResponses())
		p.noteIsolatedFailures(isolated)
	}
}

func (cr *configReader) applyResponses(p *poll, responses []brokerResult[configWork, configResponse]) {
	for _, o := range responses {
		if o.err != nil {
			p.problems.add(model.StageConfigs, o.err, scope{broker: o.broker, count: len(o.work.topics)})
			cr.recordConfigAttempt(o.broker, o.work, false)
			continue
		}
		cr.recordConfigAttempt(o.broker, o.work, true)
		cr.detectVendor(p, o.broker, o.result)
		for i := range o.result.resources {
			cr.applyConfigs(o.broker, &o.result.resources[i], o.result.read)
		}
		cr.reportMissingConfigs(p, o.broker, o.work, o.result)
	}
}

// reportMissingConfigs reports resources missing from a response and marks them for the next poll.
func (cr *configReader) reportMissingConfigs(p *poll, b *brokerClient, w configWork, response configResponse) {
	returned := make(map[configKey]bool, len(response.resources))
	for i := range response.resources {
		returned[configKeyOf(b, &response.resources[i])] = true
	}
	for _, a := range configKeys(b, w) {
		if !returned[a] && (a.topic != "" || !cr.brokers.lacks(b.id, model.BrokerConfigs)) {
			cr.responded[a] = false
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
func (cr *configReader) reportConfigErrors(p *poll) {
	for _, a := range slices.SortedFunc(maps.Keys(cr.errors), compareConfigKeys) {
		if b := p.brokers[a.broker]; b != nil {
			p.problems.add(model.StageConfigs, cr.errors[a], scope{broker: b, topic: a.topic})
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
		request.Resources = append(request.Resources, kmsg.DescribeConfigsRequestResource{ResourceType: kmsg.ConfigResourceTypeTopic, ResourceName: topic, ConfigNames: names})
	}
	if w.broker {
		own := strconv.Itoa(int(b.id))
		request.Resources = append(request.Resources, kmsg.DescribeConfigsRequestResource{ResourceType: kmsg.ConfigResourceTypeBroker, ResourceName: own, ConfigNames: platform.BrokerConfigNames()})
	}
	response, at, err := send[*kmsg.DescribeConfigsResponse](ctx, b, now, presized{request, len(request.Resources) * configResourceBytes})
	if err != nil {
		return configResponse{}, err
	}
	return configResponse{at, response.Resources}, nil
}

// configResourceBytes is the usual encoded size of a topic's name with TopicConfigNames.
const configResourceBytes = 680

// presized reserves the buffer for a large request. Growing it step by step allocates five times its size.
type presized struct {
	kmsg.Request
	bytes int
}

// AppendTo implements kmsg.Request.
func (r presized) AppendTo(dst []byte) []byte { return r.Request.AppendTo(slices.Grow(dst, r.bytes)) }

// recordConfigAttempt records whether the broker responded and clears its earlier errors. Without a response the
// request is repeated in the next poll.
func (cr *configReader) recordConfigAttempt(b *brokerClient, w configWork, responded bool) {
	for _, a := range configKeys(b, w) {
		cr.responded[a] = responded
		delete(cr.errors, a)
	}
}

func (cr *configReader) applyConfigs(b *brokerClient, r *kmsg.DescribeConfigsResponseResource, at model.Instant) {
	topic := configKeyOf(b, r).topic
	err := kerr.ErrorForCode(r.ErrorCode)
	if err == nil {
		err = cr.storeSettings(b, topic, platform.NewConfigs(r.Configs), at)
	}
	if err == nil || topic == "" && cr.brokers.lacks(b.id, model.BrokerConfigs) {
		return
	}
	cr.errors[configKey{b.id, topic}] = err
	if topic != "" && r.ErrorCode != kerr.TopicAuthorizationFailed.Code { // try again at the next poll
		cr.responded[configKey{b.id, topic}] = false
	}
	if r.ErrorCode == kerr.UnknownTopicOrPartition.Code { // gone, or too new for this broker
		cr.topology.invalidate()
	}
}

// keptConfigReads is for how many ConfigsEvery a topic's settings outlast errors other than a denial.
const keptConfigReads = 3

func (cr *configReader) configsKeptSince(p *poll) model.Instant {
	return p.started.Add(-keptConfigReads * model.MillisOf(cr.config.ConfigsEvery))
}

// mayBeTransient reports whether a topic's config error is no denial, and its settings were read recently.
func (cr *configReader) mayBeTransient(p *poll, key configKey) bool {
	t := cr.topology.topics[key.topic]
	if t == nil || errors.Is(cr.errors[key], kerr.TopicAuthorizationFailed) {
		return false
	}
	for _, read := range t.Settings {
		if _, recent := read.FreshSince(cr.configsKeptSince(p)); recent {
			return true
		}
	}
	return false
}

func (cr *configReader) storeSettings(b *brokerClient, topic string, values platform.Configs, at model.Instant) error {
	if topic == "" {
		s, err := values.BrokerSettings()
		if err == nil {
			cr.settings[b.id] = model.ReadAt(s, at)
		}
		return err
	}
	s, err := values.TopicSettings()
	if values.VendorTiered() && !cr.config.AssumeApache {
		s.Tiered, s.Nominal = true, true
	}
	if t := cr.topology.topics[topic]; t != nil && err == nil {
		t.Settings = with(t.Settings, b.id, model.ReadAt(s, at))
	}
	return err
}

// markUnreadable sets Topic.Unreadable if a current leader returned a lasting error, and drops the
// settings of former replicas. An unresponsive broker does not count; it shows in
// Broker.LastAnswer.
func (cr *configReader) markUnreadable(p *poll) {
	errs, replicas := cr.errors, make(map[string][]model.BrokerID, len(cr.topology.topics))
	for name, t := range cr.topology.topics {
		t.Unreadable = slices.ContainsFunc(cr.topology.parts.Topic(name), func(part *partition) bool {
			key := configKey{part.Leader, name}
			return errs[key] != nil && p.online(part) && !cr.mayBeTransient(p, key)
		})
		replicas[name] = cr.brokersToAsk(name)
		t.Settings = without(t.Settings, func(id model.BrokerID) bool { return !slices.Contains(replicas[name], id) })
	}
	maps.DeleteFunc(errs, func(k configKey, _ error) bool { return k.topic != "" && !slices.Contains(replicas[k.topic], k.broker) })
}

// detectVendor has brokerInfo identify the vendor from a response that is not empty by accident.
func (cr *configReader) detectVendor(p *poll, b *brokerClient, response configResponse) {
	if cr.isEmptyByAccident(p, b, response) {
		return
	}
	vendor := cr.brokers.noteConfigs(b, response.resources)
	if len(cr.topology.topics) == 0 && vendor.OwnRetention { // the broker may have just started
		cr.responded[configKey{broker: b.id}] = false
	}
}

// isEmptyByAccident reports whether a response has no config at all, although vendors hide only the broker's own:
// it covers a topic, or the broker showed them lately.
func (cr *configReader) isEmptyByAccident(p *poll, b *brokerClient, response configResponse) bool {
	coversTopic := false
	for i := range response.resources {
		r := &response.resources[i]
		if len(r.Configs) > 0 || r.ErrorCode != 0 {
			return false
		}
		coversTopic = coversTopic || configKeyOf(b, r).topic != ""
	}
	_, shown := cr.settings[b.id].FreshSince(cr.configsKeptSince(p))
	return coversTopic || shown
}
