package brokers

import (
	"cmp"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"sync"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"

	"kafka-retention-exporter/test/endtoend"
	"kafka-retention-exporter/test/helpers/harness"
	kafkatest "kafka-retention-exporter/test/helpers/kafka"
	"kafka-retention-exporter/test/helpers/releases"
	"kafka-retention-exporter/test/helpers/tier"
)

type scenario struct {
	name    string
	cluster clusterKind
	run     func(*stage)
}

var longScenarios = []scenario{
	{"01 group stops", shared, groupStops},
	{"01 group stops and one of three brokers restarts", threeBrokers, brokerRestarts},
	{"02 group is slow", shared, groupIsSlow(byTime)},
	{"03 group stops by size", shared, groupStopsBySize},
	{"03 group is slow by size", shared, groupIsSlow(bySize)},
	{"03 surge by size", shared, surge},
	{"06 group never returns", shared, groupNeverReturns},
	{"06 group never returns and the cap is reached", shared, capIsReached},
	{"07 new group reads from the log start", shared, newGroupReads},
	{"10 killed around each commit of an intent", shared, killedAround(intentCommit)},
	{"10 killed around each config change", shared, killedAround(configChange)},
	{"10 killed around each commit of a result", shared, killedAround(resultCommit)},
	{"11 replaced instance raises late", shared, replacedInstanceRaises},
	{"12 offsets expire", shortOffsets, offsetsExpire},
}

var shortScenarios = []scenario{
	{"04 groups are healthy", shared, groupsAreHealthy},
	{"05 broker default is raised", shortDefault, defaultIsRaised},
	{"08 person sets another value", shared, personSetsValue},
	{"09 tool reverts the config", shared, toolReverts},
	{"12 offsets expire and the controller restarts", shortOffsets, offsetsExpireBeforeRestart},
	{"13 disk fits one of two steps", shared, diskFitsOne},
	{"14 free space falls", shared, freeSpaceFalls},
	{"15 topic is re-created", shared, topicIsRecreated},
	{"16 ACL refuses", restricted, aclRefuses},
	{"16 broker policy refuses", restricted, brokerPolicyRefuses},
	{"16 state topic is missing", restricted, stateTopicIsMissing},
	{"17 dry run", shared, dryRun},
	{"17 compacted and tiered topics", restricted, compactedAndTiered},
	{"18 no instance is active", shared, noInstanceIsActive},
}

// upgradeScenarios hand an extension over from each release that has protect. They have no number of their own.
func upgradeScenarios() []scenario {
	all := []scenario{{"00 extension of 0.3.0 is ended", shared, extensionOfFirstProtect}}
	for _, r := range releases.Since("0.4.0") {
		run := func(s *stage) { restoreOffsetsSavedBy(s, r.Number) }
		all = append(all, scenario{"00 extension of " + r.Number + " is ended", shortOffsets, run})
	}
	return all
}

var readerScenarios = []scenario{
	{"19 group loses records on another topic", shared, losesOnAnotherTopic},
	{"20 group is already losing records", shared, alreadyLosing},
	{"22 group returns at latest", shortOffsets, returnsAtLatest},
	{"22 offsets are committed again", shortOffsets, offsetsAreCommittedAgain},
	{"22 expired group comes back and deleted one stays away", shortOffsets, onlyExpiredGroupComesBack},
	{"24 topic is idle until the offsets expire", shortOffsets, idleUntilExpiry},
	{"29 state topic has another cluster's records", shared, foreignRecords},
	{"31 doctor tests the ACLs and the restore", restricted, doctorTestsOffsetsAndRestore},
	{"34 group has no offset on one partition", shared, noOffsetOnOnePartition},
	{"35 member hangs on ten records", shared, hangsOnFewRecords},
	{"38 group returns at latest between two polls", shortOffsets, returnsUnseen},
	{"40 offsets of a KIP-848 group expire one by one", shortOffsets, offsetsExpireOneByOne},
}

var shortReaderScenarios = []scenario{
	{"39 group is reset before the controller starts", shortOffsets, resetGroupExpires(true)},
	{"39 group is reset after the controller starts", shortOffsets, resetGroupExpires(false)},
	{"47 only segment stays open", shared, segmentStaysOpen},
	{"48 pattern outlasts a new controller", shortOffsets, patternOutlastsAMove},
	{"22 offsets come back by default", shortOffsets, offsetsComeBackByDefault},
	{"22 default commit lacks its ACL", shortOffsetsWithACLs, defaultCommitLacksACL},
	{"49 deleted KIP-848 group stays away", shared, deletedGroupStaysAway},
}

func TestMain(m *testing.M) {
	if err := flag.Set("test.parallel", strconv.Itoa(len(longScenarios)+len(shortScenarios))); err != nil {
		panic(err)
	}
	os.Exit(m.Run())
}

// suite is what the scenarios share.
type suite struct {
	binary, tools string
	version       string            // of Kafka; empty for that of each kind of cluster
	released      map[string]string // binaries, by version number
	clusters      map[clusterKind]*kafkatest.Cluster
	alerts        *alertLog
	// starting lets one scenario at a time create its topics and start its controller.
	starting sync.Mutex
}

func TestScenarios(t *testing.T) { runScenarios(t, newSuite(t), longScenarios, shortScenarios) }

