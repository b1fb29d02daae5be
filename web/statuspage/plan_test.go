package statuspage_test

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"kafka-retention-exporter/advice/raised"
	"kafka-retention-exporter/engine"
	"kafka-retention-exporter/internal/shell"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/test/helpers/exportertest"
	"kafka-retention-exporter/test/helpers/reporttest"
)

func planSection(page string) string {
	return regexp.MustCompile(`(?s)<section id="plan".*?</section>`).FindString(page)
}

// onTopics returns an edit after which billing has stopped at offset 4 on that many topics like orders. Their logs start at 10.
func onTopics(topics int) func(*model.Snapshot) {
	return func(s *model.Snapshot) {
		partition, topic, group := s.Partitions.Get(model.PartitionKey{Topic: "orders"}), s.Topics["orders"], s.Groups["billing"]
		group.State, group.Members = "Empty", []model.Member{}
		group.Offsets = &model.Offsets{}
		for i := range topics {
			topic.Name = fmt.Sprintf("t%03d", i)
			partition.Key.Topic = topic.Name
			s.Topics[topic.Name] = topic
			s.Partitions.Put(partition.Key, partition)
			group.Offsets.Put(partition.Key, model.ReadAt(model.Commit{Offset: 4}, s.At))
		}
		s.Groups["billing"] = group
	}
}

// withLosingGroup calls check after a poll in which billing is below the log start on that many topics.
func withLosingGroup(t *testing.T, topics int, check func(r *exportertest.Rig)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		r := exportertest.NewRig(t, 30*time.Second, time.Now, func(now model.Instant) *model.Snapshot {
			s := exportertest.HealthyCluster(now)
			onTopics(topics)(s)
			return s
		})
		r.Predictor.ReportFunc = func(s *model.Snapshot, now model.Instant) *reporttest.Draft {
			report := exportertest.SimpleReport(s, now)
			for i := range report.Pairs {
				f := &report.Pairs[i]
				f.State, f.AtItsRate.At, f.Losses.Last = model.Known(forecast.Lost), model.Known(now), model.Known(now)
				f.Log.Start, f.Log.RetentionMs = model.Known[model.Offset](10), model.Known(24*hour)
			}
			return report
		}
		r.Start()
		synctest.Wait()
		check(r)
	})
}

func TestEveryPageOfAGroupHasTheStepsForAllItsTopics(t *testing.T) {
	withLosingGroup(t, 200, func(r *exportertest.Rig) {
		first, second := r.Get(billingPage).Body.String(), r.Get(billingPage+"&page=2").Body.String()
		plan := planSection(first)
		if plan != planSection(second) {
			t.Error("the second page has other steps")
		}
		if got, want := captures(plan, `<li class="step-([^"]*)`), []string{"raise", "shift", "note"}; !slices.Equal(got, want) {
			t.Errorf("steps %q, want %q", got, want)
		}
		blocks := captures(plan, `class="command[^"]*">([^<]*)`)
		if len(blocks) != 4 || !strings.HasPrefix(blocks[0], "kafka-retention-exporter recover 'billing' ") {
			t.Fatalf("want recover, the raises, the patches and the shift, got %.100q", blocks)
		}
		for i, pattern := range []string{`--entity-name (t\d+) `, `topicName=="(t\d+)"`, `--topic (t\d+):0 `} {
			if topics := slices.Compact(captures(blocks[i+1], pattern)); len(topics) != 200 {
				t.Errorf("%s matches %d topics", pattern, len(topics))
			}
		}
		says(t, plan, 2, "Show the commands")
		says(t, plan, 1, "Do not start the consumers yet.", "prints the command that takes steps 1 to 2 ")
		_, rest, _ := strings.Cut(first, plan)
		says(t, rest, 0, "--alter", "--reset-offsets", "recover", "Start ")
	})
}

func TestPageSaysWhenToStartOnceNoOffsetMustMove(t *testing.T) {
	withStatusPage(t, exportertest.DeadlinesReport, func(r *exportertest.Rig) {
		plan := planSection(r.Get("/group?name=retention").Body.String())
		says(t, plan, 1, "Start the consumers before ")
		says(t, plan, 0, "--reset-offsets", "recover")
	})
}

func TestAGroupThatKeepsUpWithoutMembersHasNothingToDo(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := exportertest.NewRig(t, 30*time.Second, time.Now, func(now model.Instant) *model.Snapshot {
			s := exportertest.HealthyCluster(now)
			group := s.Groups["billing"]
			group.State, group.ProtocolType, group.Members = "Empty", "", []model.Member{}
			s.Groups["billing"] = group
			return s
		})
		r.Predictor.ReportFunc = func(s *model.Snapshot, now model.Instant) *reporttest.Draft {
			report := exportertest.SimpleReport(s, now)
			for i := range report.Pairs {
				f := &report.Pairs[i]
				f.State, f.AtItsRate = model.Known(forecast.CaughtUp), forecast.Loss{At: model.Known(model.Forever)}
				f.IfStopped.At, f.IfStopped.Floor = model.Known(now.Add(24*hour)), model.Known(now.Add(24*hour))
			}
			return report
		}
		r.Start()
		synctest.Wait()
		page := r.Get(billingPage).Body.String()
		if !strings.Contains(page, "orders") || planSection(page) != "" {
			t.Errorf("the page lacks the topic, or has steps: %s", planSection(page))
		}
	})
}

func TestPartialPlanCallsNoStartSafe(t *testing.T) {
	plan := planSection(pagesAfter(t, engine.Result{}, hour/10)(billingPage))
	says(t, plan, 1, "This plan is partial.", "It is unknown whether a ")
}

func TestOneBlockRestoresAllTopicsThatAreSafe(t *testing.T) {
	var raises []raised.Raise
	var want []string
	for i := range 200 {
		raise := raised.Raise{Topic: fmt.Sprintf("t%03d", i), Message: "It would lose records."}
		if i%4 > 0 {
			raise.Safe, raise.Sentences, raise.Command = true, "The rollback deletes old records.", shell.Text("restore "+raise.Topic)
			want = append(want, raise.Command.String())
		}
		raises = append(raises, raise)
	}
	section := protectionSection(pagesAfter(t, engine.Result{Raises: raises}, 0)("/"))
	if got := captures(section, `class="command[^"]*">([^<]*)`); !slices.Equal(got, []string{`kafka-retention-exporter rollback --kafka.brokers="$BOOTSTRAP"`, strings.Join(want, "\n")}) || !strings.Contains(section, `id="restore"`) {
		t.Errorf("blocks %q", got)
	}
	says(t, section, len(want), "The rollback deletes old records.")
}
