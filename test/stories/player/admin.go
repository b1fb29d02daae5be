package player

import (
	"context"
	"errors"
	"maps"
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/protect"
	"kafka-retention-exporter/test/helpers/sim"
	"kafka-retention-exporter/verdict/topicconfig"
)

// admin is the protect.Cluster and the protect.Store of a story. Only a denied commit fails; test/protect/simulation has
// other faults.
type admin struct {
	cluster    *sim.Cluster
	out        *transcript
	stateTopic map[string][]byte
	denied     []string // the groups for which it may not commit
}

func (a *admin) Describe(_ context.Context, topics []string) map[string]protect.Description {
	out := map[string]protect.Description{}
	for _, name := range topics {
		out[name] = protect.Description{Err: protect.ErrNoTopic}
		if t := a.cluster.Topic(name); t != nil {
			out[name], _ = a.cluster.Describe(t, false)
		}
	}
	return out
}

func (a *admin) LogDirs(_ context.Context, topics []string) (dirs []protect.LogDir, _ error) {
	for _, b := range a.cluster.Brokers {
		dir := a.cluster.LogDir(b)
		maps.DeleteFunc(dir.Sizes, func(key model.PartitionKey, _ model.Bytes) bool { return !slices.Contains(topics, key.Topic) })
		dirs = append(dirs, dir)
	}
	return dirs, nil
}

func (a *admin) Alter(_ context.Context, changes map[string]map[topicconfig.Key]topicconfig.Setting) map[string]error {
	a.out.Judge.ForgetForecasts()
	for _, name := range slices.Sorted(maps.Keys(changes)) {
		a.cluster.Write(a.cluster.Topic(name), changes[name])
		for _, key := range slices.Sorted(maps.Keys(changes[name])) {
			if s := changes[name][key]; s.Inherited() {
				a.out.Addf("protect deletes %s of %s", key, name)
			} else {
				a.out.Addf("protect sets %s of %s to %s", key, name, key.Format(s.Value))
			}
		}
	}
	return nil
}

func (a *admin) FetchOffsets(_ context.Context, group, topic string) (map[int32]protect.Commit, error) {
	return a.cluster.FetchOffsets(group, topic), nil
}

func (a *admin) CommitOffsets(_ context.Context, group, topic string, offsets map[int32]protect.Commit) error {
	if slices.Contains(a.denied, group) {
		return errors.New("an ACL is missing")
	}
	a.out.Addf("protect commits the offsets of %s on %s%s", group, topic, a.out.somePartitions(topic, slices.Sorted(maps.Keys(offsets))))
	return a.cluster.CommitOffsets(group, topic, offsets)
}

func (a *admin) DeniedCommits(context.Context, []string, []string) (groups, topics []string, _ error) {
	return a.denied, nil, nil
}

func (a *admin) Load(context.Context) (map[string][]byte, error) { return a.stateTopic, nil }

func (a *admin) Acquire(ctx context.Context) (map[string][]byte, error) { return a.Load(ctx) }

func (a *admin) Commit(_ context.Context, values map[string][]byte) error {
	next := map[string][]byte{}
	maps.Copy(next, a.stateTopic)
	maps.Copy(next, values)
	maps.DeleteFunc(next, func(_ string, value []byte) bool { return value == nil })
	a.stateTopic = next
	return nil
}
