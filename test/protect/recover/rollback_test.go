package recover

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/protect"
	"kafka-retention-exporter/protect/policy"
	"kafka-retention-exporter/query/answers"
	"kafka-retention-exporter/test/endtoend"
	"kafka-retention-exporter/test/helpers/harness"
	kafkatest "kafka-retention-exporter/test/helpers/kafka"
	"kafka-retention-exporter/test/helpers/kfaketest"
	"kafka-retention-exporter/test/helpers/kinds"
	"kafka-retention-exporter/test/helpers/tier"
	"kafka-retention-exporter/test/helpers/wire"
	"kafka-retention-exporter/verdict/topicconfig"
)

// oldRetention is short, because a rollback must look safe for a tenth of it. It is also the broker's default.
const oldRetention = 4 * time.Minute

// rollbackScene has a group on 150 topics that were raised by recover. Every other topic had inherited its retention.
type rollbackScene struct {
	*scene
	// rollback is the command that recover has printed, and before has the configs from before the raise.
	rollback string
	before   map[string]string
	// exporterIsCut makes the exporter's requests fail.
	exporterIsCut atomic.Bool
}

// The steps follow each other in one scene, because a rollback reads all groups of the cluster. Each refusal removes its cause.
func TestRollback(t *testing.T) {
	tier.Full(t)
	kafkatest.Require(t)
	all := &suite{binary: endtoend.Build(t), python: harness.Python(t), saslAddress: freeAddress(t)}
	properties := withLogins(all.saslAddress)
	properties["log.retention.ms"] = millis(oldRetention)
	s := &rollbackScene{scene: newScene(t, all, kafkatest.Start(t, kafkatest.Options{Properties: properties}), "back")}
	s.raiseAll()
	s.wantRefusal(s.rollback, stepsRemain, "150 topics", "group "+s.group)
	s.start()
	s.awaitCommitsAtEnd()
	s.awaitAllRestorable()

	s.refusesAnotherCluster()
	s.refusesWeakLogins()
	s.refusesBesideHiddenGroups()
	s.refusesBesideAnotherGroup()
	s.refusesAnExtendedTopic()
	s.refusesALowerDefault()
	s.refusesAStalePoll()
	s.refusesALaterChange()
	s.restoresAll()
}

func (s *rollbackScene) raiseAll() {
	s.exporterBrokers = wire.Proxy(s.t, s.kafka.Addresses(),
		func(kmsg.Request) bool { return !s.exporterIsCut.Load() }, func(kmsg.Request, kmsg.Response) bool { return true })
	s.describeTopics(150, 1)
	for i := range s.topics {
		s.topics[i].retention = oldRetention
	}
	s.readWhileWatched().stop()
	var inheriting []string
	for i := 1; i < len(s.topics); i += 2 {
		inheriting = append(inheriting, s.topics[i].name)
	}
	_, err := s.kafka.Admin().AlterTopicConfigs(s.t.Context(), []kadm.AlterConfig{{Op: kadm.DeleteConfig, Name: "retention.ms"}}, inheriting...)
	s.kafka.Must(err)
	s.write(s.topics, segmentRecords, func(int) time.Time { return time.Now().Add(-oldRetention * 6 / 10) })
	s.await("the plan raises all topics", func() bool {
		time.Sleep(time.Second)
		return len(harness.Plan(s.t, s.exporter, s.group).Raises) == len(s.topics)
	})
	s.awaitPolls(2)
	s.before = s.configs()

	const program = "kafka-retention-exporter rollback "
	_, rest, _ := strings.Cut(s.execute(s.command()+" --ignore-disk").want(done, program).output, program)
	rest, _, _ = strings.Cut(rest, "\n")
	s.rollback = program + strings.Replace(rest, "--kafka.brokers="+s.proxy.address, `--kafka.brokers="$BOOTSTRAP"`, 1)
	s.await("the exporter knows all raises", func() bool { return len(s.raises().Topics) == len(s.topics) })
}

