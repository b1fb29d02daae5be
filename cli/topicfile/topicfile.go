// Package topicfile reads what a change does to topics: from whatif's short file, from Strimzi's KafkaTopic resources, or
// from a Terraform or OpenTofu plan. Each reader knows what its tool does with a config that the file omits.
package topicfile

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"

	"kafka-retention-exporter/advice/whatif"
	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/internal/input"
)

const (
	maxYAML  = 16 * input.MiB
	maxPlan  = 64 * input.MiB
	maxNamed = 5 // in a note

	wantFormats = `want topics with their configs, such as "orders: {retention.ms: 7d}", Strimzi KafkaTopic resources, or a plan from terraform show -json`
)

// Read returns the proposals in files, sorted by topic, and a few notes on what it left out. before has the files with the
// Strimzi resources from before the change. The path "-" stands for stdin. If there is neither a proposal nor an error,
// the files change no topic.
func Read(files, before []string, stdin io.Reader) (proposals []whatif.Proposal, notes []string, err error) {
	paths := slices.Concat(files, before)
	if first := slices.Index(paths, "-"); first >= 0 && slices.Contains(paths[first+1:], "-") {
		return nil, nil, errors.New("only one file can be standard input")
	}
	old := &reader{isBefore: true, allowsBlank: true}
	proposed := &reader{allowsBlank: len(before) > 0, proposals: map[string]whatif.Proposal{}, places: map[string]string{}}
	if err := old.readFiles(before, stdin); err != nil {
		return nil, nil, fmt.Errorf("read the resources before the change: %w", err)
	}
	if err := proposed.readFiles(files, stdin); err != nil {
		return nil, nil, fmt.Errorf("read proposed configs: %w", err)
	}
	if !proposed.hasContent && !old.hasContent {
		return nil, proposed.notes(), errors.New("read proposed configs: the input lists no topic; " + wantFormats)
	}
	proposed.compareWith(old.resources)
	for _, topic := range slices.Sorted(maps.Keys(proposed.proposals)) {
		// An update without changes stays, because the cluster must have its topic.
		if p := proposed.proposals[topic]; p.Deletes || len(p.Changes) > 0 || p.Resource != "" {
			proposals = append(proposals, p)
		}
	}
	return proposals, proposed.notes(), nil
}

// reader collects the content of the files on one side of a change.
type reader struct {
	isBefore, allowsBlank bool
	path                  string // of the file that is being read
	hasContent            bool   // A file had a topic, or was a plan.

	proposals map[string]whatif.Proposal // by topic
	places    map[string]string          // where each topic is defined
	resources []resource
	// cluster is the one whose topics the plans update or delete, as the resource at clusterAddress names it.
	cluster, clusterAddress string

	// These names are for the notes.
	otherKinds, otherConfigs, unmanaged, gone, notJudged, unknownConfigs []string
}

func (r *reader) readFiles(paths []string, stdin io.Reader) (err error) {
	for _, path := range paths {
		var data []byte
		if r.path = path; path == "-" {
			r.path = "standard input"
			data, err = input.ReadAll(stdin, maxPlan)
		} else if data, err = input.ReadFile(path, maxPlan); err != nil {
			return err // It names the path.
		}
		if err == nil {
			err = r.read(data)
		}
		if err != nil {
			return fmt.Errorf("%s: %w", r.path, err)
		}
	}
	return nil
}

func (r *reader) read(data []byte) error {
	if bytes.HasPrefix(data, []byte("PK\x03\x04")) {
		return errors.New("the content is a zip archive, as a saved plan is; " + wantFormats)
	}
	text, err := input.Text(data)
	if err != nil {
		return err
	}
	if len(bytes.TrimSpace(text)) == 0 && !r.allowsBlank { // The command that was to write it may have failed.
		return errors.New("the input is empty, so it lists no topic; " + wantFormats)
	}
	if isPlan, err := r.readPlan(text); isPlan {
		return err
	}
	if err := maxYAML.Check(int64(len(text))); err != nil {
		return err
	}
	return input.EachYAML(text, r.readDocument)
}

func (r *reader) notes() (notes []string) {
	note := func(names []string, text string) {
		if len(names) > 0 {
			distinct := slices.Compact(slices.Sorted(slices.Values(names)))
			notes = append(notes, text+": "+human.Escape(human.List(distinct, maxNamed)))
		}
	}
	note(r.gone, "Strimzi deletes the topics of the resources that are gone")
	note(r.unmanaged, "skipped the topics that Strimzi does not manage")
	note(r.otherKinds, "skipped "+human.Count(len(r.otherKinds), "resource")+" of another kind")
	note(r.notJudged, "did not judge "+human.Count(len(r.notJudged), "changed resource"))
	note(r.unknownConfigs, "a config of these new resources is known only after apply, so a topic that already exists counts as deleted")
	note(r.otherConfigs, "skipped the configs that whatif does not evaluate")
	return notes
}
