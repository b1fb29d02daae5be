package harness

import (
	"crypto/sha256"
	"embed"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	kafkatest "kafka-retention-exporter/test/helpers/kafka"
)

//go:embed testdata
var programs embed.FS

// programFile returns the path of a temporary copy of a file of testdata.
func programFile(t *testing.T, name string) string {
	dir := t.TempDir()
	Must(t, os.CopyFS(dir, programs))
	return filepath.Join(dir, "testdata", name)
}

// JavaCommand returns the command that runs the Java clients. The first use downloads Kafka Streams.
func JavaCommand(t *testing.T) *exec.Cmd {
	classPath := kafkatest.ClassPath(t, "org.apache.kafka:kafka-streams:"+kafkatest.DefaultVersion+":jar")
	return exec.Command("java", "-Xmx512m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Dlog4j2.level=WARN",
		"-Djava.io.tmpdir="+t.TempDir(), "-cp", classPath, programFile(t, "Consumers.java"))
}

// PythonCommand returns the command that runs the librdkafka clients.
func PythonCommand(t *testing.T) *exec.Cmd {
	return exec.Command(Python(t), programFile(t, "consumers.py"))
}

// Python returns the path of an interpreter that has librdkafka. The first use creates a virtual environment, as does a change
// of the requirements or of the interpreter.
func Python(t *testing.T) string {
	requirements := programFile(t, "requirements.txt")
	pinned, err := os.ReadFile(requirements)
	Must(t, err)
	interpreter := runPython(t, "python3", "-c", "import sys; print(sys.executable, sys.version)")
	cache := kafkatest.CacheDir(t)
	venv := filepath.Join(cache, fmt.Sprintf("venv-%.6x", sha256.Sum256(append(pinned, interpreter...))))
	if _, err := os.Stat(venv); err != nil {
		Must(t, os.MkdirAll(cache, 0o755))
		partial, err := os.MkdirTemp(cache, "venv-partial-")
		Must(t, err)
		defer func() { _ = os.RemoveAll(partial) }() // at worst a directory stays in the cache
		runPython(t, "python3", "-m", "venv", partial)
		runPython(t, filepath.Join(partial, "bin", "python"), "-m", "pip", "install", "--only-binary=:all:", "-r", requirements)
		if err := os.Rename(partial, venv); !errors.Is(err, fs.ErrExist) { // a concurrent run may have been first
			Must(t, err)
		}
	}
	return filepath.Join(venv, "bin", "python")
}

// nodeCommand installs the pinned KafkaJS, and returns the command that runs its clients. Only the first use downloads it.
func nodeCommand(t *testing.T) *exec.Cmd {
	program := programFile(t, "consumers.js")
	install := exec.CommandContext(t.Context(), "npm", "ci", "--ignore-scripts", "--no-audit", "--no-update-notifier",
		"--prefer-offline", "--cache="+filepath.Join(kafkatest.CacheDir(t), "npm"))
	install.Dir = filepath.Dir(program)
	if out, err := install.CombinedOutput(); err != nil {
		t.Fatalf("install KafkaJS (needs Node.js 26 with npm): %v\n%s", err, out)
	}
	return exec.Command("node", program)
}

func runPython(t *testing.T, python string, args ...string) []byte {
	t.Helper()
	out, err := exec.CommandContext(t.Context(), python, args...).CombinedOutput()
	if err != nil {
		t.Fatalf("install confluent-kafka (needs Python 3.15 with venv): %s %v: %v\n%s", python, args, err, out)
	}
	return out
}
