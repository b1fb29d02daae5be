package alertconfig

import "testing"

// docs/reference/verdict.md#overrides says how entries combine.
func TestOverridesCombineAsTheGuideSays(t *testing.T) {
	t.Parallel()
	const general = ", {group: '.*', required: true, severity: warning, owner: platform}"
	type outcome struct {
		required bool
		severity Severity
		owner    string
	}
	for specific, want := range map[string]outcome{
		"{group: billing, required: false}":    {false, "warning", "platform"},
		"{group: billing, severity: critical}": {true, "critical", "platform"},
		"{group: billing, owner: payments}":    {true, "", "payments"},
		"{group: billing, page: 2h}":           {true, "", "platform"},
	} {
		file, err := Decode([]byte("[" + specific + general + "]"))
		if err != nil {
			t.Fatal(err)
		}
		settings, err := NewSettings(Default(), file.Overrides)
		if err != nil {
			t.Fatal(err)
		}
		required, _ := settings.Required("billing", "orders", false)
		match := settings.For("billing", "orders")
		if got := (outcome{required, match.Highest, match.Owner}); got != want {
			t.Errorf("%s gives %+v, want %+v", specific, got, want)
		}
	}
}
