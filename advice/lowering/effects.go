package lowering

import "kafka-retention-exporter/verdict/objection"

// Asker is someone who wants to lower a retention.
type Asker uint8

// These are the values of an Asker.
const (
	Rollback Asker = iota // The command rollback, and the notice of a raise.
	WhatIf                // The command whatif, and the savings of plan --outage.
	Protect               // The restore of protect, and protect release.
	askers
)

const (
	blocks  = objection.Blocks
	doubts  = objection.Doubts
	delays  = objection.Delays
	named   = objection.Named
	ignored = objection.Ignored
)

// Alarm is the alert for an objection that max_duration, low disk space or --force makes protect overrule.
type Alarm uint8

// These are the values of an Alarm.
const (
	Pages          Alarm = iota
	PagesIfCovered       // It pages if the policy covers the group, and otherwise warns.
	Warns
	Silent // The objection does not block protect.
)

// row says what a kind of objection means to each Asker.
type row struct {
	rollback, whatIf, protect objection.Effect
	forced                    Alarm
}

// effects is the source of the manual's table. A kind without a row blocks every asker, and pages.
var effects = map[objection.Kind]row{
	objection.Visitor:           {blocks, doubts, blocks, Warns},
	objection.Abandoned:         {blocks, doubts, blocks, Warns},
	objection.Left:              {blocks, doubts, blocks, Warns},
	objection.Replaced:          {blocks, doubts, blocks, Warns},
	objection.LosesBySchedule:   {blocks, blocks, ignored, Silent},
	objection.Skipped:           {blocks, doubts, blocks, PagesIfCovered},
	objection.WouldAlert:        {blocks, ignored, blocks, Warns},
	objection.Stopped:           {blocks, ignored, blocks, Warns},
	objection.Expired:           {blocks, doubts, blocks, Pages},
	objection.Remembered:        {blocks, doubts, blocks, Warns},
	objection.RequiredAbsent:    {blocks, doubts, blocks, Pages},
	objection.Uncommitted:       {blocks, doubts, blocks, Warns},
	objection.PartlyCommitted:   {blocks, doubts, blocks, PagesIfCovered},
	objection.MayHaveSkipped:    {blocks, doubts, blocks, Warns},
	objection.SkipInDoubt:       {blocks, doubts, blocks, Warns},
	objection.MayBeMarkers:      {blocks, doubts, blocks, Warns},
	objection.RequiredAtMarkers: {blocks, doubts, blocks, Warns},
	objection.MayReturn:         {ignored, doubts, ignored, Silent},
	objection.LocalLimit:        {blocks, doubts, ignored, Silent},
	objection.OnlyPart:          {doubts, doubts, doubts, Pages},
	objection.Unseen:            {doubts, doubts, doubts, Pages},
	objection.Unreadable:        {doubts, doubts, doubts, Pages},
	objection.LagUnknown:        {doubts, doubts, doubts, Pages},
	objection.SizeUnknown:       {doubts, ignored, doubts, Pages},
	objection.NoForecast:        {doubts, ignored, doubts, Pages},
	objection.HabitInDoubt:      {doubts, doubts, ignored, Silent},
	objection.RepeatedOutages:   {blocks, blocks, ignored, Silent},
	objection.Unverified:        {named, doubts, named, Silent},
	objection.Absent:            {named, ignored, ignored, Silent},
	objection.Joining:           {ignored, ignored, delays, Silent},
	objection.MustReadTopic:     {ignored, blocks, ignored, Silent},
	objection.MayReadTopic:      {ignored, doubts, ignored, Silent},
	objection.Settling:          {blocks, ignored, ignored, Silent},
}

// EffectOf returns what a kind of objection means to an asker.
func EffectOf(kind objection.Kind, asker Asker) objection.Effect {
	r := effects[kind]
	return [askers]objection.Effect{Rollback: r.rollback, WhatIf: r.whatIf, Protect: r.protect}[asker]
}

// AlarmOf returns the alert for a forced restore despite a kind of objection.
func AlarmOf(kind objection.Kind) Alarm { return effects[kind].forced }

// Unseen returns the answer to an asker that lacks an input for [Judge]. detail says which.
func Unseen(asker Asker, detail string) objection.List {
	return objection.List{{Kind: objection.Unseen, Effect: EffectOf(objection.Unseen, asker), OfTopic: true, Detail: detail}}
}
