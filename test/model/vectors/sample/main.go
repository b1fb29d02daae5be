// Command sample replays the vector files in a directory, prints the names of those on which the
// model differs from Kafka, and exits 1 if there are any. It is minimal because it is compiled once
// per mutant.
package main

import (
	"fmt"
	"io"
	"os"
	"path/filepath"

	"kafka-retention-exporter/test/model/vectors/replay"
)

func main() {
	if len(os.Args) != 2 {
		fmt.Fprintln(os.Stderr, "usage: sample FOLDER")
		os.Exit(2)
	}
	differs, err := run(os.Args[1], os.Stdout)
	if err != nil {
		fmt.Fprintln(os.Stderr, "sample:", err)
		os.Exit(2)
	}
	if differs {
		os.Exit(1)
	}
}

func run(dir string, out io.Writer) (differs bool, err error) {
	files, err := replay.Files(dir)
	if err != nil {
		return false, err
	}
	if len(files) == 0 {
		return false, fmt.Errorf("replay %s: no vector files", dir)
	}
	for _, file := range files {
		_, err := replay.File(file, func(error) bool {
			fmt.Fprintln(out, filepath.Base(file))
			differs = true
			return false
		})
		if err != nil {
			return false, err
		}
	}
	return differs, nil
}
