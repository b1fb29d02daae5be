package statefile_test

import (
	"context"
	"encoding/json"
	"errors"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kfake"

	"kafka-retention-exporter/engine"
	"kafka-retention-exporter/exporter"
	"kafka-retention-exporter/exporter/statefile"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
	"kafka-retention-exporter/predictor/losses"
	"kafka-retention-exporter/test/helpers/exportertest"
	"kafka-retention-exporter/test/helpers/fakebroker"
)

// address leads to one cluster at a time.
type address struct {
	mu      sync.Mutex
	cluster *fakebroker.Cluster
	open    []net.Conn
}

func (a *address) dial(ctx context.Context, network, host string) (net.Conn, error) {
	a.mu.Lock()
	cluster := a.cluster
	a.mu.Unlock()
	conn, err := cluster.Dial(ctx, network, host)
	if err == nil {
		a.mu.Lock()
		defer a.mu.Unlock()
		a.open = append(a.open, conn)
	}
	return conn, err
}

// leadTo cuts the open connections, and lets two minutes pass.
func (a *address) leadTo(s *sharedFile) {
	a.mu.Lock()
	for _, conn := range a.open {
		_ = conn.Close()
	}
	a.cluster, a.open = s.cluster, nil
	a.mu.Unlock()
	time.Sleep(2 * time.Minute)
}

// withStandby adds a second cluster behind the same address. It has the groups b and c, and home has a and b.
func withStandby(t *testing.T, test func(t *testing.T, home, standby *sharedFile)) {
	withSharedFile(t, func(t *testing.T, home *sharedFile) {
		c := startCluster(t, "standby", "b", "c")
		test(t, home, &sharedFile{t, c, home.path + ".cluster-standby", home.address})
	})
}

var pageSeries = regexp.MustCompile(`(?m)^kafka_retention_verdict_alert\{.*consumergroup="(\w+)".*severity="critical"`)

// wantPages checks which groups have a critical alert.
func (r *running) wantPages(groups ...string) {
	r.t.Helper()
	var got []string
	for _, page := range pageSeries.FindAllStringSubmatch(r.get("/metrics"), -1) {
		got = append(got, page[1])
	}
	if slices.Sort(got); !slices.Equal(slices.Compact(got), groups) {
		r.t.Errorf("%v page, want %v; log:\n%s", got, groups, &r.log)
	}
}

// losePaging makes a group that was just reading lose records, so that it pages.
func (s *sharedFile) losePaging(name string, before model.Offset) {
	for offset := range model.Offset(3) {
		must(s.t, s.cluster.Commit(s.t.Context(), name, name, 0, 8+offset))
		time.Sleep(30 * time.Second)
	}
	s.lose(name, before)
}

func TestLossesAndPagesReturnWithTheirCluster(t *testing.T) {
	withStandby(t, func(t *testing.T, home, standby *sharedFile) {
		r := home.start(".", home.path)
		home.losePaging("a", 30)
		home.losePaging("b", 50)
		r.wantPages("a", "b")

		home.address.leadTo(standby)
		r.wantServed(0)
		r.wantPages()
		r.wantFailing("0")
		r.wantLogged("cluster_id=standby previous_cluster_id=home file="+standby.path+"\n", 1)
		home.wantSaved(map[string]int64{"a": 20, "b": 40})
		standby.wantSaved(nil)

		home.address.leadTo(home)
		r.wantServed(2)
		r.wantPages("a", "b")
		r.wantFailing("0")
		r.wantLogged("cluster_id=home previous_cluster_id=standby file="+home.path+"\n", 1)
		r.wantLogged("Consumer group lost records", 2)
		exportertest.Has(t, r.get("/metrics"), `kafka_retention_group_lost_records_total{consumergroup="b",partition="0",topic="b"} 40`)
		home.lose("a", 35)
		home.wantSaved(map[string]int64{"a": 25, "b": 40})
	})
}

