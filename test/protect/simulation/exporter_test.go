package simulation

import (
	"context"

	"kafka-retention-exporter/advice/lowering"
	"kafka-retention-exporter/engine"
	"kafka-retention-exporter/protect"
	"kafka-retention-exporter/test/helpers/sim"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/alertconfig"
)

// exporter is the engine of a process, and the collector that feeds it.
type exporter struct {
	*engine.Engine
	collector *sim.Collector
	settings  alertconfig.Settings
}

// newExporter returns one that watches the cluster, or with plain the cluster as it would be without protect.
func newExporter(p *process, plain bool) exporter {
	collector := &sim.Collector{Cluster: p.w.Cluster, Now: p.clock, Plain: plain}
	return exporter{collector.NewEngine(), collector, p.w.settings}
}

// poll reads the cluster and runs the engine. step may be nil.
func (e exporter) poll(missing sim.Gaps, step func(lowering.Poll) *protect.Status) *engine.Result {
	return e.Step(context.Background(), engine.Input{Snapshot: e.collector.Poll(missing), Settings: e.settings, Protect: step})
}

func (e exporter) verdictOf(g *sim.Consumer) verdict.Verdict {
	for _, v := range e.Last().Verdicts {
		if v.Group == g.Group && v.Topic == g.Topic.Name {
			return v
		}
	}
	return verdict.Verdict{}
}
