package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
)

// chartFolder has copies, because a Helm chart can read only its own files.
const chartFolder = "../../examples/kubernetes/chart/files/dashboards"

func main() {
	if err := errors.Join(write(".."), write(chartFolder)); err != nil {
		fmt.Fprintln(os.Stderr, "build:", err)
		os.Exit(1)
	}
}

func write(dir string) error {
	files, err := files()
	if err != nil {
		return err
	}
	for name, text := range files {
		if err := os.WriteFile(filepath.Join(dir, name), text, 0o644); err != nil {
			return fmt.Errorf("write dashboard: %w", err)
		}
	}
	return nil
}

// files returns each dashboard's JSON by file name.
func files() (map[string][]byte, error) {
	out := map[string][]byte{}
	for name, build := range map[string]func() (classic, error){
		"retention-overview.json":  overview,
		"group-and-partition.json": groupAndPartition,
		"exporter-health.json":     exporterHealth,
	} {
		made, err := build()
		if err != nil {
			return nil, fmt.Errorf("build %s: %w", name, err)
		}
		if out[name], err = encode(made); err != nil {
			return nil, fmt.Errorf("encode %s: %w", name, err)
		}
	}
	return out, nil
}

// encode returns indented JSON without HTML escaping.
func encode(d classic) ([]byte, error) {
	var out bytes.Buffer
	encoder := json.NewEncoder(&out)
	encoder.SetEscapeHTML(false)
	encoder.SetIndent("", "  ")
	err := encoder.Encode(d)
	return out.Bytes(), err
}
