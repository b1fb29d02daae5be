package raised_test

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"
	"time"

	"kafka-retention-exporter/advice/raised"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
	"kafka-retention-exporter/predictor/losses"
	"kafka-retention-exporter/verdict/alertconfig"
	"kafka-retention-exporter/verdict/topicconfig"
	"kafka-retention-exporter/verdict/unread"
)

const (
	inherit   = "--delete-config retention.ms"
	wouldLose = "A rollback is not safe: group billing would lose records."
)

func TestFromRaiseToRollback(t *testing.T) {
	c := atRisk(t)
	c.wantNone()
	c.setAge(2 * day)
	c.want("", "Its retention.ms was raised from 10h (the broker default) to 2d while a group was at risk.", wouldLose)
	first := c.raises[0]
	for range 200 {
		if c.poll(); c.raises[0].Message != first.Message {
			t.Fatalf("the raise changed to %+v", c.raises[0])
		}
	}
	c.catchUp()
	c.want("", "would lose no records now")
	c.run(13 * minute)
	c.want("")
	c.want(inherit, "safe again", "deletes the records older than 10h:", "Check that the default of retention.ms is still 10h")
	if strings.Contains(c.raises[0].Message, "billing") {
		t.Errorf("the group has recovered: %s", c.raises[0].Message)
	}
	if patch := c.raises[0].Strimzi; !strings.HasSuffix(patch, `{"retention.ms":null}}}'`) {
		t.Errorf("the patch is %s", patch)
	}
	c.inheritAge(10 * hour)
	c.wantNone()
	if c.run(hour); c.changes != 2 || len(c.tracker.Save()) != 0 {
		t.Errorf("%d changes, and %s is left", c.changes, c.tracker.Save())
	}
}

func TestADroppedSkipHoldsTheRollbackUntilRetentionHasPassedIt(t *testing.T) {
	c := atRisk(t)
	c.setAge(2 * day)
	c.predictor.Restore(predictor.Saved{DroppedLosses: []losses.Dropped{{Topic: orders.Topic, TopicID: c.id, At: c.now, UnreadTo: 20}}})
	c.want("", wouldLose)
	c.recover("", "the list of skipped records is incomplete")
	c.edit = func(s *model.Snapshot) {
		p := s.Partitions.Get(orders)
		p.LogStart = model.ReadAt[model.Offset](20, c.now)
		s.Partitions.Put(orders, p)
	}
	c.recover(inherit, "safe again")
}

func TestTheCommandRestoresValueAndSource(t *testing.T) {
	own := func(c *cluster) { c.setAge(10 * hour) }
	sized := func(c *cluster) { c.setSize(600 * recordSize) }
	for name, tc := range map[string]struct {
		before, raise   func(*cluster)
		command, phrase string
	}{
		"an override":    {own, func(c *cluster) { c.setAge(2 * day) }, "--add-config 'retention.ms=36000000'", "from 10h to 2d"},
		"to unlimited":   {own, func(c *cluster) { c.setAge(-1) }, "--add-config 'retention.ms=36000000'", "to unlimited"},
		"to the default": {own, func(c *cluster) { c.inheritAge(7 * day) }, "--add-config 'retention.ms=36000000'", "to 7d"},
		"one of two":     {sized, func(c *cluster) { c.setSize(1 << 62) }, "--add-config 'retention.bytes=600000'", "older than 10h and the records beyond"},
		"both": {
			sized, func(c *cluster) { c.setAge(2 * day); c.setSize(1 << 30) },
			"--add-config 'retention.bytes=600000' " + inherit, "to 2d and its retention.bytes was raised",
		},
		"one after the other": {
			sized, func(c *cluster) { c.setSize(1 << 30); c.poll(); c.setAge(2 * day) }, "--add-config 'retention.bytes=600000' " + inherit, "to 2d",
		},
		"twice":       {func(*cluster) {}, func(c *cluster) { c.setAge(12 * hour); c.run(hour); c.setAge(3 * day) }, inherit, "from 10h (the broker default) to 3d"},
		"partly back": {own, func(c *cluster) { c.setAge(3 * day); c.run(hour); c.setAge(day) }, "--add-config 'retention.ms=36000000'", "from 10h to "},
	} {
		t.Run(name, func(t *testing.T) {
			c := atRisk(t, tc.before)
			tc.raise(c)
			c.want("", wouldLose)
			c.recover(tc.command, tc.phrase)
		})
	}
}