// configs returns every config of each of the group's topics, with its source.
func (s *rollbackScene) configs() map[string]string {
	described, err := s.kafka.Admin().DescribeTopicConfigs(s.t.Context(), names(s.topics)...)
	s.kafka.Must(err)
	all := map[string]string{}
	for _, resource := range described {
		s.kafka.Must(resource.Err)
		for _, config := range resource.Configs {
			all[resource.Name+" "+config.Key] = fmt.Sprint(config.MaybeValue(), " ", config.Source)
		}
	}
	return all
}

func (s *rollbackScene) raises() (answer answers.Rollback) {
	time.Sleep(pollInterval / 6)
	if body, ok := s.exporter.Get("/api/v1/rollback"); ok {
		harness.Must(s.t, json.Unmarshal(body, &answer))
	}
	return answer
}

func (s *rollbackScene) awaitAllRestorable() {
	s.t.Helper()
	s.await("the exporter calls every rollback safe", func() bool {
		answer, restorable := s.raises(), 0
		for _, topic := range answer.Topics {
			if topic.Restorable {
				restorable++
			}
		}
		return !answer.Stale && restorable == len(s.topics)
	})
}

// only returns the command for the topics with some indexes.
func (s *rollbackScene) only(topics ...int) string {
	command := s.rollback
	for _, i := range topics {
		command += " --topic=" + s.topics[i].name
	}
	return command
}

// wantRefusal runs a command with --execute, which must write nothing.
func (s *rollbackScene) wantRefusal(command string, exit int, texts ...string) {
	s.t.Helper()
	before := s.configs()
	s.run(command+" --execute").want(exit, texts...).wantWrites()
	s.wantConfigs(before)
}

func (s *rollbackScene) wantConfigs(want map[string]string) {
	s.t.Helper()
	got := s.configs()
	for name, value := range want {
		if got[name] != value {
			s.t.Fatalf("%s is %s, want %s", name, got[name], value)
		}
	}
}

func (s *rollbackScene) refusesAnotherCluster() {
	address := freeAddress(s.t)
	other := endtoend.RunAt(s.t, s.binary, address, kfaketest.Start(s.t, kfake.NumBrokers(1)).ListenAddrs(), nil)
	other.AwaitPolls(s.t, 1)
	s.wantRefusal(`kafka-retention-exporter rollback --all --kafka.brokers="$BOOTSTRAP" --from=`+address, failed, "another cluster")
}

// refusesWeakLogins gives a login its ACLs one by one. A group that the login may not describe has unread records all the while.
func (s *rollbackScene) refusesWeakLogins() {
	const hidden = "unseen"
	s.kafka.Must(s.kafka.Commit(s.t.Context(), hidden, s.topics[0].name, 0, readAtFirst))
	before := s.configs()
	refuses := func(user string, exit int, text string) {
		s.t.Helper()
		s.executeAs(user, s.only(0)+" --execute").want(exit, text)
		s.wantConfigs(before)
	}
	allow := func(user string, resource *kadm.ACLBuilder, operation kadm.ACLOperation) {
		s.createACLs(resource.ResourcePatternType(kadm.ACLPatternLiteral).Allow("User:" + user).AllowHosts("*").Operations(operation))
	}
	refuses("notopics", failed, "Describe on topic "+s.topics[0].name)
	refuses("all", failed, "Read on topic "+policy.DefaultStateTopic)
	allow("all", kadm.NewACLs().Topics(policy.DefaultStateTopic), kadm.OpRead)
	refuses("all", failed, "Describe on the cluster is missing")
	allow("all", kadm.NewACLs().Clusters(), kadm.OpDescribe)
	refuses("all", failed, "Describe on group "+hidden)
	allow("all", kadm.NewACLs().Groups("*"), kadm.OpDescribe)
	refuses("all", stepsRemain, "group "+hidden)
	s.deleteGroup(hidden)

	s.executeAs("all", s.only(1)+" --execute").want(failed, "DescribeConfigs on the cluster is missing")
	allow("noalter", kadm.NewACLs().Topics(policy.DefaultStateTopic), kadm.OpRead)
	allow("noalter", kadm.NewACLs().Clusters(), kadm.OpDescribe)
	allow("noalter", kadm.NewACLs().Groups("*"), kadm.OpDescribe)
	refuses("noalter", failed, "AlterConfigs on topic "+s.topics[0].name)
}

