package raised

import (
	"strings"
	"testing"

	"kafka-retention-exporter/advice/lowering"
	"kafka-retention-exporter/internal/shell"
	"kafka-retention-exporter/verdict/objection"
	"kafka-retention-exporter/verdict/wording"
)

func TestANoticeHasOnlyTheDryRunOfItsTopic(t *testing.T) {
	const (
		change = "Its retention.ms was raised from 1d to 2d while a group was at risk."
		whatIf = "kafka-retention-exporter whatif --topic=orders --set=retention.ms=86400000"
		dryRun = "\nkafka-retention-exporter rollback --from=http://exporter --kafka.brokers=\"$BOOTSTRAP\" --topic=orders"
		undo   = " To undo the raise, run this and do what it says:" + dryRun
		ask    = " To ask again, run this:" + dryRun
	)
	raise := Raise{Topic: "orders", change: change, whatIf: whatIf}
	raise.wayBack.limits.Age, raise.wayBack.limits.Size = 86_400_000, -1
	raise.wayBack.command.Shell = shell.Text("kafka-configs.sh --add-config retention.ms=86400000")
	because := func(kind objection.Kind, group string) Raise {
		effect := lowering.EffectOf(kind, lowering.Rollback)
		return raise.with(objection.List{{Kind: kind, Effect: effect, Group: group, OfTopic: group == "", Detail: "it sees a part"}})
	}
	for name, c := range map[string]struct {
		raise  Raise
		ending string
	}{
		"safe":        {raise.with(nil), "The rollback deletes the records older than 1d." + undo},
		"stopped":     {because(objection.Stopped, "audit"), "add --accept-loss=audit to rollback." + ask},
		"settling":    {because(objection.Settling, ""), "so keep the raise until then." + ask},
		"only a part": {because(objection.OnlyPart, ""), "ask the whole cluster." + ask},
		"too long":    {because(objection.Stopped, strings.Repeat("g", 900)), "The status page says whether a rollback is safe." + ask},
	} {
		notice := c.raise.Notice("http://exporter", shell.NoLogin)
		if !strings.HasPrefix(notice, change) || !strings.HasSuffix(notice, c.ending) || len(notice) > wording.MaxMessage {
			t.Errorf("%s: the notice is %q, want the ending %q", name, notice, c.ending)
		}
		if strings.Contains(notice, ".sh") || strings.Contains(notice, "86400000") {
			t.Errorf("%s: the notice has Kafka's tool or a value to set: %s", name, notice)
		}
	}
	if raise.with(nil).Command.IsEmpty() || !strings.HasSuffix(because(objection.OnlyPart, "").Message, whatIf) {
		t.Error("the status page, check and the API have lost their commands")
	}
}