func TestChangesThatAreNoRaise(t *testing.T) {
	for name, change := range map[string]func(*cluster){
		"the broker default": func(c *cluster) { c.inheritAge(2 * day) },
		"the same value":     func(c *cluster) { c.setAge(10 * hour) },
		"a lower value":      func(c *cluster) { c.setAge(9 * hour) },
		"a new limit":        func(c *cluster) { c.setSize(1 << 30) },
		"after the recovery": func(c *cluster) { c.catchUp(); c.run(20 * minute); c.setAge(2 * day) },
		"a re-created topic": func(c *cluster) { c.id[0]++; c.setAge(2 * day) },
	} {
		t.Run(name, func(t *testing.T) {
			c := atRisk(t)
			change(c)
			c.wantNone()
		})
	}
}

func TestARaiseJustAfterTheRiskCounts(t *testing.T) {
	c := atRisk(t)
	c.catchUp()
	c.run(10 * minute)
	c.setAge(2 * day)
	c.recover(inherit)
}

func TestALoweredValueIsNoRollbackTarget(t *testing.T) {
	for name, next := range map[string]model.Millis{"restored": 10 * hour, "raised": 2 * day} {
		t.Run(name, func(t *testing.T) {
			c := newCluster(t)
			c.poll()
			c.setAge(minute)
			c.run(hour)
			c.stopped["billing"] = c.end()
			if c.run(10 * minute); !c.verdicts[0].RetentionAlerts() {
				t.Fatalf("the verdict is %+v", c.verdicts[0])
			}
			if c.setAge(next); next == 10*hour {
				c.wantNone()
			} else {
				c.recover(inherit, "from 10h")
			}
		})
	}
}

func TestARaiseAfterAnEarlyRollbackCounts(t *testing.T) {
	c := atRisk(t)
	c.setAge(2 * day)
	c.want("", wouldLose)
	c.inheritAge(10 * hour)
	c.wantNone()
	c.setAge(2 * day)
	c.want("", "from 10h")
}

func TestBrokersShowAChangeAtDifferentTimes(t *testing.T) {
	for first := range 2 {
		c := atRisk(t)
		old := c.settings[0]
		c.settings[first].RetentionMs, c.settings[first].RetentionMsSource = 2*day, model.SourceTopic
		c.wantNone()
		c.setAge(2 * day)
		c.want("", "from 10h")
		c.settings[first] = old
		c.want("", "to 2d")
		c.settings[1-first] = old
		c.wantNone()
	}
}

func TestAnOldReadOfAFollowerIsIgnored(t *testing.T) {
	c := atRisk(t)
	last := model.ReadAt(c.settings[1], c.now)
	c.edit = func(s *model.Snapshot) { s.Topics["orders"].Settings[1] = last }
	c.setAge(2 * day)
	c.want("", wouldLose)
}

func TestNotSafeWhileTheAlertWouldReturn(t *testing.T) {
	c := newCluster(t)
	c.stopped["billing"] = c.end() - 6*60 // its floor is beyond the lead time
	c.run(10 * minute)
	c.setAge(2 * day)
	c.run(30 * minute)
	c.want("", "group billing would still be at risk")
}

func TestNoAlertSettingMakesARollbackSafe(t *testing.T) {
	c := atRisk(t)
	c.setAge(2 * day)
	settings, err := alertconfig.NewSettings(alertconfig.Thresholds{Warn: time.Minute, Page: time.Minute, Used: 1},
		[]alertconfig.Override{{Group: "billing", Severity: alertconfig.Info}})
	if err != nil {
		t.Fatal(err)
	}
	c.readers.Settings = settings
	c.run(30 * minute)
	c.want("", wouldLose)
}

func TestSafeIsWithdrawnAtOnceAndReturnsLate(t *testing.T) {
	for phrase, disturb := range map[string]func(*cluster){
		"group replay would lose records": func(c *cluster) { c.stopped["replay"] = 0 },
		"unknown: its config cannot be read": func(c *cluster) {
			c.edit = func(s *model.Snapshot) { s.Topics["orders"] = model.Topic{ID: c.id, Partitions: 1, Unreadable: true} }
		},
		"unknown: some groups may be missing": func(c *cluster) {
			c.edit = func(s *model.Snapshot) {
				s.Problems = []model.Problem{{Stage: model.StageGroups, Class: model.ProblemDeadline, Cause: "deadline"}}
			}
		},
	} {
		t.Run(phrase, func(t *testing.T) {
			c := atRisk(t)
			c.setAge(2 * day)
			c.recover(inherit)
			disturb(c)
			c.want("", phrase)
			c.edit = nil
			c.catchUp()
			c.run(10 * minute)
			c.want("")
			c.recover(inherit)
			if r := c.raises[0].Outdated(); r.Safe || !r.Command.IsEmpty() || r.Strimzi != "" || !strings.Contains(r.Message, "to 2d while a group was at risk. Whether") {
				t.Errorf("outdated, it is %+v", r)
			}
		})
	}
}

