package player

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/protect"
	"kafka-retention-exporter/protect/execute"
	"kafka-retention-exporter/protect/recovery"
	"kafka-retention-exporter/query"
	"kafka-retention-exporter/test/helpers/sim"
	"kafka-retention-exporter/test/stories/judges"
	"kafka-retention-exporter/verdict/topicconfig"
	"kafka-retention-exporter/verdict/wording"
)

// RecoverOptions reads the arguments of recover.
func RecoverOptions(args []string) (options recovery.Options, _ error) {
	for _, arg := range args {
		switch flag, value, _ := strings.Cut(arg, "="); {
		case flag == "--rewind":
			options.Rewind = true
		case flag == "--ignore-disk":
			options.IgnoreDisk = true
		case flag == "--auto-offset-reset":
			options.AutoOffsetReset = value
		case flag == "--from", flag == "--kafka.brokers":
		case options.Group == "" && !strings.HasPrefix(arg, "-"):
			options.Group = arg
		default:
			return options, fmt.Errorf("recover does not take %q", arg)
		}
	}
	return options, nil
}

// beginRecover is the command recover of a story. The story goes on while it waits for polls.
func (s *Story) beginRecover(args []string) error {
	options, err := RecoverOptions(args)
	if err == nil {
		s.Begin(func(wait func(model.Millis)) { s.Recover(options, wait) })
	}
	return err
}

// Recover does what recover --execute --from does, and prints its progress and its outcome.
func (s *Story) Recover(options recovery.Options, wait func(model.Millis)) recovery.Result {
	world := recoverWorld{s, options.Group, wait}
	say := func(line string) { s.Out.Addf("recover: %.400s", line) }
	result := recovery.Executor{Kafka: s.withFaults(world), Plans: world, Clock: world, Progress: say}.Run(context.Background(), options)
	for _, step := range result.Remaining {
		say(step.Text)
	}
	for _, err := range result.Errors {
		say(err.Error())
	}
	for _, note := range result.Notes {
		say(note)
	}
	s.Out.Addf("recover exits with %d: %s", result.Exit(), judges.Shorten.Replace(wording.StartText(&result.Answer.Plan, result.Start)))
	return result
}

// CommitsOf returns the offsets that the coordinator has for a group.
func (s *Story) CommitsOf(group string) map[model.PartitionKey]model.Offset {
	commits := map[model.PartitionKey]model.Offset{}
	for _, c := range s.ConsumersOf(group) {
		for i, p := range c.Topic.Partitions {
			if c.HasOffset(i) {
				commits[p.Key] = c.CommittedOffset(i)
			}
		}
	}
	return commits
}

// recoverWorld is the cluster, the exporter and the clock of one run of recover. No request fails.
type recoverWorld struct {
	story *Story
	group string
	wait  func(model.Millis)
}

func (w recoverWorld) Now() model.Instant { return w.story.Now }

func (w recoverWorld) Sleep(_ context.Context, d time.Duration) error {
	w.wait(model.MillisOf(d))
	return nil
}

// Latest takes the plan through the form in which the API serves it.
func (w recoverWorld) Latest(context.Context) (recovery.Answer, error) {
	running := w.story.Exporter.Engine
	if running == nil {
		return recovery.Answer{}, errExporterIsDown
	}
	served, err := query.Recovery(running.Last(), w.Now(), w.group)
	if err != nil {
		return recovery.Answer{}, err
	}
	return served.Answer(), nil
}

func (recoverWorld) ClusterID(context.Context) (string, error) { return sim.ClusterID, nil }

func (w recoverWorld) Limits(_ context.Context, topics []string) map[string]recovery.TopicLimits {
	all := map[string]recovery.TopicLimits{}
	for _, name := range topics {
		limits := topicconfig.LimitsOf(w.story.Topic(name).Partitions[0].Log.Settings())
		all[name] = recovery.TopicLimits{OnLeaders: limits, Highest: limits, Partitions: int32(len(w.story.Topic(name).Partitions))}
	}
	return all
}

func (w recoverWorld) Alter(_ context.Context, changes map[string]map[topicconfig.Key]topicconfig.Setting) map[string]error {
	w.story.Out.Judge.ForgetForecasts()
	for _, name := range slices.Sorted(maps.Keys(changes)) {
		for _, key := range slices.Sorted(maps.Keys(changes[name])) {
			w.story.Set(w.story.Topic(name), key, changes[name][key])
			w.story.Out.Addf("recover sets %s of %s to %s", key, name, key.Format(changes[name][key].Value))
		}
	}
	return nil
}

func (w recoverWorld) Members(_ context.Context, group string) (recovery.Members, error) {
	return recovery.Members{Exist: w.story.HasMembers(group)}, nil
}

// Pending returns nothing, because no consumer of a story commits in a transaction.
func (recoverWorld) Pending(context.Context, string, []model.PartitionKey) ([]model.PartitionKey, error) {
	return nil, nil
}

func (w recoverWorld) Commits(_ context.Context, group string) (map[model.PartitionKey]protect.Commit, error) {
	commits := map[model.PartitionKey]protect.Commit{}
	for key, offset := range w.story.CommitsOf(group) {
		commits[key] = protect.Commit{Offset: offset}
	}
	return commits, nil
}

func (w recoverWorld) Logs(_ context.Context, partitions []model.PartitionKey) map[model.PartitionKey]execute.Log {
	logs := map[model.PartitionKey]execute.Log{}
	for _, key := range partitions {
		log := w.story.Topic(key.Topic).Partitions[key.Partition].Log
		logs[key] = execute.Log{Start: log.Start(), End: log.End()}
	}
	return logs
}

func (w recoverWorld) Commit(_ context.Context, group string, commits map[model.PartitionKey]protect.Commit) map[model.PartitionKey]error {
	w.story.Out.Judge.ForgetForecasts()
	refusals, hasMembers := map[model.PartitionKey]error{}, w.story.HasMembers(group)
	for _, key := range slices.SortedFunc(maps.Keys(commits), model.PartitionKey.Compare) {
		if hasMembers {
			refusals[key] = execute.ErrHasMembers
		} else {
			w.story.SetOffset(w.story.Consumer(group, key.Topic), int(key.Partition), commits[key].Offset)
		}
	}
	return refusals
}
