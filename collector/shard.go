package collector

import (
	"context"

	"github.com/twmb/franz-go/pkg/kgo"

	"kafka-retention-exporter/collector/shardgroup"
	"kafka-retention-exporter/connection/kafkaconn"
	"kafka-retention-exporter/model"
)

// sharding knows which groups and topics belong to this exporter: all, unless Config.DivisionGroup is set.
type sharding struct {
	config   *Config
	member   *shardgroup.Member // nil without sharding
	onChange func()

	wasAssigned bool  // The member has had an assignment, which may have been empty.
	partitions  int32 // of __consumer_offsets, 0 until known
	owned       model.Shard
	changed     bool // and the topics that the shard needs are not known yet
}

// join joins Config.DivisionGroup, if set.
func (sh *sharding) join(connector *kafkaconn.Connector, monitor *kafkaconn.Monitor) (err error) {
	if sh.config.DivisionGroup == "" {
		return nil
	}
	// The member has its own connections, so that a hanging poll cannot delay a heartbeat.
	sh.member, err = shardgroup.Join(sh.config.DivisionGroup, append(connector.Options(), kgo.WithHooks(monitor.CountOnly()))...)
	return err
}

func (sh *sharding) close() {
	if sh.member != nil {
		sh.member.Close()
	}
}

// await waits for the first assignment, so that the first poll is not empty.
func (sh *sharding) await(ctx context.Context) {
	if sh.member == nil {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, sh.config.BrokerDeadline)
	defer cancel()
	sh.member.Await(ctx)
	sh.wasAssigned = sh.wasAssigned || ctx.Err() == nil
}

// update adopts the member's current assignment.
func (sh *sharding) update() {
	if sh.member == nil {
		return
	}
	before := sh.owned
	sh.owned = sh.member.Shard(sh.partitions)
	if !sh.owned.Equal(before) {
		sh.changed = true
		sh.onChange()
	}
}

func (sh *sharding) topicsDiscovered() { sh.changed = false }

// countPartitions reads the partition count of __consumer_offsets, which determines the shards.
func (sh *sharding) countPartitions(topics topicList) {
	if sh.member == nil {
		return
	}
	if n := int32(len(topics.partitions(shardgroup.Topic))); n > 0 && n != sh.partitions {
		sh.partitions = n
		sh.update()
	}
}

// watchesGroup applies the group filters and the shard.
func (sh *sharding) watchesGroup(name string) bool {
	return sh.config.watchesGroup(name) && sh.owned.Owns(name)
}

// reportProblems reports why this exporter cannot determine its shard.
func (sh *sharding) reportProblems(p *poll) {
	if sh.member == nil {
		return
	}
	group := scope{group: sh.config.DivisionGroup}
	if err := sh.member.Err(); err != nil {
		p.problems.add(model.StageGroups, err, group)
	}
	switch {
	case sh.partitions == 0:
		p.problems.addCause(model.StageGroups, causeShardsUnknown, "metadata does not list "+shardgroup.Topic+", which sharding needs: nothing is watched", group)
	case !sh.wasAssigned && sh.member.Err() == nil:
		p.problems.addCause(model.StageGroups, kafkaconn.CauseDeadline, "the group of the shards has not assigned any yet: nothing is watched", group)
	}
}