func TestExpiredOffsetsAreNoRecovery(t *testing.T) {
	expired := false
	c := atRisk(t, func(c *cluster) {
		c.edit = func(s *model.Snapshot) {
			for id, b := range s.Brokers {
				b.Settings = model.ReadAt(model.BrokerSettings{CheckInterval: 5 * minute, OffsetsRetention: hour}, c.now)
				s.Brokers[id] = b
			}
			reader := s.Groups["billing"]
			reader.Name, reader.State = "reader", "Stable"
			reader.Offsets = model.OffsetsOf(map[model.PartitionKey]model.Read[model.Commit]{orders: model.ReadAt(model.Commit{Offset: c.end()}, c.now)})
			if s.Groups["reader"] = reader; expired {
				delete(s.Groups, "billing")
			}
		}
	})
	c.setAge(-1)
	c.run(hour)
	expired, c.interval = true, 10*minute
	c.run(23 * hour)
	c.want("", "group billing")
	c.run(2 * hour) // the predictor reports expired offsets for a day
	c.restart()
	c.want("", "the offsets of group billing are gone, but the consumers may return")
}

func TestAGroupThatLeftHoldsTheRollback(t *testing.T) {
	c := atRisk(t)
	c.setAge(2 * day)
	c.edit = func(s *model.Snapshot) {
		g := s.Groups["billing"]
		g.Name, g.Subscribed = "former", map[string]bool{"other": true}
		g.Offsets = model.OffsetsOf(map[model.PartitionKey]model.Read[model.Commit]{orders: model.ReadAt(model.Commit{}, c.now)})
		g.State, s.Groups["former"] = "Stable", g
	}
	c.recover("", "the members of group former read only other topics", "--accept-loss=former")
}

func TestAnotherTopicShowsTheDefault(t *testing.T) {
	c := atRisk(t)
	inherited := c.settings[0]
	c.edit = func(s *model.Snapshot) {
		read := model.ReadAt(inherited, c.now)
		s.Topics["other"] = model.Topic{Name: "other", Settings: map[model.BrokerID]model.Read[model.Settings]{0: read, 1: read}}
	}
	c.setAge(2 * day)
	if c.recover(inherit); strings.Contains(c.raises[0].Message, "default of") {
		t.Errorf("the default is the same: %s", c.raises[0].Message)
	}
	inherited.RetentionMs = 2 * hour
	c.want(inherit, "The default of retention.ms is now 2h.", "older than 2h:")
	c.stopped["billing"] = c.end() - 110
	c.want("", wouldLose)
}

func TestARaiseIsForgotten(t *testing.T) {
	t.Run("after three days of being safe", func(t *testing.T) {
		c := atRisk(t)
		c.setAge(2 * day)
		c.recover(inherit, "ends after 3d")
		c.interval = hour
		c.run(70 * hour)
		c.want(inherit)
		c.wantNone()
		if c.restart(); !c.restore().Kept {
			t.Errorf("the command has %+v", c.kept)
		}
		c.interval = day
		if c.run(27 * day); len(c.kept) > 0 {
			t.Errorf("after 30 days, the command has %+v", c.kept)
		}
	})
	t.Run("after thirty days", func(t *testing.T) {
		c := atRisk(t)
		c.setAge(-1)
		c.poll()
		c.interval = day
		c.run(28 * day)
		c.want("", wouldLose)
		c.wantNone()
	})
	t.Run("with its topic", func(t *testing.T) {
		c := atRisk(t)
		c.setAge(2 * day)
		c.want("")
		deleted := func(s *model.Snapshot) { s.Topics, s.Partitions = nil, model.Partitions{} }
		c.edit = deleted
		c.wantNone()
		c.edit = nil // the broker had not known the topic yet
		c.want("", "from 10h")
		c.edit = deleted
		if c.run(20 * minute); len(c.tracker.Save()) != 0 {
			t.Errorf("%s is left", c.tracker.Save())
		}
	})
	t.Run("when the topic is re-created", func(t *testing.T) {
		c := atRisk(t)
		c.setAge(2 * day)
		c.want("")
		c.id[0]++
		c.wantNone()
	})
}

func TestRestart(t *testing.T) {
	c := atRisk(t)
	c.restart()
	c.now = c.now.Add(hour)
	c.setAge(2 * day) // while the exporter is down
	c.want("", "from 10h (the broker default) to 2d", wouldLose)
	c.restart()
	c.recover(inherit)
	c.restart()
	c.want(inherit)
}

