package frameworks

import (
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"kafka-retention-exporter/test/helpers/harness"
	"kafka-retention-exporter/test/helpers/process"
)

// consumerLogFile has the output of all runs of a scene's consumer.
const consumerLogFile = "consumer.log"

func (s *scene) startConsumer(cmd *exec.Cmd) *process.Process {
	p, err := process.Start(cmd, s.path(consumerLogFile))
	harness.Must(s.t, err)
	s.t.Cleanup(p.Kill)
	return p
}

// consumerLog leaves out a line that is still being written.
func (s *scene) consumerLog() string {
	content, err := os.ReadFile(s.path(consumerLogFile))
	harness.Must(s.t, err)
	log := string(content)
	return log[:strings.LastIndex(log, "\n")+1]
}

type position struct {
	partition int
	offset    int64
}

// reads returns the records that the consumer has logged, in their order and with repeats.
func (s *scene) reads() (all []position) {
	for line := range strings.Lines(s.consumerLog()) {
		var read position
		if _, err := fmt.Sscanf(line, "Partition:%d\tOffset:%d", &read.partition, &read.offset); err == nil {
			all = append(all, read)
		}
	}
	return all
}

// hasReached reports whether the consumer's latest record on each partition is at an offset or beyond it.
func (s *scene) hasReached(offset int64) bool {
	var next [partitions]int64
	for _, read := range s.reads() {
		next[read.partition] = read.offset + 1
	}
	return slices.Min(next[:]) > offset
}

// writeUntilRead writes until the consumer gets new records, because one that jumps to the log end misses the earlier ones.
func (s *scene) writeUntilRead() {
	s.t.Helper()
	first := s.logEnd()
	s.await("the consumer to read new records", func() bool {
		s.write(1)
		return s.hasReached(first)
	})
	s.await("the consumer to reach the log end", func() bool { return s.hasReached(s.logEnd() - 1) })
}

// startConsole runs Kafka's console consumer, which joins the group.
func (s *scene) startConsole(reset harness.ResetPolicy) *process.Process {
	return s.startConsumer(exec.Command(filepath.Join(s.programs.tools, "kafka-console-consumer.sh"),
		"--bootstrap-server", s.kafka.Addresses()[0], "--group", s.group, "--topic", s.topic,
		"--command-property", "auto.offset.reset="+string(reset), "--command-property", "auto.commit.interval.ms=500",
		"--formatter-property", "print.partition=true", "--formatter-property", "print.offset=true",
		"--formatter-property", "print.value=false"))
}

// buildFlinkJob downloads Flink, compiles the job, and returns the class path of both.
func buildFlinkJob(t *testing.T) string {
	run := func(program string, args ...string) {
		if out, err := exec.CommandContext(t.Context(), program, args...).CombinedOutput(); err != nil {
			t.Fatalf("build the Flink job: %s: %v\n%s", program, err, out)
		}
	}
	dir := t.TempDir()
	list := filepath.Join(dir, "classpath")
	run("mvn", "-q", "-B", "-f", "testdata/pom.xml", "dependency:build-classpath", "-Dmdep.outputFile="+list)
	jars, err := os.ReadFile(list)
	harness.Must(t, err)
	run("javac", "-cp", string(jars), "-d", dir, "testdata/OffsetsJob.java")
	return dir + string(os.PathListSeparator) + string(jars)
}

// flinkJob is one run of testdata/OffsetsJob.java.
type flinkJob struct {
	*process.Process
	scene *scene
	input io.Writer
}

// originalUID is that of the Kafka source, until a test drops the source's state.
const originalUID = "source"

// startFlink runs the job, from its latest checkpoint if it has one.
func (s *scene) startFlink(reset harness.ResetPolicy, sourceUID string, flags ...string) flinkJob {
	cmd := exec.Command("java", "-Xmx512m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Djava.io.tmpdir="+s.dir,
		"-cp", s.programs.flinkClassPath, "OffsetsJob", "--bootstrap", s.kafka.Addresses()[0], "--group", s.group, "--topic", s.topic,
		"--checkpoints", s.path("checkpoints"), "--strategy", strings.ToUpper(string(reset)), "--sourceUid", sourceUID)
	cmd.Args = append(cmd.Args, flags...)
	if len(s.checkpoints) > 0 {
		cmd.Args = append(cmd.Args, "--fromSavepoint", s.checkpoints[len(s.checkpoints)-1])
	}
	input, err := cmd.StdinPipe()
	harness.Must(s.t, err)
	return flinkJob{s.startConsumer(cmd), s, input}
}

var checkpointLine = regexp.MustCompile(`(?m)^Checkpoint:(.+)$`)

// checkpoint takes a checkpoint, after which Flink commits its offsets to Kafka.
func (j flinkJob) checkpoint() {
	s := j.scene
	_, err := fmt.Fprintln(j.input)
	harness.Must(s.t, err)
	var logged [][]string
	s.await("a checkpoint", func() bool {
		logged = checkpointLine.FindAllStringSubmatch(s.consumerLog(), -1)
		return len(logged) > len(s.checkpoints)
	})
	s.checkpoints = append(s.checkpoints, logged[len(logged)-1][1])
}

// commitAtEnd lets the job read new records, and only then commit.
func (j flinkJob) commitAtEnd() {
	j.scene.writeUntilRead()
	j.checkpoint()
	j.scene.awaitCommit(j.scene.logEnd())
}

// catchUp lets the job commit all the way through its backlog.
func (j flinkJob) catchUp() {
	s := j.scene
	before := len(s.reads())
	s.write(1)
	s.await("the job to read", func() bool { return len(s.reads()) > before })
	s.await("the job to read its backlog", func() bool {
		j.checkpoint()
		return s.hasReached(s.logEnd() - 1)
	})
	j.commitAtEnd()
}