func TestALastingChangeOfClusterSurvivesARestart(t *testing.T) {
	withStandby(t, func(t *testing.T, home, standby *sharedFile) {
		r := home.start(".", home.path)
		home.lose("a", 30)
		home.address.leadTo(standby)
		standby.losePaging("c", 70)
		r.stop()

		r = home.start(".", home.path)
		r.wantServed(1)
		r.wantPages("c")
		r.wantFailing("0")
		r.wantLogged("cluster_id=standby other_cluster_id=home file="+standby.path+"\n", 1)
		r.wantLogged("Consumer group lost records", 0)
		r.stop()
		home.wantSaved(map[string]int64{"a": 20})

		must(t, os.Remove(home.path)) // The first cluster is retired.
		home.start(".", home.path).wantPages("c")
		standby.wantSaved(map[string]int64{"c": 60})
	})
}

func TestARestartOnAnotherClusterKeepsTheStateForTheReturn(t *testing.T) {
	withStandby(t, func(t *testing.T, home, standby *sharedFile) {
		r := home.start(".", home.path)
		home.losePaging("a", 30)
		r.stop()
		home.address.leadTo(standby)
		r = home.start(".", home.path)
		r.wantServed(0)
		standby.lose("c", 70)

		home.address.leadTo(home)
		r.wantServed(1)
		r.wantPages("a")
		r.wantLogged("moved past the gap", 0)
		r.wantLogged("now reads on", 0)
		r.wantFailing("0")
		home.wantSaved(map[string]int64{"a": 20})
		standby.wantSaved(map[string]int64{"c": 60})
	})
}

func TestOnlyTheFileInUseIsLocked(t *testing.T) {
	withStandby(t, func(t *testing.T, home, standby *sharedFile) {
		home.start(".", home.path)
		home.address.leadTo(standby)
		home.start(".", home.path).wantLogged(lockedMessage, 1)
		direct := &sharedFile{t, home.cluster, home.path, &address{cluster: home.cluster}}
		direct.start(".", home.path).wantFailing("0")
	})
}

func TestPagesStayWithTheirClusterWithoutAStateFile(t *testing.T) {
	withStandby(t, func(t *testing.T, home, standby *sharedFile) {
		r := home.start(".", "")
		home.losePaging("b", 50)
		home.address.leadTo(standby)
		r.wantPages()
		r.wantLogged("cluster_id=standby previous_cluster_id=home", 1)
		exportertest.Has(t, r.get("/metrics"), `kafka_retention_group_lost_records_total{consumergroup="b",partition="0",topic="b"} 0`)
	})
}

func TestAFileOfAnotherClusterThatAppearsLaterIsKept(t *testing.T) {
	withStandby(t, func(t *testing.T, home, standby *sharedFile) {
		earlier := home.start(".", home.path)
		home.lose("a", 30)
		earlier.stop()
		home.address.leadTo(standby)
		mount := filepath.Join(t.TempDir(), "mount")
		r := home.start(".", filepath.Join(mount, "state"))
		must(t, os.Symlink(filepath.Dir(home.path), mount))
		standby.lose("c", 70)
		r.wantFailing("0")
		home.wantSaved(map[string]int64{"a": 20})
		standby.wantSaved(map[string]int64{"c": 60})
	})
}

// scripted is a source that remembers which saved groups it was last asked to look for.
type scripted struct {
	exportertest.Source
	asked []string
}

func (s *scripted) RestoreGroups(names []string) { s.asked = names }

// runOn runs an exporter whose polls find the given clusters in turn, and then stay on the last.
// Each snapshot has in GroupsHidden the saved groups that its poll looked for.
func runOn(t *testing.T, path string, clusters ...string) (last *predictor.Predictor) {
	t.Helper()
	return observeOn(t, path, func(*model.Snapshot) {}, clusters...)
}

// observeOn is like runOn, and passes each snapshot that a predictor gets to see.
func observeOn(t *testing.T, path string, see func(*model.Snapshot), clusters ...string) (last *predictor.Predictor) {
	t.Helper()
	newPredictor := func() engine.Predictor {
		last = predictor.New(predictor.Config{})
		return observer{last, see}
	}
	source := &scripted{}
	source.PollFunc = func(_ context.Context, now func() model.Instant) *model.Snapshot {
		s := exportertest.HealthyCluster(now())
		s.ClusterID, s.GroupsHidden = clusters[0], source.asked
		clusters = clusters[min(1, len(clusters)-1):]
		return s
	}
	r, err := exporter.New(exporter.Config{PollInterval: 30 * time.Second, StateFile: path}, source, newPredictor, time.Now, slog.New(slog.DiscardHandler))
	must(t, err)
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
	defer cancel()
	r.Run(ctx)
	return last
}

