package replay

import (
	"bufio"
	"compress/gzip"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
)

// Files lists the *.jsonl and *.jsonl.gz files in a directory, sorted by name.
func Files(dir string) ([]string, error) {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return nil, fmt.Errorf("list vector files: %w", err)
	}
	var files []string
	for _, entry := range entries {
		if name := entry.Name(); strings.HasSuffix(name, ".jsonl") || strings.HasSuffix(name, ".jsonl.gz") {
			files = append(files, filepath.Join(dir, name))
		}
	}
	return files, nil
}

// maxLineBytes bounds one vector. Real ones have at most a few hundred kilobytes.
const maxLineBytes = 64 << 20

// File replays the vectors in a file. It calls differs for each difference and stops if that
// returns false. It returns only read errors.
func File(path string, differs func(error) (proceed bool)) (Counts, error) {
	var counts Counts
	file, err := os.Open(path)
	if err != nil {
		return counts, fmt.Errorf("open vectors: %w", err)
	}
	defer func() { _ = file.Close() }()
	var text io.Reader = file
	if strings.HasSuffix(path, ".gz") {
		if text, err = gzip.NewReader(file); err != nil {
			return counts, fmt.Errorf("read vectors %s: %w", path, err)
		}
	}
	lines := bufio.NewScanner(text)
	lines.Buffer(nil, maxLineBytes)
	for lines.Scan() {
		got, err := Line(lines.Bytes())
		counts.Add(got)
		if err != nil && !differs(err) {
			return counts, nil
		}
	}
	if err := lines.Err(); err != nil {
		return counts, fmt.Errorf("read vectors %s: %w", path, err)
	}
	return counts, nil
}
