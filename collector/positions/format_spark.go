package positions

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strconv"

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
	lowest, end := offsetSet{}, 0
	for line := range bytes.Lines(text) {
		isVersion := end == 0
		end += len(line)
		line = bytes.TrimLeft(line, space)
		if isVersion || len(line) == 0 {
			continue
		}
		if version == "v2" && line[0] != '{' { // not the metadata
			_, line, _ = bytes.Cut(line, []byte(":"))
		}
		if string(bytes.TrimSpace(line)) == "-" {
			continue
		}
		offsets, err := parseSparkSource(text, end-len(line), end)
		if err != nil {
			return nil, err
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

// parseSparkSource parses the JSON in text[start:end]. Spark's metadata and the offset of a source other than Kafka yield no offsets.
func parseSparkSource(text []byte, start, end int) (offsetSet, error) {
	value, err := readJSON(text, start, end)
	if err != nil || !value.isObject() {
		return nil, err
	}
	offsets := offsetSet{}
	err = offsets.addTopics(value)
	if errors.As(err, new(otherShapeError)) {
		return nil, nil
	}
	return offsets, err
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
