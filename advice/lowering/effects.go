package lowering

import "kafka-retention-exporter/verdict/objection"

// Asker is someone who wants to lower a retention.
type Asker uint8

// These are the values of an Asker.
const (
	Rollback Asker = iota // The command rollback, and the notice of a raise.
	WhatIf                // The command whatif, and the savings of plan --outage.
	Protect               // The restore of protect, which must free the disk by itself, and protect release.
	askers
)

const (
	blocks  = objection.Blocks
	doubts  = objection.Doubts
	delays  = objection.Delays
	named   = objection.Named
	ignored = objection.Ignored
)

// effects has a column for each Asker. A kind without a row blocks them all. The manual's table is generated from it.
var effects = map[objection.Kind][askers]objection.Effect{
	objection.Visitor:           {blocks, doubts, ignored},
	objection.Abandoned:         {blocks, doubts, ignored},
	objection.Left:              {blocks, doubts, ignored},
	objection.Replaced:          {blocks, doubts, ignored},
	objection.LosesBySchedule:   {blocks, blocks, ignored},
	objection.Skipped:           {blocks, doubts, blocks},
	objection.WouldAlert:        {blocks, ignored, ignored},
	objection.Stopped:           {blocks, ignored, ignored},
	objection.Expired:           {blocks, doubts, blocks},
	objection.Remembered:        {blocks, doubts, ignored},
	objection.RequiredAbsent:    {blocks, doubts, blocks},
	objection.Uncommitted:       {blocks, doubts, ignored},
	objection.PartlyCommitted:   {blocks, doubts, blocks},
	objection.MayHaveSkipped:    {blocks, doubts, ignored},
	objection.SkipInDoubt:       {blocks, doubts, ignored},
	objection.MayBeMarkers:      {blocks, doubts, ignored},
	objection.RequiredAtMarkers: {blocks, doubts, ignored},
	objection.MayReturn:         {ignored, doubts, ignored},
	objection.LocalLimit:        {blocks, doubts, ignored},
	objection.OnlyPart:          {doubts, doubts, doubts},
	objection.Unseen:            {doubts, doubts, doubts},
	objection.Unreadable:        {doubts, doubts, doubts},
	objection.LagUnknown:        {doubts, doubts, doubts},
	objection.SizeUnknown:       {doubts, ignored, doubts},
	objection.NoForecast:        {doubts, ignored, doubts},
	objection.HabitInDoubt:      {doubts, doubts, ignored},
	objection.RepeatedOutages:   {blocks, blocks, ignored},
	objection.Unverified:        {named, doubts, named},
	objection.Absent:            {named, ignored, ignored},
	objection.Joining:           {ignored, ignored, delays},
	objection.MustReadTopic:     {ignored, blocks, ignored},
	objection.MayReadTopic:      {ignored, doubts, ignored},
	objection.Settling:          {blocks, ignored, ignored},
}

// EffectOf returns what a kind of objection means to an asker.
func EffectOf(kind objection.Kind, asker Asker) objection.Effect { return effects[kind][asker] }
