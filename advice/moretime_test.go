package advice_test

import (
	"math"
	"strings"
	"testing"

	"kafka-retention-exporter/advice"
	"kafka-retention-exporter/model"
)

func TestMoreTimeTriplesTheLimitsInForce(t *testing.T) {
	for name, c := range map[string]struct {
		age   model.Maybe[model.Millis]
		size  model.Maybe[model.Bytes]
		used  float64
		keeps advice.Keeps
		want  string // suffix of the command; empty if there is none
	}{
		"time":                        {age: model.Known(model.Millis(86_400_000)), want: "--entity-name orders --add-config 'retention.ms=259200000'"},
		"size":                        {size: model.Known(model.Bytes(1 << 30)), want: "--entity-name orders --add-config 'retention.bytes=3221225472'"},
		"both":                        {age: model.Known(model.Millis(600_000)), size: model.Known(model.Bytes(1 << 30)), want: "'retention.ms=1800000,retention.bytes=3221225472'"},
		"lowered":                     {age: model.Known(model.Millis(600_000)), used: 2.5, want: "'retention.ms=4500000'"},
		"another broker keeps more":   {age: model.Known(model.Millis(600_000)), keeps: advice.Keeps{Age: 604_800_000}, want: "'retention.ms=604800000'"},
		"another broker is unlimited": {age: model.Known(model.Millis(600_000)), keeps: advice.Keeps{Age: -1}, want: "'retention.ms=-1'"},
		"no limit":                    {},
		"whole days":                  {age: model.Known(model.Millis(604_800_000)), used: 1.1, want: "'retention.ms=2073600000'"},
		"whole hours":                 {age: model.Known(model.Millis(3_000_000)), want: "'retention.ms=10800000'"},
		"whole MiB":                   {size: model.Known(model.Bytes(1_000_000)), want: "'retention.bytes=3145728'"},
		"nothing is kept":             {age: model.Known(model.Millis(0)), want: "'retention.ms=60000'"},
		"the largest":                 {age: model.Known(model.Millis(math.MaxInt64)), want: "'retention.ms=9223372036854775807'"},
	} {
		t.Run(name, func(t *testing.T) {
			room, ok := advice.MoreTime("orders", c.age, c.size, model.Known(c.used), c.keeps)
			if ok != (c.want != "") || !strings.HasSuffix(room.Command, c.want) {
				t.Errorf("command %q, %t", room.Command, ok)
			}
			if room.Age.IsKnown() != c.age.IsKnown() || room.Size.IsKnown() != c.size.IsKnown() {
				t.Errorf("raised %+v", room)
			}
		})
	}
}