// addLoss adds a loss record of a group to a state file.
func addLoss(t *testing.T, path, group string) {
	t.Helper()
	m, _, err := statefile.Load(path)
	must(t, err)
	m.Predictor.Losses = append(m.Predictor.Losses, losses.Record{ID: 1, Group: group, Topic: "t", Lost: 1, At: m.Predictor.At, Updated: m.Predictor.At})
	must(t, statefile.Save(path, m))
}

func hasOnlyLossOf(p *predictor.Predictor, group string) bool {
	losses := p.Save().Losses
	return len(losses) == 1 && losses[0].Group == group
}

func TestEachClusterIDGetsAFileOfItsOwn(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		dir, long := t.TempDir(), strings.Repeat("x", 30_000)
		path := filepath.Join(dir, "state")
		runOn(t, path, "home")
		ids := []string{"", "..", "../up", "a/b", "a%2Fb", `a\b:*?`, "a b", "a+b", "a\x00\n", "a", "a.lock", "ü", "\xff\xfe", long + "1", long + "2", strings.Repeat("/", 99)}
		seen := []string{path}
		for _, id := range ids {
			runOn(t, path, id)
			files, _ := filepath.Glob(path + ".cluster-*")
			files = slices.DeleteFunc(files, func(f string) bool { return strings.HasSuffix(f, ".lock") || slices.Contains(seen, f) })
			if len(files) != 1 {
				t.Fatalf("the ID %.20q made the files %q, want one", id, files)
			}
			seen = append(seen, files[0])
			addLoss(t, files[0], files[0])
		}
		for i, id := range ids {
			if p := runOn(t, path, id); !hasOnlyLossOf(p, seen[i+1]) {
				t.Errorf("the ID %.20q has the losses %+v after a restart", id, p.Save().Losses)
			}
		}
		if !slices.Contains(seen, path+".cluster-a%2Fb") {
			t.Errorf("no file has the escaped ID a/b in its name: %q", seen)
		}
	})
}

func TestAFileWithoutAClusterIDGoesToTheFirstCluster(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		path := filepath.Join(t.TempDir(), "state")
		runOn(t, path, "")
		addLoss(t, path, "old")
		p := runOn(t, path, "home", "standby", "standby", "home")
		if m, _, err := statefile.Load(path); err != nil || m.Cluster != "home" || !hasOnlyLossOf(p, "old") {
			t.Errorf("the file is of %q, and the losses are %+v; %v", m.Cluster, p.Save().Losses, err)
		}
	})
}

func TestTheSecondFileIsBesideTheTargetOfALink(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		path, link := filepath.Join(t.TempDir(), "state"), filepath.Join(t.TempDir(), "link")
		must(t, os.Symlink(path, link))
		runOn(t, link, "home", "standby")
		_, err := os.Stat(path + ".cluster-standby")
		must(t, err)
	})
}

// observer is a predictor that passes each snapshot to a function as well.
type observer struct {
	*predictor.Predictor
	see func(*model.Snapshot)
}

func (o observer) Observe(s *model.Snapshot, rules predictor.Rules) {
	o.see(s)
	o.Predictor.Observe(s, rules)
}

func TestTheSourceLooksForSavedGroupsBeforeTheirClusterIsJudged(t *testing.T) {
	for _, clusters := range [][]string{{"home", "standby"}, {"standby"}} {
		synctest.Test(t, func(t *testing.T) {
			path := filepath.Join(t.TempDir(), "state")
			saved := engine.State{Cluster: "standby", Predictor: predictor.Saved{At: 1, Pairs: []predictor.SavedPair{{Group: "idle", Topic: "orders"}}}}
			must(t, statefile.Save(path+".cluster-standby", saved))
			var lookedForIt []bool
			observeOn(t, path, func(s *model.Snapshot) {
				if s.ClusterID == "standby" {
					lookedForIt = append(lookedForIt, slices.Contains(s.GroupsHidden, "idle"))
				}
			}, clusters...)
			if len(lookedForIt) == 0 || slices.Contains(lookedForIt, false) {
				t.Errorf("on %v, the polls looked for the saved group: %v", clusters, lookedForIt)
			}
		})
	}
}

