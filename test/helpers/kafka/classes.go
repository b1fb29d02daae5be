package kafka

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"
)

// classArchive is the class data sharing archive next to a version's jars. It halves the CPU time
// of a broker start. Java ignores an archive written by another Java version.
const classArchive = "broker.jsa"

// writeClassArchive runs a broker until groups can commit. Its clean shutdown writes the archive.
func writeClassArchive(jars string) error {
	dir, err := os.MkdirTemp(jars, "classes-")
	if err != nil {
		return err
	}
	defer func() { _ = os.RemoveAll(dir) }() // at worst a directory stays in the cache
	o := Options{Version: DefaultVersion, JVM: []string{"-XX:ArchiveClassesAtExit=" + filepath.Join(dir, classArchive)}}
	s, err := startSingle(dir, o, filepath.Join(jars, "*"))
	if err != nil {
		return fmt.Errorf("write class archive: %w", err)
	}
	s.cluster.brokers[0].started().Stop(time.Minute)
	if err := s.Close(); err != nil {
		return err
	}
	// The archive is optional: some JVMs cannot write it.
	if err := os.Rename(filepath.Join(dir, classArchive), filepath.Join(jars, classArchive)); !errors.Is(err, os.ErrNotExist) {
		return err
	}
	return nil
}

// classArchiveFlags returns the JVM flag that loads the archive, if it exists. The version's jars
// must be first in classPath.
func classArchiveFlags(classPath string) []string {
	file := filepath.Join(filepath.Dir(filepath.SplitList(classPath)[0]), classArchive)
	if _, err := os.Stat(file); err != nil {
		return nil
	}
	return []string{"-XX:SharedArchiveFile=" + file}
}
