package kafka

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

// Tools returns a temporary directory with the command line tools of DefaultVersion under their
// usual names, such as kafka-acls.sh. Put it in PATH to run documented commands verbatim.
func Tools(t testing.TB) (folder string) {
	t.Helper()
	return ToolsOf(t, DefaultVersion)
}

// ToolsOf is Tools for another version. Before Kafka 4, only the tools for groups and the console consumer are sure to
// start, and with ZooKeeper also kafka-configs.sh.
func ToolsOf(t testing.TB, version string) (folder string) {
	t.Helper()
	Require(t)
	ctx, cancel := context.WithTimeout(t.Context(), 10*time.Minute)
	defer cancel()
	folder = t.TempDir()
	if err := writeTools(ctx, folder, version); err != nil {
		t.Fatalf("prepare kafka's tools: %v", err)
	}
	return folder
}

// writeTools writes the launcher scripts. The CSV jar is needed for offset reset files.
func writeTools(ctx context.Context, folder, version string) error {
	own, err := jars(ctx, version)
	if err != nil {
		return err
	}
	artifacts := []string{
		"org.apache.kafka:kafka-tools:" + version + ":jar",
		"com.fasterxml.jackson.dataformat:jackson-dataformat-csv:2.21.7:jar",
	}
	classes, parent := toolClasses, "org.apache.kafka.tools."
	if UsesZooKeeper(version) { // The broker's own jars have these tools.
		artifacts, classes, parent = nil, olderToolClasses, "kafka."
	}
	tools, err := extraJars(ctx, artifacts)
	if err != nil {
		return err
	}
	var all []string
	for _, dir := range append([]string{own}, tools...) {
		all = append(all, filepath.Join(dir, "*"))
	}
	classPath := strings.Join(all, string(os.PathListSeparator))
	log := logging(version)
	logFile := filepath.Join(folder, log.file)
	quiet := strings.ReplaceAll(log.text, "INFO", "WARN")
	if err := os.WriteFile(logFile, []byte(quiet), 0o644); err != nil {
		return err
	}
	for script, main := range classes {
		main = parent + main
		if script == "kafka-configs.sh" && configToolIsInBroker(version) {
			main = "kafka.admin.ConfigCommand"
		}
		quoted := fmt.Sprintf("%q", append(classArchiveFlags(classPath), log.flag+logFile, "-cp", classPath))
		text := fmt.Sprintf("#!/bin/sh\nexec java -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -Xlog:disable -Xlog:all=warning:stderr %s %s \"$@\"\n",
			strings.Trim(quoted, "[]"), main)
		if err := os.WriteFile(filepath.Join(folder, script), []byte(text), 0o755); err != nil {
			return err
		}
	}
	return nil
}

// configToolIsInBroker reports whether a version is before 4.4, which moved kafka-configs.sh to the jar of the tools.
func configToolIsInBroker(version string) bool {
	var major, minor int
	_, err := fmt.Sscanf(version, "%d.%d", &major, &minor)
	return err == nil && (major < 4 || major == 4 && minor < 4)
}

var toolClasses = map[string]string{
	"kafka-acls.sh":             "AclCommand",
	"kafka-configs.sh":          "ConfigCommand",
	"kafka-console-consumer.sh": "consumer.ConsoleConsumer",
	"kafka-console-producer.sh": "ConsoleProducer",
	"kafka-consumer-groups.sh":  "consumer.group.ConsumerGroupCommand",
	"kafka-delete-records.sh":   "DeleteRecordsCommand",
	"kafka-get-offsets.sh":      "GetOffsetShell",
	"kafka-log-dirs.sh":         "LogDirsCommand",
	"kafka-topics.sh":           "TopicCommand",
}

var olderToolClasses = map[string]string{
	"kafka-configs.sh":          "admin.ConfigCommand",
	"kafka-console-consumer.sh": "tools.ConsoleConsumer",
	"kafka-console-producer.sh": "tools.ConsoleProducer",
	"kafka-consumer-groups.sh":  "admin.ConsumerGroupCommand",
}
