package raised

// This file has what the command rollback must know of a raise to check it against Kafka.

import (
	"slices"

	"kafka-retention-exporter/advice/lowering"
	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/verdict/disks"
	"kafka-retention-exporter/verdict/objection"
	"kafka-retention-exporter/verdict/topicconfig"
	"kafka-retention-exporter/verdict/unread"
	"kafka-retention-exporter/verdict/wording"
)

// Restore is the way back from the raise of one topic, as one poll has judged it.
type Restore struct {
	Topic      string
	TopicID    model.TopicID // TopicID is zero if the brokers report none.
	Partitions int32
	// Limits has retention.ms and then retention.bytes.
	Limits [numLimits]Limit
	// Freed estimates how much less disk space all replicas take under the old limits.
	Freed model.Maybe[model.Bytes]
	// Refusal says in whole sentences why the command must not restore the topic. Without accepted losses, it is empty exactly
	// when the raise is safe.
	Refusal string
	// NeedsTopic says in whole sentences why the command restores the topic only with --topic, or is empty.
	NeedsTopic string
	// Kept is set if the notice of the raise has ended, so that the operator has chosen to keep it.
	Kept bool
	// GivesUp has a clause for each objection that the accepted losses clear, and Notes a sentence for each that is only named.
	GivesUp, Notes []string
	// Command makes the change with Kafka's tool or through Strimzi.
	Command topicconfig.Command
	// Readers has the groups that the poll has judged on the topic. It is empty if there is a Refusal.
	Readers []Reader
}

// Limit is a retention limit before and after a rollback.
type Limit struct {
	Raised  bool
	Present topicconfig.Setting
	// Old has the value under which the rollback was judged. It is Present unless the limit is raised.
	Old topicconfig.Setting
}

// Reader is a group that a poll has judged on a topic.
type Reader struct {
	Group string
	// Unchecked is set if the group's offsets in Kafka do not matter: it need not read the topic, or stores them elsewhere.
	Unchecked  bool
	HasMembers bool
	Positions  []Position
}

// Position is where a group stood on a partition.
type Position struct {
	Partition int32
	Committed model.Maybe[model.Offset]
	Proof     Proof
}

// Proof is the commit that shows that a group still reads a partition. A poll cannot, because it notices a stall only after
// some minutes. The values appear in the JSON field "proof".
type Proof string

// These are the values of a Proof.
const (
	ReachesEnd Proof = "reaches_end" // The group must read all that the log held when the command began.
	Advances   Proof = "advances"    // The group is behind and reads fast enough, so any later commit will do.
	NoProof    Proof = "none"        // The group is a job whose next run is far off, or has nothing to read here.
)

// ProofWait is how long the command waits for a proof. A job with a shorter period must give one too, because a consumer
// that rarely commits looks like such a job.
const ProofWait = 10 * minute

// Restore returns the way back from a raise, for an operator who accepts the losses of some groups. s and report must be those of
// the raise's poll.
func (r Raise) Restore(s *model.Snapshot, report *forecast.Report, budget disks.Budget, acceptLoss []string) Restore {
	remaining, givenUp := r.Objections.Accepting(acceptLoss)
	restore := r.restore
	restore.Refusal, restore.Notes = r.refusal(remaining, namesInRefusal), cautionsOf(remaining)
	for _, clause := range wording.Clauses(givenUp.Without(objection.Settling), len(acceptLoss)) {
		restore.GivesUp = append(restore.GivesUp, "unread records, because "+human.Escape(clause))
	}
	restore.Readers = nil
	for i := 0; restore.Refusal == "" && i < len(r.restore.Readers); i++ {
		reader := r.restore.Readers[i]
		reader.Unchecked = reader.Unchecked || slices.Contains(acceptLoss, reader.Group)
		restore.Readers = append(restore.Readers, reader)
	}
	var old topicconfig.Limits
	for i, k := range topicconfig.Keys() {
		old = old.With(k, restore.Limits[i].Old.Value)
	}
	restore.Freed = budget.Topic(s, report, nil, r.Topic, old).Excess()
	return restore
}

// AddExempt adds those of some further groups that the overrides exempt on the topic. The poll need not have seen them.
func (r *Restore) AddExempt(groups []string, requirements unread.Requirements) {
	for _, group := range groups {
		isKnown := slices.ContainsFunc(r.Readers, func(reader Reader) bool { return reader.Group == group })
		if r.Refusal == "" && !isKnown && requirements.IsExempt(group, r.Topic) {
			r.Readers = append(slices.Clip(r.Readers), Reader{Group: group, Unchecked: true})
		}
	}
}

// judgedReaders returns the groups of a topic. all has the forecasts of all groups under the old limits.
func judgedReaders(p *lowering.Poll, topic string, all *forecast.TopicReport) (readers []Reader) {
	for _, pairs := range all.Groups() {
		name := pairs[0].Key.Group
		group := p.Snapshot.Groups[name]
		known := p.Group(name, topic)
		reader := Reader{Group: name, Unchecked: known.Requirement.Exempt() || group.Kind == model.KindExternal, HasMembers: group.HasMembers()}
		for i := 0; i < len(pairs) && !reader.Unchecked; i++ {
			f := &pairs[i]
			reader.Positions = append(reader.Positions, Position{Partition: f.Key.Partition, Committed: f.Position.Committed(), Proof: proofFor(f, known.Records(f), all.At)})
		}
		readers = append(readers, reader)
	}
	return readers
}

// keepsPaceRatio is the share of the produce rate at which a group that is behind must lately have read. The rest allows for
// the error of both rates.
const keepsPaceRatio = 0.95

// proofFor returns the proof for a forecast under the old limits.
func proofFor(f *forecast.Pair, records unread.Records, now model.Instant) Proof {
	read, readIsKnown := f.Pace.RecentRead.Get()
	written, writtenIsKnown := f.Pace.RecentWritten.Get()
	keepsPace := readIsKnown && writtenIsKnown && read >= keepsPaceRatio*written
	losesNothing := f.AtItsRate.At == model.Known(model.Forever)
	commitsHere := unread.Reads(f) && f.Position.IsCommitted()
	hasNothingToRead := !commitsHere && f.Log.End == model.Known(records.From)
	runsRarely := lowering.IsJobOnSchedule(f, now) && f.Pace.RunPeriod.Or(0) >= ProofWait
	switch {
	case runsRarely, hasNothingToRead, records.Reason.Need() == unread.NeedNotRead:
		return NoProof
	case f.State == model.Known(forecast.Progressing) && keepsPace && losesNothing:
		return Advances
	}
	return ReachesEnd
}
