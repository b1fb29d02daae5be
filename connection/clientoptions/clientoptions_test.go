package clientoptions

import (
	"path"
	"strings"
	"testing"
)

func TestEveryOptionFindsItsOwnRow(t *testing.T) {
	for _, row := range table {
		if row.Reason == "" {
			t.Errorf("%s: no reason", row.Names)
		}
		for _, name := range row.Options() {
			if _, err := path.Match(name, ""); err != nil {
				t.Errorf("%s: %v", name, err)
			}
			if found := Find(row.Place, strings.ReplaceAll(name, "*", "x")); found != row {
				t.Errorf("%s is hidden by the row of %s", name, found.Names)
			}
		}
	}
}

func TestAnOptionIsFoundOnlyInItsPlace(t *testing.T) {
	if found := Find(Property, "tokenauth"); found != (Row{}) {
		t.Errorf("have %+v", found)
	}
}