func (s *rollbackScene) deleteGroup(group string) {
	deleted, err := s.kafka.Admin().DeleteGroup(s.t.Context(), group)
	s.kafka.Must(errors.Join(err, deleted.Err))
}

const lastOffset = readAtFirst + segmentRecords

// refusesBesideHiddenGroups adds a group of each kind that the exporter's filter excludes. The streams group stays on the
// last topic, which is restored by hand in the end.
func (s *rollbackScene) refusesBesideHiddenGroups() {
	ctx := s.kafka.Context(patience)
	s.kafka.Must(s.kafka.Commit(ctx, "simple", s.topics[0].name, 0, lastOffset))
	members := []*kgo.Client{
		s.kafka.Client(kgo.ConsumerGroup("classic"), kgo.ConsumeTopics(s.topics[1].name), kgo.DisableAutoCommit()),
		s.kafka.Client(kgo.ConsumerGroup("kip848"), kgo.ConsumeTopics(s.topics[2].name), kgo.DisableAutoCommit(),
			kgo.ServerSideBalancer(), kgo.Balancers(kgo.RangeBalancer())),
	}
	for _, member := range members {
		member.PollFetches(ctx)
	}
	s.kafka.Must(s.kafka.AlterGroup(ctx, "share", "share.auto.offset.reset", "earliest"))
	share := s.kafka.Client(kgo.ShareGroup("share"), kgo.ConsumeTopics(s.topics[3].name))
	share.PollFetches(ctx)
	share.Close()
	s.wantRefusal(s.only(0, 1, 2, 3), stepsRemain, "group simple on", "group classic on", "group kip848 on", "group share on")

	for _, member := range members {
		member.Close()
	}
	for _, group := range []string{"simple", "classic", "kip848", "share"} {
		s.deleteGroup(group)
	}
	kinds.Streams(ctx, s.kafka, kinds.Stand{Group: "streams", Topic: s.topics[len(s.topics)-1].name, Position: lastOffset})
	s.wantRefusal(s.only(len(s.topics)-1), stepsRemain, "group streams on")
}

// refusesBesideAnotherGroup adds a group that the exporter watches. It is rewound after the poll, and then stays behind.
func (s *rollbackScene) refusesBesideAnotherGroup() {
	group, topic := s.id+"-audit", s.topics[0].name
	s.kafka.Must(s.kafka.Commit(s.t.Context(), group, topic, 0, lastOffset))
	s.await("the exporter judges the group", func() bool { return len(s.raises().Topics[0].Groups) == 2 })
	s.proxy.once(beforeBroker(kmsg.ListGroups), func() { s.check(s.kafka.Commit(s.t.Context(), group, topic, 0, readAtFirst)) })
	s.wantRefusal(s.only(0), stepsRemain, "An offset of group "+group+" has moved back")
	s.wantRefusal(s.only(0), stepsRemain, "group "+group)
	s.deleteGroup(group)
	s.awaitAllRestorable()
}

