package stories

import "testing"

func TestTheStorySaysWhoIsNeeded(t *testing.T) {
	for _, test := range []struct {
		group, commands string
		want            bool
	}{
		{"billing", "1m stop billing", true},
		{"billing", "1m retire billing", false},
		{"billing", "1m retire billing/orders", false},
		{"billing", "1m retire billing/refunds", true},
		{"billing", "1m delete billing", false},
		{"billing", "1m delete billing\n2m read billing 10", true},
		{"billing", "overrides [{group: billing, required: true}]\n1m delete billing", true},
		{"billing", "overrides [{group: [audit, 'bill.*'], required: false}]", false},
		{"billing", "overrides {overrides: [{topic: orders, required: false}]}", false},
		{"billing", "overrides [{group: bill, required: false}, {topic: refunds, required: false}]", true},
		{"billing", "overrides [{group: billing, required: true}, {topic: orders, required: false}]", true},
		{"billing", "overrides [{group: billing, required: false}]\n1m overrides []", true},
		{"console-consumer-7", "1m stop console-consumer-7", false},
		{"console-consumer-7", "1m read console-consumer-7 0", true},
		{"test-group-1", "1m stop test-group-1", true},
	} {
		s := newStory()
		text := "topic orders\ntopic refunds\ngroup " + test.group + " orders\ngroup " + test.group + " refunds\n" + test.commands + "\n3m end\n"
		if _, err := s.play(text); err != nil {
			t.Fatalf("%v\n%s", err, text)
		}
		if got := s.isNeeded(s.Consumer(test.group, "orders")); got != test.want {
			t.Errorf("isNeeded on orders is %t, want %t:\n%s", got, test.want, text)
		}
	}
}
