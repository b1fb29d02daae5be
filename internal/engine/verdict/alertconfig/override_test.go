package alertconfig

import (
	"strings"
	"testing"
)

func TestARequiredGroupThatAnotherEntryKeepsFromPagingIsReported(t *testing.T) {
	const capOnAll = "{group: '.*', severity: warning}"
	for entries, wantWarning := range map[string]bool{
		"{group: billing, required: true}, " + capOnAll:                             true,
		"{group: [audit, billing], required: true}, {group: 'b.*', severity: info}": true,
		"{group: 'billing-.*', required: true}, " + capOnAll:                        true,
		"{topic: orders, required: true}, " + capOnAll:                              true,
		"{group: billing, required: true}, {topic: '.*', severity: warning}":        true,
		"{group: billing, required: true, severity: critical}, " + capOnAll:         false,
		"{group: billing, required: true, owner: payments}, " + capOnAll:            false,
		"{group: billing, required: true}, {group: 'b.*', page: 8h}, " + capOnAll:   false,
		"{group: billing, required: false}, " + capOnAll:                            false,
		"{group: billing, required: true}, {group: 'test-.*', severity: warning}":   false,
		"{group: billing, required: true}, {topic: clicks, severity: warning}":      false,
	} {
		file, err := Decode([]byte("[" + entries + "]"))
		if err != nil {
			t.Fatal(err)
		}
		got := strings.Join(Warnings(file.Overrides), "\n")
		warns := strings.HasPrefix(got, "overrides: entry 1: its required groups do not page, because the severity of entry 2")
		if warns != wantWarning || !warns && got != "" {
			t.Errorf("%s: the warnings are %q", entries, got)
		}
	}
}
