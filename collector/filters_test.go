package collector_test

import (
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kafka-retention-exporter/model"
)

func TestRequestsOmitFilteredNames(t *testing.T) {
	f := newFake(t)
	f.topic("orders", nil, 0)
	f.topic("orders-retry", nil, 0)
	f.topic("secret", nil, 0)
	f.commit("billing", "orders", 0, 0)
	f.commit("billing", "secret", 0, 0)
	f.commit("other", "orders", 0, 0)
	config := f.config()
	config.TopicInclude, config.TopicExclude = pattern("^orders"), pattern("retry$")
	config.GroupInclude = pattern("^billing$")
	c := newCollector(t, config)

	var s *model.Snapshot
	requests := f.watch(func() { s = pollOK(t, c, clock()) })

	if len(s.Topics) != 1 || s.Partitions.Len() != 1 || len(s.Groups) != 1 || s.GroupsSeen != 2 {
		t.Errorf("topics %d, partitions %d, groups %d of %d seen", len(s.Topics), s.Partitions.Len(), len(s.Groups), s.GroupsSeen)
	}
	if offsets := s.Groups["billing"].Offsets; offsets.Len() != 1 {
		t.Errorf("offsets: %v", offsets)
	}
	about := map[string]map[string]bool{}
	for _, r := range requests {
		for _, name := range namesIn(r.body) {
			if about[name] == nil {
				about[name] = map[string]bool{}
			}
			about[name][kmsg.NameForKey(int16(r.key))] = true
		}
	}
	for _, name := range []string{"orders-retry", "secret", "other"} {
		if len(about[name]) > 0 {
			t.Errorf("%s is excluded, but named in %v", name, about[name])
		}
	}
	for _, name := range []string{"ListOffsets", "DescribeConfigs"} {
		if !about["orders"][name] {
			t.Errorf("%s omits a watched name", name)
		}
	}
	if !about["billing"]["OffsetFetch"] {
		t.Error("OffsetFetch omits a watched name")
	}
}

// Group.Elsewhere is set in every poll. One such group is the sharding group of other exporters.
func TestGroupConsumingOnlyExcludedTopics(t *testing.T) {
	for name, c := range map[string]struct {
		setup func(f *fake)
		want  bool
	}{
		"commits":          {func(f *fake) { f.commit("reader", "left-out", 0, 0) }, true},
		"members":          {func(f *fake) { f.member("reader", "left-out") }, true},
		"exporters":        {func(f *fake) { f.member("reader", model.OffsetsTopic) }, true},
		"a watched topic":  {func(f *fake) { f.member("reader", "orders") }, false},
		"a commit on each": {func(f *fake) { f.commit("reader", "left-out", 0, 0); f.commit("reader", "orders", 0, 0) }, false},
		"a hidden topic":   {func(f *fake) { f.commit("reader", "left-out", 0, 0); f.member("reader", "hidden"); f.hide("hidden") }, false},
	} {
		t.Run(name, func(t *testing.T) {
			f := newFake(t)
			for _, topic := range []string{"orders", "left-out", "hidden", model.OffsetsTopic} {
				f.topic(topic, nil, 0)
			}
			c.setup(f)
			internal := f.metadata()
			for i := range internal.Topics { // kfake does not set IsInternal
				internal.Topics[i].IsInternal = *internal.Topics[i].Topic == model.OffsetsTopic
			}
			f.respond(kmsg.Metadata, func(kmsg.Request) kmsg.Response { return internal })
			config := f.steady()
			config.TopicExclude = pattern("^left-out$")
			source := newCollector(t, config)
			now := clock()
			pollUntil(t, source, now, "a stable group", func(s *model.Snapshot) bool { return !s.Groups["reader"].Rebalancing() })
			for range 3 {
				if got := poll(t, source, now).Groups["reader"].Elsewhere; got != c.want {
					t.Errorf("elsewhere is %v, want %v", got, c.want)
				}
			}
		})
	}
}

// namesIn returns the topics and groups that a request names.
func namesIn(r kmsg.Request) (names []string) {
	switch q := r.(type) {
	case *kmsg.ListOffsetsRequest:
		for _, t := range q.Topics {
			names = append(names, t.Topic)
		}
	case *kmsg.DescribeConfigsRequest:
		for _, one := range q.Resources {
			names = append(names, one.ResourceName)
		}
	case *kmsg.DescribeLogDirsRequest:
		for _, t := range q.Topics {
			names = append(names, t.Topic)
		}
	case *kmsg.OffsetFetchRequest:
		for _, g := range q.Groups {
			names = append(names, g.Group)
		}
	}
	return names
}
