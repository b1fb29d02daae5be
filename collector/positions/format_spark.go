package positions

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"

	"kafka-retention-exporter/internal/input"
	"kafka-retention-exporter/model"
)

var sparkVersion = regexp.MustCompile(`^(v\d{1,3})[ \t]*(?:\n|$)`)

// parseSpark parses a file of Structured Streaming's offset log (OffsetSeqLog): the version, a line
// of metadata, then a line per source, which is "-" if the source has no offset yet. In v2 that
// line begins with the source's name or number and a colon. If several sources read one partition,
// the lowest offset counts.
func parseSpark(text []byte) (offsetSet, error) {
	version := string(sparkVersion.FindSubmatch(text)[1])
	if version != "v1" && version != "v2" {
		return nil, fmt.Errorf("version %s of Spark's offset log is not supported; want v1 or v2", version)
	}
	lowest, number := offsetSet{}, 0
	for line := range bytes.Lines(text) {
		number++
		line = bytes.TrimSpace(line)
		if number == 1 || len(line) == 0 {
			continue
		}
		if version == "v2" && line[0] != '{' { // not the metadata
			_, line, _ = bytes.Cut(line, []byte(":"))
		}
		if string(bytes.TrimSpace(line)) == "-" {
			continue
		}
		if !json.Valid(line) {
			return nil, fmt.Errorf(`line %d is cut off or invalid; want Spark's offsets, such as {"orders":{"0":5}}`, number)
		}
		offsets, err := parseTopicMap(line)
		if err != nil {
			return nil, fmt.Errorf("line %d: %w", number, err)
		}
		for key, offset := range offsets {
			if other, ok := lowest[key]; !ok || offset < other {
				lowest[key] = offset
			}
		}
	}
	if len(lowest) == 0 {
		return nil, fmt.Errorf("%w: the Spark file has no Kafka offsets; want the checkpoint directory, or a file in its offsets directory", errNoOffsets)
	}
	return lowest, nil
}

// parseTopicMap parses {"orders":{"0":5}}. JSON of another shape, such as Spark's metadata or the
// offset of a source other than Kafka, yields no offsets.
func parseTopicMap(text []byte) (offsetSet, error) {
	var topics map[string]map[int64]jsonScalar
	// Unmarshal skips the values of another shape and decodes the rest.
	mixed := json.Unmarshal(text, &topics) != nil
	offsets := offsetSet{}
	for _, topic := range slices.Sorted(maps.Keys(topics)) {
		for _, partition := range slices.Sorted(maps.Keys(topics[topic])) {
			if err := offsets.add(topic, strconv.FormatInt(partition, 10), string(topics[topic][partition])); err != nil {
				return nil, fmt.Errorf("%s: %w", input.Name(topic), err)
			}
		}
	}
	if mixed && len(offsets) > 0 {
		return nil, errors.New(`offsets are mixed with other fields; want only topics, such as {"orders":{"0":5}}`)
	}
	return offsets, nil
}

// lastSparkBatch returns the offsets file of the last completed batch, given a checkpoint directory
// or its offsets directory. Spark writes offsets/N before it reads batch N, and commits/N afterwards,
// so the newest offsets file may be ahead of the job.
func lastSparkBatch(dir string) (path string, err error) {
	checkpoint := dir
	commits, err := os.ReadDir(filepath.Join(checkpoint, "commits"))
	if errors.Is(err, fs.ErrNotExist) && filepath.Base(dir) == "offsets" {
		checkpoint = filepath.Join(dir, "..")
		commits, err = os.ReadDir(filepath.Join(checkpoint, "commits"))
	}
	if errors.Is(err, fs.ErrNotExist) {
		return "", fmt.Errorf("%s is not a regular file, nor a Spark checkpoint with the directories commits and offsets", dir)
	} else if err != nil {
		return "", err
	}
	last := -1
	for _, entry := range commits {
		if batch, err := strconv.Atoi(entry.Name()); err == nil { // not a checksum or temporary file
			last = max(last, batch)
		}
	}
	if last < 0 {
		return "", fmt.Errorf("%w: the Spark checkpoint %s has no completed batch yet", errNoOffsets, dir)
	}
	return filepath.Join(checkpoint, "offsets", strconv.Itoa(last)), nil
}

// sparkBatchCompleted returns when Spark wrote the commit of a batch, given its offsets file. Some mounts of object
// stores give every file the time 0.
func sparkBatchCompleted(offsetsFile string) model.Maybe[model.Instant] {
	checkpoint := filepath.Dir(filepath.Dir(offsetsFile))
	info, err := os.Stat(filepath.Join(checkpoint, "commits", filepath.Base(offsetsFile)))
	if err != nil {
		return model.Maybe[model.Instant]{}
	}
	at := model.InstantOf(info.ModTime())
	return model.MaybeOf(at, at > 0)
}
