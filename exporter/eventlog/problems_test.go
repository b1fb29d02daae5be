package eventlog_test

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/helpers/exportertest"
)

func TestEachProblemIsLoggedOnce(t *testing.T) {
	denied := func(topic string) model.Problem {
		return model.Problem{Stage: model.StageEnds, Class: model.ProblemTopicDenied, Cause: "TOPIC_AUTHORIZATION_FAILED", Topic: topic, Broker: 1, HasBroker: true, Count: 1}
	}
	silent := model.Problem{Stage: model.StageOffsets, Class: model.ProblemDeadline, Cause: "deadline", Broker: 2, HasBroker: true, Detail: "read offsets: context deadline exceeded", Count: 30}
	for name, c := range map[string]struct {
		polls []func(*model.Snapshot)
		want  []string
	}{
		"a cause over many partitions and polls is one line": {
			polls: []func(*model.Snapshot){
				problems(denied("a"), denied("b"), silent), problems(denied("a"), silent), problems(denied("a")), problems(denied("a")),
			},
			want: []string{
				`level=WARN msg="Missing ACL" acl="Describe on a topic" count=2 names="a, b" impact="these topics are not monitored"`,
				`level=WARN msg="Poll incomplete" cause=TOPIC_AUTHORIZATION_FAILED stages=ends brokers=[1] count=2`,
				`level=WARN msg="Poll incomplete" cause=deadline stages=offsets brokers=[2] count=30 err="read offsets: context deadline exceeded"`,
				`level=INFO msg="Problem resolved" cause=deadline after=30s`,
			},
		},
		"an intermittent cause is one line": {
			polls: []func(*model.Snapshot){problems(silent), problems(), problems(silent), problems(), problems(silent)},
			want:  []string{`level=WARN msg="Poll incomplete" cause=deadline stages=offsets brokers=[2] count=30 err="read offsets: context deadline exceeded"`},
		},
		"no groups visible": {
			polls: []func(*model.Snapshot){exportertest.NoGroups(0), exportertest.NoGroups(0), exportertest.NoGroups(0)},
			want:  []string{`level=WARN msg="0 groups visible: none exist, or the Describe ACL on groups or the cluster is missing" cause=no_groups_visible count=0`},
		},
		"no group matches the filters": {
			polls: []func(*model.Snapshot){exportertest.NoGroups(7), exportertest.NoGroups(7)},
			want:  []string{`level=WARN msg="0 groups watched: none match the group filters" cause=no_groups_watched count=7`},
		},
		"no topic matches the filters": {
			polls: []func(*model.Snapshot){noTopics, noTopics},
			want:  []string{`level=WARN msg="0 topics watched: none exist, none match the topic filters, or the Describe ACL on topics is missing" cause=no_topics_watched count=2`},
		},
		"a healthy cluster logs no problem": {polls: []func(*model.Snapshot){problems(), problems()}},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				polled := 0
				r := exportertest.NewRig(t, 10*time.Second, time.Now, func(now model.Instant) *model.Snapshot {
					s := exportertest.HealthyCluster(now)
					c.polls[min(polled, len(c.polls)-1)](s)
					polled++
					return s
				})
				r.Start()
				time.Sleep(time.Duration(len(c.polls)-1)*10*time.Second + time.Second)
				synctest.Wait()
				if got, want := exportertest.WithoutSummary(r.Log.String()), strings.Join(append(c.want, ""), "\n"); got != want {
					t.Errorf("log:\n%swant:\n%s", got, want)
				}
			})
		})
	}
}

func problems(list ...model.Problem) func(*model.Snapshot) {
	return func(s *model.Snapshot) { s.Problems = list }
}

func noTopics(s *model.Snapshot) { s.Topics, s.Partitions, s.GroupsSeen = nil, model.Partitions{}, 2 }
