package collector

import (
	"cmp"
	"maps"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"

	"kafka-retention-exporter/collector/internal/platform"
	"kafka-retention-exporter/model"
)

// detectVendor updates a broker's vendor. Only a conclusive response replaces an earlier result.
func (p *poll) detectVendor(b *brokerClient, response configResponse) {
	vendors := p.c.state.vendors
	if p.isEmptyByAccident(b, response) {
		return
	}
	if v, conclusive := platform.FromConfigs(response.resources, b.versions); conclusive || vendors[b.id].Name == "" {
		vendors[b.id] = v
	}
	if len(p.topics) == 0 && vendors[b.id].OwnRetention { // the broker may have just started
		p.c.state.configsRead[configKey{broker: b.id}] = false
	}
}

// isEmptyByAccident reports whether a response has no config at all, although vendors hide only the broker's own:
// it covers a topic, or the broker showed them lately.
func (p *poll) isEmptyByAccident(b *brokerClient, response configResponse) bool {
	coversTopic := false
	for i := range response.resources {
		r := &response.resources[i]
		if len(r.Configs) > 0 || r.ErrorCode != 0 {
			return false
		}
		coversTopic = coversTopic || configKeyOf(b, r).topic != ""
	}
	_, shown := p.settings[b.id].FreshSince(p.configsKeptSince())
	return coversTopic || shown
}

// vendor combines what Metadata, DescribeConfigs and ApiVersions show about a broker.
func (p *poll) vendor(id model.BrokerID) platform.Vendor {
	st := &p.c.state
	v := cmp.Or(st.clusterVendor, st.vendors[id])
	if !st.apiVersions[id].Supports(platform.LogDirs) {
		v.Lacks |= model.LogSizes
	}
	return v
}

func (p *poll) lacks(id model.BrokerID, c model.Capabilities) bool { return p.vendor(id).Lacks.Has(c) }

// unverified returns the value of Broker.Unverified.
func (p *poll) unverified(id model.BrokerID) string {
	if v := p.vendor(id); v.OwnRetention && !p.c.config.AssumeApache {
		return v.Evidence
	}
	return ""
}

// describePlatform returns the first vendor among the brokers, and what any of them lacks.
func (p *poll) describePlatform() (out model.Platform) {
	for _, id := range slices.Sorted(maps.Keys(p.brokers)) {
		v := p.vendor(id)
		out = model.Platform{Name: cmp.Or(out.Name, v.Name), Evidence: cmp.Or(out.Evidence, v.Evidence), Lacks: out.Lacks | v.Lacks}
	}
	if p.c.config.AssumeApache {
		out.Lacks &^= model.LocalStorage
	}
	return out
}

// isNotOffered reports whether a problem only shows that the platform has no log dirs. The first
// poll requests them before the configs that identify the vendor.
func (p *poll) isNotOffered(one model.Problem) bool {
	if one.Stage != model.StageLogDirs || !one.HasBroker {
		return false
	}
	rejected := one.Cause == kerr.UnsupportedVersion.Message || one.Cause == kerr.InvalidRequest.Message
	return p.lacks(one.Broker, model.LogSizes) || rejected && p.vendor(one.Broker).OwnRetention
}
