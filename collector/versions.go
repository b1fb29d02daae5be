package collector

import (
	"context"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kafka-retention-exporter/collector/internal/platform"
	"kafka-retention-exporter/internal/kafkaconn"
	"kafka-retention-exporter/model"
)

// readVersions reads the API versions of new brokers, and of reconnected ones, which may have been
// upgraded.
func (p *poll) readVersions() {
	work := map[model.BrokerID]struct{}{}
	for id := range p.brokers {
		_, known := p.c.state.apiVersions[id]
		if p.c.monitor.TakeConnected(id) || !known {
			work[id] = struct{}{}
		}
	}
	for _, a := range fanOut(p, work, requestVersions) {
		if a.err != nil {
			p.problems.add(model.StageMetadata, a.err, scope{broker: a.broker})
			continue
		}
		a.broker.versions = a.result
		p.c.state.apiVersions[a.broker.id] = a.result
		// Ignore a connection that this request opened.
		p.c.monitor.TakeConnected(a.broker.id)
		if name := a.result.Release(); name != "" {
			p.releaseNames[a.broker.id] = model.ReadAt(name, p.now())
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
