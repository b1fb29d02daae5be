package collector

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kafka-retention-exporter/collector/internal/platform"
	"kafka-retention-exporter/connection/kafkaconn"
	"kafka-retention-exporter/model"
)

// brokerInfo knows what each broker supports, and who made it.
type brokerInfo struct {
	config  *Config
	client  *kgo.Client
	monitor *kafkaconn.Monitor

	versions      map[model.BrokerID]platform.Versions
	releases      map[model.BrokerID]model.Read[string]
	clusterVendor platform.Vendor                    // by Metadata
	vendors       map[model.BrokerID]platform.Vendor // by DescribeConfigs
}

func newBrokerInfo(config *Config, client *kgo.Client, monitor *kafkaconn.Monitor) *brokerInfo {
	return &brokerInfo{
		config: config, client: client, monitor: monitor,
		versions: map[model.BrokerID]platform.Versions{},
		releases: map[model.BrokerID]model.Read[string]{},
		vendors:  map[model.BrokerID]platform.Vendor{},
	}
}

func (bi *brokerInfo) prune(s *model.Snapshot) {
	retainKeys(bi.versions, s.Brokers)
	retainKeys(bi.releases, s.Brokers)
	retainKeys(bi.vendors, s.Brokers)
}

// clients returns a client per live broker: the one in use, or a new one with a full time budget.
func (bi *brokerInfo) clients(live []brokerAddress, inUse map[model.BrokerID]*brokerClient, w waits) map[model.BrokerID]*brokerClient {
	clients := make(map[model.BrokerID]*brokerClient, len(live))
	for _, b := range live {
		clients[b.id] = inUse[b.id]
		if clients[b.id] == nil {
			clients[b.id] = &brokerClient{
				id: b.id, client: bi.client.Broker(int(b.id)), monitor: bi.monitor, versions: bi.versions[b.id], waits: w, budget: bi.config.BrokerDeadline,
			}
		}
	}
	return clients
}

// slowestRequest returns the value of Broker.SlowestRequest.
func (bi *brokerInfo) slowestRequest(b *brokerClient) string {
	answers := bi.monitor.AnswersOf(b.id)
	hasSpentBudget := b.budget < 0 && b.failed == nil
	if !hasSpentBudget && answers.Took <= bi.config.BrokerDeadline {
		return ""
	}
	return answers.Slowest.Name() + " took " + answers.Took.Round(100*time.Millisecond).String()
}

// readVersions reads the API versions of new brokers, and of reconnected ones, which may have been
// upgraded.
func (bi *brokerInfo) readVersions(p *poll) {
	work := map[model.BrokerID]struct{}{}
	for id := range p.brokers {
		_, known := bi.versions[id]
		if bi.monitor.TakeConnected(id) || !known {
			work[id] = struct{}{}
		}
	}
	for _, a := range fanOut(p, work, requestVersions) {
		if a.err != nil {
			p.problems.add(model.StageMetadata, a.err, scope{broker: a.broker})
			continue
		}
		a.broker.versions = a.result
		bi.versions[a.broker.id] = a.result
		// Ignore a connection that this request opened.
		bi.monitor.TakeConnected(a.broker.id)
		if name := a.result.Release(); name != "" {
			bi.releases[a.broker.id] = model.ReadAt(name, p.now())
		}
	}
}

// requestVersions sends ApiVersions.
//
// Raw request: kadm queries all brokers under one deadline, and with its own client software name.
func requestVersions(ctx context.Context, b *brokerClient, now func() model.Instant, _ struct{}) (platform.Versions, error) {
	request := kmsg.NewPtrApiVersionsRequest()
	request.ClientSoftwareName, request.ClientSoftwareVersion = kafkaconn.SoftwareName, kafkaconn.SoftwareVersion
	response, _, err := send[*kmsg.ApiVersionsResponse](ctx, b, now, request)
	if err != nil {
		return platform.Versions{}, err
	}
	if err := kerr.ErrorForCode(response.ErrorCode); err != nil {
		return platform.Versions{}, err
	}
	return platform.NewVersions(response), nil
}

// noteCluster identifies the vendor by the cluster ID and a broker's host name.
func (bi *brokerInfo) noteCluster(id, host string) {
	bi.clusterVendor = platform.FromMetadata(id, host)
}

// noteConfigs updates and returns the vendor that a broker's configs show. Only a conclusive response replaces
// an earlier result.
func (bi *brokerInfo) noteConfigs(b *brokerClient, resources []kmsg.DescribeConfigsResponseResource) platform.Vendor {
	if v, conclusive := platform.FromConfigs(resources, b.versions); conclusive || bi.vendors[b.id].Name == "" {
		bi.vendors[b.id] = v
	}
	return bi.vendors[b.id]
}

// vendor combines what Metadata, DescribeConfigs and ApiVersions show about a broker.
func (bi *brokerInfo) vendor(id model.BrokerID) platform.Vendor {
	v := cmp.Or(bi.clusterVendor, bi.vendors[id])
	if !bi.versions[id].Supports(platform.LogDirs) {
		v.Lacks |= model.LogSizes
	}
	return v
}

func (bi *brokerInfo) lacks(id model.BrokerID, c model.Capabilities) bool {
	return bi.vendor(id).Lacks.Has(c)
}

// unverified returns the value of Broker.Unverified.
func (bi *brokerInfo) unverified(id model.BrokerID) string {
	if v := bi.vendor(id); v.OwnRetention && !bi.config.AssumeApache {
		return v.Evidence
	}
	return ""
}

// platform returns the first vendor among the brokers, and what any of them lacks.
func (bi *brokerInfo) platform(p *poll) (out model.Platform) {
	for _, id := range slices.Sorted(maps.Keys(p.brokers)) {
		v := bi.vendor(id)
		out = model.Platform{Name: cmp.Or(out.Name, v.Name), Evidence: cmp.Or(out.Evidence, v.Evidence), Lacks: out.Lacks | v.Lacks}
	}
	if bi.config.AssumeApache {
		out.Lacks &^= model.LocalStorage
	}
	return out
}

// isNotOffered reports whether a problem only shows that the platform has no log dirs. The first
// poll requests them before the configs that identify the vendor.
func (bi *brokerInfo) isNotOffered(one model.Problem) bool {
	if one.Stage != model.StageLogDirs || !one.HasBroker {
		return false
	}
	rejected := one.Class == model.ProblemUnsupported || one.Class == model.ProblemInvalidRequest
	return bi.lacks(one.Broker, model.LogSizes) || rejected && bi.vendor(one.Broker).OwnRetention
}
