package brokers

import (
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kafka-retention-exporter/test/helpers/wait"
)

// change is a config change of one topic that a proxy passed on.
type change struct {
	kmsg.IncrementalAlterConfigsRequestResource
	request   kmsg.Request
	by        *instance
	sentAt    time.Time
	announced bool // its sender's last commit was an intent
	responded bool
	refusal   error
}

func (c change) at() second { return c.by.s.secondOf(c.sentAt) }

// value is 0 for a deletion.
func (c change) value() int64 {
	if len(c.Configs) == 0 || c.Configs[0].Value == nil {
		return 0
	}
	value, _ := strconv.ParseInt(*c.Configs[0].Value, 10, 64)
	return value
}

func (c change) String() string {
	text := fmt.Sprintf("%.1f s: %s changes %s:", c.at(), c.by.name, c.ResourceName)
	for _, config := range c.Configs {
		text += fmt.Sprint(" ", config.Op, " ", config.Name)
	}
	return fmt.Sprintf("%s %d (error: %v)", text, c.value(), c.refusal)
}

func times(changes []change) (all []second) {
	for _, c := range changes {
		all = append(all, c.at())
	}
	return all
}

func (s *stage) changes() (all []change) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, c := range s.sent {
		all = append(all, *c)
	}
	return all
}

// changes leaves out those that the broker refused.
func (l *topic) changes() []change {
	return slices.DeleteFunc(l.s.changes(), func(c change) bool { return c.ResourceName != l.name || c.refusal != nil })
}

func (l *topic) raises() []change {
	return slices.DeleteFunc(l.changes(), func(c change) bool { return c.value() <= l.limit.original })
}

func (l *topic) restores() []change {
	return slices.DeleteFunc(l.changes(), func(c change) bool { return c.value() > l.limit.original })
}

// awaitRaise returns the first raise, once a broker shows it.
func (l *topic) awaitRaise() change {
	l.s.t.Helper()
	l.s.sleepUntil(70)
	l.s.await(l.name+" is raised", func() bool { return len(l.raises()) > 0 && l.raises()[0].responded && l.setting() != l.original() })
	return l.raises()[0]
}

// awaitRestore returns the first restore, once a broker shows the original.
func (l *topic) awaitRestore() change {
	l.s.t.Helper()
	l.s.await(l.name+" is restored", func() bool { return len(l.restores()) > 0 && l.setting() == l.original() })
	return l.restores()[0]
}

// awaitRestoreAfterDoubt is for a group that has started without a valid offset. Kafka does not show whether it has read its
// first records, so the restore waits until the raised retention has deleted them.
func (l *topic) awaitRestoreAfterDoubt() change {
	l.s.t.Helper()
	wait.Until(l.s.t, 2*patience, l.name+" gets its restore", func() bool { return len(l.restores()) > 0 })
	return l.awaitRestore()
}

func (l *topic) wantChanges(raises, restores int) {
	l.s.t.Helper()
	if len(l.raises()) != raises || len(l.restores()) != restores {
		l.s.t.Errorf("at %.0f s, %s has the changes %v, want %d raises and %d restores", l.s.now(), l.name, l.changes(), raises, restores)
	}
}

// wantRestoredOnce checks that raises were followed by one restore, and by nothing else.
func (l *topic) wantRestoredOnce() {
	l.s.t.Helper()
	all, restores := l.changes(), l.restores()
	if len(all) < 2 || len(restores) != 1 || all[len(all)-1].sentAt != restores[0].sentAt {
		l.s.t.Errorf("%s has the changes %v, want raises and then one restore", l.name, all)
	}
	l.wantSetting(l.original())
}

// checkChanges checks that each change follows a committed intent, and sets the limit of a named topic to the original
// or to a value up to the cap.
func (s *stage) checkChanges() {
	for _, c := range s.changes() {
		i := slices.IndexFunc(s.topics, func(l *topic) bool { return l.name == c.ResourceName && !l.unnamed })
		if i < 0 || c.ResourceType != kmsg.ConfigResourceTypeTopic || len(c.Configs) != 1 || c.Configs[0].Name != s.topics[i].limit.key {
			s.t.Errorf("%v: that is not the limit of a named topic", c)
			continue
		}
		original := s.topics[i].original()
		restores := original.override && c.value() == original.value || !original.override && c.Configs[0].Op == kmsg.IncrementalAlterConfigOpDelete
		if raises := c.value() > original.value && c.value() <= s.policy.capFactor*original.value; !raises && !restores {
			s.t.Errorf("%v: that is neither the original nor a raise within the cap", c)
		}
		if !c.announced {
			s.t.Errorf("%v: no intent was committed before it", c)
		}
	}
}
