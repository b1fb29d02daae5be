package brokerdefault

import (
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kafka-retention-exporter/model"
)

func TestEveryDeletionConfigHasASource(t *testing.T) {
	for _, name := range model.DeletionConfigs() {
		if len(Resource(1, name).ConfigNames) == 0 {
			t.Errorf("%s has none", name)
		}
	}
}

func TestOf(t *testing.T) {
	type synonyms = []kmsg.DescribeConfigsResponseResourceConfigConfigSynonym
	hours := []Config{{Name: "log.roll.ms"}, {Name: "log.roll.hours", Value: new("2")}}
	for name, c := range map[string]struct {
		config Config
		broker []Config
		want   string
	}{
		"hours":          {Config{Name: "segment.ms"}, hours, "7200000"},
		"a synonym wins": {Config{Name: "segment.ms", ConfigSynonyms: synonyms{{Name: "log.roll.ms", Value: new("5")}}}, hours, "5"},
		"a policy":       {Config{Name: "cleanup.policy"}, []Config{{Name: "log.cleanup.policy", Value: new("compact")}}, "compact"},
		"nothing shown":  {Config{Name: "segment.ms", ConfigSynonyms: synonyms{{Name: "segment.ms", Value: new("5")}}}, nil, ""},
	} {
		if got, isShown := Of(c.config, c.broker); got != c.want || isShown != (c.want != "") {
			t.Errorf("%s: got %q and %t, want %q", name, got, isShown, c.want)
		}
	}
}
