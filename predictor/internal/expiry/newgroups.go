package expiry

import "kafka-retention-exporter/model"

// IsNewConsumer reports whether polls saw a tracked group appear, and the group has joined as a consumer and continues no
// earlier group.
func (gs *Groups) IsNewConsumer(name string) bool {
	g := gs.all[name]
	return g.isNew && g.deletedAt == 0 && g.listed.Kind != model.KindExternal && !gs.NeverJoined(name)
}

// MarkSuccessor records that a tracked group has replaced another, and so is not new.
func (gs *Groups) MarkSuccessor(name string) { gs.all[name].isNew = false }

// UsedFor returns an upper bound on the time from a group's appearance to its last member or commit. It is unknown unless
// IsNewConsumer holds. committedBefore is an upper bound on the time of the last commit, or 0.
func (gs *Groups) UsedFor(name string, committedBefore model.Instant) model.Maybe[model.Millis] {
	g := gs.all[name]
	lastUsed := max(g.createdAt, g.lastMembersAt.Or(0), g.emptiedAt, committedBefore)
	return model.MaybeOf(lastUsed.Sub(g.createdAt), gs.IsNewConsumer(name))
}
