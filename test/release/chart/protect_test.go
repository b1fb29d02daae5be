package chart

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"
)

const rules = "rules: [{topic: orders, group: billing, max_retention_ms: 3d, max_duration: 1d}]"

func TestAPolicyAloneChangesNothing(t *testing.T) {
	if !reflect.DeepEqual(rendered(t, inline(t, "defaults: {protect: {policy: {dry_run: false, "+rules+"}}}")), rendered(t, nil)) {
		t.Error("a policy has an effect without protect.enabled")
	}
	// An upgrade with --reuse-values lacks the key.
	if !reflect.DeepEqual(rendered(t, inline(t, "defaults: {protect: null}")), rendered(t, nil)) {
		t.Error("the objects differ without defaults.protect")
	}
}

func TestAClustersPolicyWinsAndRestartsItsPod(t *testing.T) {
	checksums := map[string]bool{}
	for _, dry := range []bool{true, false} {
		o := rendered(t, inline(t, fmt.Sprintf(`
defaults: {config: {kafka.brokers: b}, protect: {enabled: true, policy: {dry_run: %t, %s}}}
clusters: [{name: a, protect: {policy: {dry_run: %t}}}, {name: b, protect: {enabled: false}}]`, !dry, rules, dry)))
		on, off := o.deployments[0].Spec.Template, o.deployments[1].Spec.Template
		if file := o.configs[0].Data["protect.yml"]; !strings.HasPrefix(file, fmt.Sprintf("dry_run: %t\nrules:\n- group: billing", dry)) {
			t.Errorf("dry_run: %t gives\n%s", dry, file)
		}
		if on.Spec.Containers[0].Args[0] != "protect" || slices.Contains(off.Spec.Containers[0].Args, "protect") {
			t.Errorf("arguments %q and %q", on.Spec.Containers[0].Args, off.Spec.Containers[0].Args)
		}
		checksums[on.Annotations["checksum/policy"]] = true
	}
	if len(checksums) != 2 {
		t.Errorf("checksums %v", checksums)
	}
}
