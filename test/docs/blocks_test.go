package docs_test

import (
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"kafka-retention-exporter/test/helpers/pasted"
)

func TestACommandThatWritesHasABlockOfItsOwn(t *testing.T) {
	block := regexp.MustCompile("(?ms)^ *```(\\w*)[^\n]*\n(.*?)^ *```")
	prompted := regexp.MustCompile(`(?m)^ *\$ ((?:.*\\\n)*.*\n)`)
	writing := 0
	err := fs.WalkDir(os.DirFS("../.."), ".", func(path string, e fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case e.IsDir() && path != "." && (e.Name()[0] == '.' || e.Name() == "testdata"):
			return fs.SkipDir
		case filepath.Ext(path) != ".md":
			return nil
		}
		for _, match := range block.FindAllStringSubmatch(textOf(t, filepath.Join("../..", path)), -1) {
			language, text := match[1], match[2]
			if path == "README.md" && language == "text" {
				continue // This is a notification, and not commands.
			}
			if language == "console" {
				var commands strings.Builder
				for _, line := range prompted.FindAllStringSubmatch(text, -1) {
					commands.WriteString(line[1])
				}
				text = commands.String()
			}
			if pasted.Writes(text) {
				writing++
			}
			if pasted.HidesAWrite(text) {
				t.Errorf("%s: one paste runs all of:\n%s", path, text)
			}
		}
		return nil
	})
	if err != nil || writing < 20 {
		t.Fatalf("%d blocks write: %v", writing, err)
	}
}

func TestWhichBlocksHideAWrite(t *testing.T) {
	const grant = "kafka-acls.sh --bootstrap-server b --add --allow-principal User:a --cluster\n"
	for text, want := range map[string]bool{
		"kafka-retention-exporter recover g\nkafka-retention-exporter recover g --execute":        true,
		"kafka-retention-exporter protect status\nkafka-retention-exporter protect release --all": true,
		"kubectl delete pod a\nkubectl delete pvc b":                                              true,
		grant + "kafka-retention-exporter":                                                        true,
		grant + grant:                                                                             false,
		"kafka-retention-exporter recover g \\\n  --execute":                                      false,
		"kafka-topics.sh --list\nkafka-consumer-groups.sh --list":                                 false,
	} {
		if pasted.HidesAWrite(text) != want {
			t.Errorf("want %t for:\n%s", want, text)
		}
	}
}
