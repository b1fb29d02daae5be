package cli

import (
	"io"
	"slices"
	"testing"
)

func TestGroupNamesReachTheCollector(t *testing.T) {
	s, _, err := load([]string{"--group.name=billing, shipping", "--group.name=$Default"}, emptyEnv, io.Discard)
	if err != nil {
		t.Fatal(err)
	}
	if c, err := s.clusterConfig(emptyEnv); err != nil || !slices.Equal(c.Groups, []string{"billing", "shipping", "$Default"}) {
		t.Errorf("groups %q, error %v", c.Groups, err)
	}
}
