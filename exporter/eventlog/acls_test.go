package eventlog_test

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/helpers/exportertest"
)

func TestMissingACLsAreLoggedOnce(t *testing.T) {
	refusal := func(stage model.Stage, class model.ProblemClass) model.Problem {
		return model.Problem{Stage: stage, Class: class, Cause: "denied", Topic: "orders", Group: "billing", Broker: 1, HasBroker: true, Count: 1}
	}
	for name, c := range map[string]struct {
		change func(*model.Snapshot)
		want   []string
	}{
		"none missing": {change: func(*model.Snapshot) {}},
		"hidden topics": {
			change: func(s *model.Snapshot) { s.TopicsHidden = []string{"orders", "payments", "stock"} },
			want:   []string{`acl="Describe on a topic" count=3 names="orders, payments, stock" impact=`},
		},
		"long list is truncated": {
			change: func(s *model.Snapshot) { s.TopicsHidden = strings.Split("abcdefghijklm", "") },
			want:   []string{`acl="Describe on a topic" count=13 names="a, b, c, d, e, f, g, h, i, j and 3 more" impact=`},
		},
		"topics":         {change: problems(refusal(model.StageEnds, model.ProblemTopicDenied), refusal(model.StageLogStarts, model.ProblemTopicDenied)), want: []string{`acl="Describe on a topic" count=1`}},
		"groups":         {change: problems(refusal(model.StageOffsets, model.ProblemGroupDenied)), want: []string{`acl="Describe on a group" count=1 names=billing`}},
		"cluster":        {change: problems(refusal(model.StageLogDirs, model.ProblemClusterDenied)), want: []string{`acl="Describe on the cluster" count=1`}},
		"sharding group": {change: problems(model.Problem{Stage: model.StageGroups, Class: model.ProblemGroupDenied, Cause: "GROUP_AUTHORIZATION_FAILED", Group: "exporters", Count: 1}), want: []string{`acl="Read on the group of --cluster.group" count=1`}},
		"topic configs":  {change: problems(refusal(model.StageConfigs, model.ProblemTopicDenied)), want: []string{`acl="DescribeConfigs on a topic" count=1`}},
		"offsets topic": {
			change: problems(model.Problem{Stage: model.StageOffsets, Class: model.ProblemTopicDenied, Cause: "TOPIC_AUTHORIZATION_FAILED", Topic: model.OffsetsTopic, Count: 1}),
			want:   []string{`acl="Read on __consumer_offsets for --offsets.topic" count=1 impact="no commit times`},
		},
		"broker configs": {
			change: problems(refusal(model.StageConfigs, model.ProblemClusterDenied)),
			want:   []string{`acl="DescribeConfigs on the cluster" count=1 impact="a retention check interval of 300 s is assumed`},
		},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				r := exportertest.NewRig(t, 30*time.Second, time.Now, func(now model.Instant) *model.Snapshot {
					s := exportertest.HealthyCluster(now)
					c.change(s)
					return s
				})
				r.Start()
				time.Sleep(95 * time.Second)
				synctest.Wait()
				var logged []string
				for line := range strings.Lines(r.Log.String()) {
					if strings.Contains(line, "Missing ACL") {
						logged = append(logged, line)
					}
				}
				if len(logged) != len(c.want) {
					t.Fatalf("logged %q, want %q", logged, c.want)
				}
				for i := range c.want {
					if !strings.Contains(logged[i], c.want[i]) {
						t.Errorf("logged %q, want %q", logged[i], c.want[i])
					}
				}
			})
		})
	}
}

// A topic that only becomes hidden later may just be new, and is not logged.
func TestRevokedACLIsLogged(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		begin := time.Now()
		r := exportertest.NewRig(t, 30*time.Second, time.Now, func(now model.Instant) *model.Snapshot {
			s := exportertest.HealthyCluster(now)
			if time.Since(begin) > time.Minute {
				s.TopicsHidden = []string{"payments"}
				s.Problems = []model.Problem{{Stage: model.StageConfigs, Class: model.ProblemTopicDenied, Cause: "TOPIC_AUTHORIZATION_FAILED", Topic: "orders", Broker: 1, HasBroker: true, Count: 1}}
			}
			return s
		})
		r.Start()
		time.Sleep(50 * time.Second)
		synctest.Wait()
		if log := r.Log.String(); strings.Contains(log, "Missing ACL") {
			t.Errorf("logged before it was denied: %s", log)
		}
		time.Sleep(2 * time.Minute)
		synctest.Wait()
		if log := r.Log.String(); strings.Count(log, "Missing ACL") != 1 || !strings.Contains(log, `acl="DescribeConfigs on a topic"`) {
			t.Errorf("want only DescribeConfigs on a topic in the log: %s", log)
		}
	})
}
