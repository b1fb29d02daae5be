package mirror

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	kafkatest "kafka-retention-exporter/test/helpers/kafka"
	"kafka-retention-exporter/test/helpers/process"
)

// flushEvery is offset.flush.interval.ms. Its default of a minute would only make the test longer.
const flushEvery = 5 * time.Second

// mirrorMaker copies all topics of the cluster eu to the cluster us.
type mirrorMaker struct {
	*process.Process
	t              *testing.T
	dir, classPath string
}

func newMirrorMaker(t *testing.T, eu, us *kafkatest.Cluster) *mirrorMaker {
	m := &mirrorMaker{t: t, dir: t.TempDir()}
	list := filepath.Join(m.dir, "classpath")
	mvn := exec.CommandContext(t.Context(), "mvn", "-q", "-B", "-f", "testdata/pom.xml", "dependency:build-classpath", "-Dmdep.outputFile="+list)
	if out, err := mvn.CombinedOutput(); err != nil {
		t.Fatalf("download MirrorMaker: %v\n%s", err, out)
	}
	classPath, err := os.ReadFile(list)
	must(t, err)
	m.classPath = string(classPath)

	properties := fmt.Sprintf(`clusters = eu, us
eu.bootstrap.servers = %s
us.bootstrap.servers = %s
eu->us.enabled = true
us->eu.emit.heartbeats.enabled = false
us.offset.flush.interval.ms = %d
us.scheduled.rebalance.max.delay.ms = 0
replication.factor = 1
`, eu.Addresses()[0], us.Addresses()[0], flushEvery.Milliseconds())
	for _, topic := range []string{"checkpoints.topic", "heartbeats.topic", "offset-syncs.topic", "offset.storage", "status.storage", "config.storage"} {
		properties += topic + ".replication.factor = 1\n"
	}
	// The copies must outlive their originals.
	properties += "sync.topic.configs.enabled = false\nconfig.properties.exclude = .*\n"
	must(t, os.WriteFile(filepath.Join(m.dir, "mm2.properties"), []byte(properties), 0o600))
	return m
}

// start runs the process until it is killed or the test ends.
func (m *mirrorMaker) start() {
	log := filepath.Join(m.dir, "console.log")
	p, err := process.Start(exec.Command("java", "-Xmx512m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Dlog4j2.level=WARN",
		"-cp", m.classPath, "org.apache.kafka.connect.mirror.MirrorMaker", filepath.Join(m.dir, "mm2.properties")), log)
	must(m.t, err)
	m.Process = p
	m.t.Cleanup(func() {
		p.Kill()
		if text, _ := os.ReadFile(log); m.t.Failed() {
			m.t.Logf("MirrorMaker's log:\n%s", strings.TrimSpace(string(text[max(0, len(text)-4000):])))
		}
	})
}