func (s *rollbackScene) refusesAnExtendedTopic() {
	ctx, name := s.t.Context(), s.topics[0].name
	s.kafka.Must(s.kafka.CreateTopic(ctx, kafkatest.Topic{Name: policy.DefaultStateTopic}))
	original := topicconfig.NewSetting(oldRetention.Milliseconds(), false)
	raised := topicconfig.NewSetting(s.retentions()[name].Milliseconds(), false)
	value, err := json.Marshal(protect.Record{
		Version: protect.FormatVersion, TopicID: s.raises().Topics[0].TopicID, End: model.InstantOf(time.Now().Add(time.Hour)),
		Limits: []protect.Limit{{Key: topicconfig.RetentionMs, Original: original, Previous: original, Next: raised, Written: []int64{raised.Value}}},
	})
	harness.Must(s.t, err)
	record := kgo.Record{Topic: policy.DefaultStateTopic, Key: []byte("topic/" + name), Value: value}
	s.kafka.Must(s.kafka.Client().ProduceSync(ctx, &record).FirstErr())
	s.wantRefusal(s.only(0), stepsRemain, "protect has extended it")
	s.kafka.Must(s.kafka.Client().ProduceSync(ctx, &kgo.Record{Topic: record.Topic, Key: record.Key}).FirstErr())
}

// refusesALowerDefault lowers the broker's default, which the exporter cannot see while none of its topics inherits it.
func (s *rollbackScene) refusesALowerDefault() {
	setDefault := func(change kadm.AlterConfig, want time.Duration) {
		_, err := s.kafka.Admin().AlterBrokerConfigs(s.t.Context(), []kadm.AlterConfig{change})
		s.kafka.Must(err)
		s.await("the broker has the default", func() bool {
			described, err := s.kafka.Admin().DescribeTopicConfigs(s.t.Context(), policy.DefaultStateTopic)
			s.kafka.Must(err)
			isWanted := func(c kadm.Config) bool { return c.Key == "retention.ms" && c.MaybeValue() == millis(want) }
			return slices.ContainsFunc(described[0].Configs, isWanted)
		})
	}
	setDefault(kadm.AlterConfig{Name: "log.retention.ms", Value: new(millis(time.Minute))}, time.Minute)
	s.wantRefusal(s.only(1), stepsRemain, "the brokers' default of 1m")
	setDefault(kadm.AlterConfig{Op: kadm.DeleteConfig, Name: "log.retention.ms"}, oldRetention)
}

func (s *rollbackScene) refusesAStalePoll() {
	s.exporterIsCut.Store(true)
	s.await("the poll is stale", func() bool { return s.raises().Stale })
	s.wantRefusal(s.rollback, failed, "stale")
	s.exporterIsCut.Store(false)
	s.awaitAllRestorable()
}

// refusesALaterChange changes the last topic but one after the poll that a run goes by.
func (s *rollbackScene) refusesALaterChange() {
	index := len(s.topics) - 2
	s.proxy.once(beforeBroker(kmsg.ListGroups), func() {
		s.check(s.kafka.AlterTopic(s.t.Context(), s.topics[index].name, map[string]string{"retention.ms": millis(100 * time.Hour)}))
	})
	s.run(s.only(index)+" --execute").want(stepsRemain, "is not the one that the exporter has judged").wantWrites()
	s.await("the exporter has seen the change", func() bool { return s.raises().Topics[index].ChangedLater })
}

// restoresAll restores all but the topics of the later change and of the streams group, and then those.
func (s *rollbackScene) restoresAll() {
	last := len(s.topics) - 1
	dry := s.run(s.rollback).want(stepsRemain, "going back is safe on 149 of 150 raised topics.", "Nothing was changed.")
	dry.wantWrites()
	if lines := strings.Count(dry.output, "\n"); lines > 20 {
		s.t.Errorf("the dry run has %d lines", lines)
	}
	_, command, _ := strings.Cut(dry.output, "run: ")
	began := time.Now()
	s.run(command).want(stepsRemain, "Restored 148 of 150 raised topics.", "name it with --topic", "group streams").wantWrites(raise)
	s.t.Logf("148 topics were restored in %v", time.Since(began))

	s.run(s.only(last-1)+" --execute").want(done, "Restored 1 of 1").wantWrites(raise)
	s.kafka.Must(s.kafka.AlterTopic(s.t.Context(), s.topics[last].name, nil, "retention.ms"))
	s.wantConfigs(s.before)
	s.run(command).want(done, "Nothing was changed.").wantWrites()
	s.wantConfigs(s.before)
}