// TestProtectedReaders has the scenarios on who is protected, and on expired offsets.
func TestProtectedReaders(t *testing.T) {
	all := newSuite(t)
	all.released = map[string]string{}
	for _, r := range releases.Since("0.3.0") {
		all.released[r.Number] = endtoend.BuildRelease(t, r.Commit)
	}
	runScenarios(t, all, slices.Concat(upgradeScenarios(), readerScenarios), shortReaderScenarios)
}

// TestProtectWithZooKeeper runs in the step "versions".
func TestProtectWithZooKeeper(t *testing.T) {
	all := newSuite(t)
	all.version = kafkatest.Kafka36
	runScenarios(t, all, []scenario{
		{"01 group stops", shared, groupStops},
		{"03 group stops by size", shared, groupStopsBySize},
		{"10 killed around each config change", shared, killedAround(configChange)},
		{"22 offsets are committed again", shortOffsets, offsetsAreCommittedAgain},
	}, nil)
}

func newSuite(t *testing.T) *suite {
	tier.Full(t)
	kafkatest.Require(t)
	return &suite{binary: endtoend.Build(t), tools: kafkatest.Tools(t), clusters: map[clusterKind]*kafkatest.Cluster{}}
}

// runScenarios starts the servers that the selected scenarios need before it runs any, because a starting broker
// delays the polls of the others. The second scenarios begin when the first have ended, because two cores cannot keep
// the polls of both on time.
func runScenarios(t *testing.T, all *suite, first, second []scenario) {
	targets := map[string][]string{}
	var firstRunning sync.WaitGroup
	for i, sc := range slices.Concat(first, second) {
		t.Run(sc.name, func(t *testing.T) {
			id := fmt.Sprintf("s%s%c", sc.name[:2], 'a'+i%26)
			targets[id], all.clusters[sc.cluster] = []string{freeAddress(t), freeAddress(t)}, nil
			long := i < len(first)
			if long {
				firstRunning.Add(1)
				t.Cleanup(firstRunning.Done)
			}
			t.Parallel()
			if all.alerts == nil {
				t.Fatal("the servers did not start")
			}
			if !long {
				firstRunning.Wait()
			}
			sc.run(newStage(t, all, sc.cluster, id, targets[id]))
		})
	}
	for kind := range all.clusters {
		options := kind.options(t)
		options.Version = cmp.Or(all.version, options.Version)
		c := kafkatest.Start(t, options)
		// This creates __transaction_state, which would delay a controller's first poll by seconds.
		_, _, err := c.Client(kgo.TransactionalID("first")).ProducerID(c.Context(patience))
		c.Must(err)
		all.clusters[kind] = c
	}
	all.alerts = startPrometheus(t, targets)
}

func freeAddress(t *testing.T) string { return fmt.Sprintf("127.0.0.1:%d", kafkatest.FreePort(t)) }

type clusterKind int

const (
	shared clusterKind = iota
	threeBrokers
	shortDefault // its topics inherit the retention
	shortOffsets // offsets expire after a minute
	shortOffsetsWithACLs
	restricted // has an authorizer, testdata/FixedRetention.java and tiered storage
)

func (k clusterKind) options(t *testing.T) (o kafkatest.Options) {
	switch k {
	case threeBrokers:
		o.Brokers = 3
	case shortDefault:
		o.Properties = map[string]string{"log.retention.ms": fmt.Sprint(byTime.original)}
	case shortOffsets, shortOffsetsWithACLs:
		o.Properties = map[string]string{"offsets.retention.minutes": "1", "offsets.retention.check.interval.ms": "1000"}
		if k == shortOffsetsWithACLs {
			addAuthorizer(o.Properties)
		}
	case restricted:
		o.Classes = []string{t.TempDir()}
		javac := exec.CommandContext(t.Context(), "javac", "-proc:none", "-cp", kafkatest.ClassPath(t), "-d", o.Classes[0], "testdata/FixedRetention.java")
		javac.Stderr = t.Output()
		harness.Must(t, javac.Run())
		o.Version = "4.3.1" // the test jar of 4.4.0 lacks LocalTieredStorage
		o.Jars = []string{"org.apache.kafka:kafka-storage:" + o.Version + ":jar:test"}
		o.Properties = map[string]string{
			"alter.config.policy.class.name": "FixedRetention",

			"remote.log.storage.system.enable":                         "true",
			"remote.log.storage.manager.class.name":                    "org.apache.kafka.server.log.remote.storage.LocalTieredStorage",
			"remote.log.metadata.manager.listener.name":                "PLAINTEXT",
			"remote.log.manager.task.interval.ms":                      "5000",
			"rlmm.config.remote.log.metadata.topic.replication.factor": "1",
			"rlmm.config.remote.log.metadata.topic.num.partitions":     "1",
			"rsm.config.dir": filepath.Join(t.TempDir(), "remote"),
		}
		addAuthorizer(o.Properties)
	}
	return o
}

// addAuthorizer makes the brokers enforce ACLs on the resources that have any.
func addAuthorizer(properties map[string]string) {
	properties["authorizer.class.name"] = "org.apache.kafka.metadata.authorizer.StandardAuthorizer"
	properties["allow.everyone.if.no.acl.found"] = "true"
}