func TestUnreadableRecordsAreSkipped(t *testing.T) {
	c := newCluster(t)
	c.tracker.Restore([]json.RawMessage{[]byte(`[]`), []byte(`{"t":"orders","i":"AQAAAAAAAAAAAAAAAAAAAA","r":1}`)})
	c.wantNone()
}

func TestAValueOfProtect(t *testing.T) {
	extend := func(c *cluster) {
		c.setAge(15*hour - 1)
		original := topicconfig.Setting{Value: int64(10 * hour), Source: model.SourceDefault}
		c.input.Extended = map[string]raised.Originals{"orders": {topicconfig.RetentionMs: original}}
	}
	t.Run("is no raise", func(t *testing.T) {
		c := atRisk(t)
		extend(c)
		c.wantNone()
		c.restart()
		c.input = raised.Input{ExtendedUnknown: true}
		c.wantNone()
		c.input = raised.Input{Extended: map[string]raised.Originals{"orders": {}}} // restored after the snapshot
		c.wantNone()
		c.input, c.settings[0] = raised.Input{}, newCluster(t).settings[0] // a follower is late
		c.wantNone()
		c.inheritAge(10 * hour)
		c.wantNone()
	})
	t.Run("is no old value", func(t *testing.T) {
		for _, value := range []model.Millis{12 * hour, 2 * day} {
			c := atRisk(t, extend)
			c.input.Extended = nil
			c.setAge(value)
			c.want("", "from 10h (the broker default)")
		}
	})
	t.Run("hides an earlier raise", func(t *testing.T) {
		c := atRisk(t)
		c.setAge(11 * hour)
		c.want("")
		c.input.Extended = map[string]raised.Originals{"orders": {topicconfig.RetentionMs: topicconfig.Setting{Value: int64(11 * hour), Source: model.SourceTopic}}}
		c.setAge(16 * hour)
		c.wantNone()
		c.input.Extended = nil
		c.setAge(11 * hour)
		c.recover(inherit, "from 10h (the broker default) to 11h")
	})
}

func BenchmarkCalmCluster(b *testing.B) {
	c := newCluster(nil)
	c.poll()
	s := c.snapshot()
	for i := range 1000 {
		s.Topics[strings.Repeat("t", i%50)+string(rune('A'+i/50))] = s.Topics["orders"]
	}
	in := raised.Input{Snapshot: s, Report: c.predictor.Report(c.now), Predictor: c.predictor, Readers: &unread.Requirements{}, Interval: minute}
	b.ReportAllocs()
	for b.Loop() {
		c.tracker.Update(&in)
	}
}

func TestSidecarNamesTheWhatIfForARollback(t *testing.T) {
	c := atRisk(t)
	c.edit = func(s *model.Snapshot) {
		topic := s.Topics[orders.Topic]
		topic.Partitions = 3
		s.Topics[orders.Topic], s.Secured = topic, true
	}
	c.setAge(3 * day)
	c.poll()
	c.recover("", "watches 1 of 3 partitions",
		`whatif --kafka.brokers="$BOOTSTRAP" --command-config admin.properties --topic=orders --set=retention.ms=36000000`)
}

func TestANeededRaiseThatIsUndoneIsReported(t *testing.T) {
	for name, undo := range map[string]func(*cluster){
		"wholly":                     func(c *cluster) { c.inheritAge(10 * hour) },
		"partly":                     func(c *cluster) { c.setAge(11 * hour) },
		"while the exporter is down": func(c *cluster) { c.restart(); c.now = c.now.Add(hour); c.inheritAge(10 * hour) },
	} {
		t.Run(name, func(t *testing.T) {
			c := atRisk(t)
			c.setAge(2 * day)
			c.run(30 * minute)
			undo(c)
			c.poll()
			want := []raised.Undone{{Topic: "orders", At: c.now}}
			c.run(20 * minute)
			c.restart()
			if c.poll(); !slices.Equal(c.tracker.Undone(), want) {
				t.Fatalf("got %v, want %v", c.tracker.Undone(), want)
			}
			c.setAge(2 * day)
			if c.poll(); c.tracker.Undone() != nil {
				t.Errorf("after a new raise, %v is left", c.tracker.Undone())
			}
		})
	}
}

func TestARollbackIsNoUndoneRaise(t *testing.T) {
	c := atRisk(t)
	c.setAge(2 * day)
	c.recover(inherit)
	c.inheritAge(10 * hour)
	c.run(20 * minute)
	c.stopped["audit"] = 0
	if c.run(10 * minute); c.tracker.Undone() != nil || c.tracker.EndedRaises() != nil {
		t.Errorf("got %v and %v", c.tracker.Undone(), c.tracker.EndedRaises())
	}
}
