package player

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/protect"
	"kafka-retention-exporter/protect/execute"
	"kafka-retention-exporter/protect/rollback"
	"kafka-retention-exporter/query"
	"kafka-retention-exporter/query/answers"
	"kafka-retention-exporter/test/stories/judges"
	"kafka-retention-exporter/verdict/topicconfig"
)

// rollbackScope reads the arguments of rollback.
func rollbackScope(args []string) (scope rollback.Scope, _ error) {
	scope.AcceptLoss, args = cutAcceptLoss(args)
	for _, arg := range args {
		switch topic, isTopic := strings.CutPrefix(arg, "--topic="); {
		case isTopic:
			scope.Topics = append(scope.Topics, topic)
		case arg == "--all":
		case strings.HasPrefix(arg, "-"):
			return scope, fmt.Errorf("rollback does not take %q", arg)
		default:
			scope.Group = arg
		}
	}
	return scope, nil
}

// beginRollback is the command rollback of a story. The story goes on while it waits.
func (s *Story) beginRollback(args []string) error {
	scope, err := rollbackScope(args)
	if err == nil {
		s.Begin(func(wait func(model.Millis)) { s.Rollback(scope, wait) })
	}
	return err
}

// previewRollback does what rollback does without --execute.
func (s *Story) previewRollback(scope rollback.Scope) rollback.Result {
	return rollback.Preview(context.Background(), rollbackWorld{recoverWorld{story: s}}.raises, scope)
}

// printDryRollback is the command rollback-dry of a story.
func (s *Story) printDryRollback(args []string) error {
	scope, err := rollbackScope(args)
	if err != nil {
		return err
	}
	report := answers.RollbackReport{Result: s.previewRollback(scope), ShowsCommands: len(scope.AcceptLoss) > 0}
	report.ExecuteCommand = "rollback " + strings.Join(args, " ") + " --execute"
	var text strings.Builder
	err = report.Print(&text, func() {
		for _, failure := range report.ErrorsToPrint() {
			fmt.Fprintln(&text, failure)
		}
	})
	for _, line := range strings.FieldsFunc(text.String(), func(r rune) bool { return r == '\n' }) {
		s.Out.Addf("rollback-dry: %s", judges.Shorten.Replace(line))
	}
	s.Out.Addf("rollback-dry exits with %d", report.Exit())
	return err
}

// Rollback does what rollback --execute does, and prints its progress and its outcome.
func (s *Story) Rollback(scope rollback.Scope, wait func(model.Millis)) rollback.Result {
	world := rollbackWorld{recoverWorld{story: s, wait: wait}}
	say := func(line string) { s.Out.Addf("rollback: %.400s", line) }
	result := rollback.Executor{Kafka: world, Raises: world.raises, Clock: world, Progress: say}.Run(context.Background(), scope)
	for _, topic := range result.Topics {
		if topic.Status != execute.Done {
			say(strings.TrimSpace(fmt.Sprintf("%s: %s. %s", topic.Topic, topic.Status, topic.Detail())))
		}
	}
	for _, err := range result.Errors {
		say(err.Error())
	}
	s.Out.Addf("rollback exits with %d", result.Exit())
	s.Rollbacks = append(s.Rollbacks, result)
	return result
}

// rollbackWorld is the cluster, the exporter and the clock of one run of rollback. No request fails.
type rollbackWorld struct{ recoverWorld }

// raises takes the answer through the JSON that the API serves.
func (w rollbackWorld) raises(_ context.Context, scope rollback.Scope) (rollback.Raises, error) {
	running := w.story.Exporter.Engine
	if running == nil {
		return rollback.Raises{}, errExporterIsDown
	}
	served, err := query.Rollback(running.Last(), w.Now(), scope)
	if err != nil {
		return rollback.Raises{}, err
	}
	text, err := json.Marshal(served)
	if err != nil {
		return rollback.Raises{}, err
	}
	var received answers.Rollback
	err = json.Unmarshal(text, &received)
	return received.Raises(), err
}

func (w rollbackWorld) Settings(_ context.Context, topics []string) map[string]rollback.TopicSettings {
	all := map[string]rollback.TopicSettings{}
	for _, name := range topics {
		topic := w.story.Topic(name)
		described, _ := w.story.Describe(topic, false)
		all[name] = rollback.TopicSettings{ID: described.ID, Partitions: int32(len(topic.Partitions)), Replicas: slices.Collect(maps.Values(described.Replicas))}
	}
	return all
}

// Groups finds no pending offset, because the consumers of a story commit outside of transactions.
func (w rollbackWorld) Groups(context.Context, []model.PartitionKey, func(string) bool) (groups []rollback.Group, _ error) {
	subscriptions := map[string][]string{}
	for _, c := range w.story.Consumers {
		topics := subscriptions[c.Group]
		if c.Running && !c.Assigns {
			topics = append(topics, c.Topic.Name)
		}
		subscriptions[c.Group] = topics
	}
	for _, name := range slices.Sorted(maps.Keys(subscriptions)) {
		groups = append(groups, rollback.Group{Name: name, Offsets: w.story.CommitsOf(name), HasMembers: w.story.HasMembers(name), Topics: subscriptions[name]})
	}
	return groups, nil
}

func (w rollbackWorld) ProtectState(context.Context, string) (protect.State, error) {
	return protect.Decode(w.story.Exporter.admin.stateTopic), nil
}

func (w rollbackWorld) Alter(_ context.Context, changes map[string]map[topicconfig.Key]topicconfig.Setting) map[string]error {
	w.story.Out.Judge.ForgetForecasts()
	for _, name := range slices.Sorted(maps.Keys(changes)) {
		for _, key := range slices.Sorted(maps.Keys(changes[name])) {
			setting := changes[name][key]
			w.story.Set(w.story.Topic(name), key, setting)
			if setting.Inherited() {
				w.story.Out.Addf("rollback deletes %s of %s", key, name)
			} else {
				w.story.Out.Addf("rollback sets %s of %s to %s", key, name, key.Format(setting.Value))
			}
		}
	}
	return nil
}

// hide makes the exporter's filters exclude some groups from its next start on.
func (s *Story) hide(groups []string) error {
	s.Exporter.excluded = slices.Sorted(slices.Values(groups))
	return nil
}
