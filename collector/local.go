package collector

import (
	"fmt"
	"time"

	"kafka-retention-exporter/collector/disk"
	"kafka-retention-exporter/model"
)

// diskReader returns nil if no log dirs are configured.
func diskReader(c Config) *disk.Reader {
	if len(c.LogDirs) == 0 {
		return nil
	}
	return disk.NewReader(c.LogDirs...)
}

// readLocal reads the log dirs of the broker on this machine. It rejects those of another cluster,
// which would yield wrong forecasts.
func (p *poll) readLocal() {
	if p.c.disk == nil {
		return
	}
	at := p.now()
	logStarts := make(map[model.PartitionKey]model.Offset, len(p.parts.All()))
	for _, part := range p.parts.All() {
		logStarts[part.Key], _ = part.LogStart.Get()
	}
	p.c.disk.Serves(logStarts)
	found, problems := p.c.disk.Read(time.Now())
	for _, one := range problems {
		p.problems.addCause(one.Stage, one.Cause, one.Detail, scope{count: one.Count})
	}
	if p.clusterID != "" && found.ClusterID != "" && found.ClusterID != p.clusterID {
		p.problems.addCause(model.StageLogDirs, "other_cluster", fmt.Sprintf("the log dirs belong to cluster %s, not %s", found.ClusterID, p.clusterID), scope{})
		return
	}
	if found.ClusterID != "" {
		p.compareLocal(found, at)
		p.local = model.ReadAt(found, at)
	}
}

// keepLocallyLed drops the partitions that the local broker does not lead. The other brokers' sidecars
// watch those.
func (p *poll) keepLocallyLed() {
	local, ok := p.local.Get()
	if !ok || p.c.config.AllLeaders {
		return
	}
	p.sidecarOf = model.Known(local.ID)
	p.parts.DeleteFunc(func(part *partition) bool { return part.Leader != local.ID })
}