func TestAMisnamedFileOfAnotherClusterIsKept(t *testing.T) {
	withStandby(t, func(t *testing.T, home, standby *sharedFile) {
		home.start(".", home.path).stop()
		must(t, os.Rename(home.path, standby.path))
		before := standby.savedText()
		home.address.leadTo(standby)
		r := home.start(".", home.path)
		r.wantFailing("1")
		r.wantLogged("leaving it untouched", 1)
		if standby.savedText() != before {
			t.Error("the file was changed")
		}
	})
}

func TestAnAddressThatAlternatesMixesNothing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		path, polls := filepath.Join(t.TempDir(), "state"), 0
		files := map[string]string{"home": path, "standby": path + ".cluster-standby"}
		runOn(t, path, "home", "standby")
		for id, file := range files {
			addLoss(t, file, id)
		}
		clusters := slices.Repeat([]string{"home", "standby", "home", "standby", "standby"}, 20)
		observeOn(t, path, func(*model.Snapshot) { polls++ }, clusters...)
		for id, file := range files {
			m, _, err := statefile.Load(file)
			if err != nil || m.Cluster != id || len(m.Predictor.Losses) != 1 || m.Predictor.Losses[0].Group != id || polls < 10 {
				t.Errorf("after %d polls, the file of %s is of %s and has %+v; %v", polls, id, m.Cluster, m.Predictor.Losses, err)
			}
		}
	})
}

// savedText returns the content of the cluster's file.
func (s *sharedFile) savedText() string {
	text, err := os.ReadFile(s.path)
	must(s.t, err)
	return string(text)
}

func TestRaisesHabitsAndGroupsStayWithTheirCluster(t *testing.T) {
	withStandby(t, func(t *testing.T, home, standby *sharedFile) {
		r := home.start(".", home.path)
		home.losePaging("a", 30)
		admin, err := kadm.NewOptClient(home.cluster.ClientOptions()...)
		must(t, err)
		defer admin.Close()
		_, err = admin.AlterTopicConfigs(t.Context(), []kadm.AlterConfig{{Name: "retention.ms", Value: new("2592000000")}}, "a")
		must(t, err)
		time.Sleep(20 * time.Minute)
		home.address.leadTo(standby)
		home.address.leadTo(home)
		r.stop()

		m, _, err := statefile.Load(home.path)
		must(t, err)
		if len(m.Raises) != 1 || !strings.Contains(string(m.Raises[0]), `{"o":{"v":604800000,"i":true},"r":true`) {
			t.Errorf("the old retention of 7d is forgotten: %s", m.Raises)
		}
		var habits struct {
			Watched model.Millis `json:"w"`
		}
		must(t, json.Unmarshal(m.Habits[0], &habits))
		if habits.Watched.Duration() < 20*time.Minute {
			t.Errorf("the habits cover only %s", habits.Watched.Duration())
		}
		if text := home.savedText(); strings.Contains(text, `"g":"c"`) {
			t.Errorf("the first file has a group of the standby:\n%s", text)
		}
		if text := standby.savedText(); regexp.MustCompile(`"[gnt]":"a"`).MatchString(text) {
			t.Errorf("the standby's file has a group or topic of the first cluster:\n%s", text)
		}
	})
}

func startCluster(t *testing.T, id string, names ...string) *fakebroker.Cluster {
	options := fakebroker.Options{CheckInterval: 30 * time.Second, Network: &kfake.VirtualNetwork{}, Kfake: []kfake.Opt{kfake.ClusterID(id)}}
	c, err := fakebroker.Start(t.Context(), options)
	must(t, err)
	t.Cleanup(func() { c.Close() })
	for _, name := range names {
		must(t, c.CreateTopic(t.Context(), name, 1, nil))
		_, err := c.Produce(t.Context(), name, 0, slices.Repeat([]fakebroker.Record{{Timestamp: model.InstantOf(time.Now())}}, 100)...)
		must(t, errors.Join(err, c.Commit(t.Context(), name, name, 0, 10)))
	}
	return c
}
