package docs_test

import (
	"encoding/json"
	"maps"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"gopkg.in/yaml.v3"
)

// The ACL table, the documented commands, the Strimzi user and the MSK policy must name the same ACLs,
// and the table must agree with the collector's list of requests.
func TestACLsAreTheSameEverywhere(t *testing.T) {
	table := aclTable(t)
	page, _, _ := strings.Cut(textOf(t, "../../docs/reference/permissions.md"), "\n## Protect")
	granted := map[string]bool{}
	for _, command := range regexp.MustCompile(`(?m)^\$ (kafka-acls\.sh .*)$`).FindAllStringSubmatch(page, -1) {
		for _, acl := range aclsOfCommand(command[1]) {
			granted[acl] = true
		}
	}
	required := map[string]bool{}
	for name := range table {
		if !strings.HasPrefix(name, "Read on ") { // Read is optional
			required[name] = true
		}
	}
	same(t, "the documented commands", granted, required)
	same(t, "the Strimzi user", strimziACLs(t), required)

	actions := map[string]bool{}
	for name, row := range table {
		if required[name] {
			actions["kafka-cluster:"+strings.Trim(row.msk, "`")] = true
		}
	}
	same(t, "the policy for MSK", mskActions(t), actions)
	for name := range required {
		same(t, "the requests that need "+name, setOf(strings.Split(table[name].requests, ", ")), requestsThatNeed(t, name))
	}
}

type aclRow struct{ requests, msk string }

// aclTable reads the first table of docs/reference/permissions.md.
func aclTable(t *testing.T) map[string]aclRow {
	t.Helper()
	rows := map[string]aclRow{}
	first, _, _ := strings.Cut(textOf(t, "../../docs/reference/permissions.md"), "\n## ")
	for line := range strings.Lines(first) {
		cells := strings.Split(line, " | ")
		if name, ok := strings.CutPrefix(cells[0], "| "); ok && len(cells) > 2 && name != "ACL" {
			rows[strings.ReplaceAll(name, "`", "")] = aclRow{cells[1], cells[2]}
		}
	}
	return rows
}

// aclsOfCommand returns the ACLs that a kafka-acls.sh command grants, as the table names them.
func aclsOfCommand(command string) (acls []string) {
	for _, resource := range []string{"topic", "group"} {
		if strings.Contains(command, "--"+resource+" '*'") {
			acls = append(acls, "a "+resource)
		}
	}
	if strings.HasSuffix(command, "--cluster") {
		acls = append(acls, "the cluster")
	}
	var all []string
	for _, do := range regexp.MustCompile(`--operation (\w+)`).FindAllStringSubmatch(command, -1) {
		for _, on := range acls {
			all = append(all, do[1]+" on "+on)
		}
	}
	return all
}

func strimziACLs(t *testing.T) map[string]bool {
	t.Helper()
	var user struct {
		Spec struct {
			Authorization struct {
				ACLs []struct {
					Resource   struct{ Type string }
					Operations []string
				}
			}
		}
	}
	if err := yaml.Unmarshal([]byte(textOf(t, "../../examples/kubernetes/strimzi/kafkauser.yml")), &user); err != nil {
		t.Fatal(err)
	}
	acls := map[string]bool{}
	for _, acl := range user.Spec.Authorization.ACLs {
		for _, do := range acl.Operations {
			on := "a " + acl.Resource.Type
			if acl.Resource.Type == "cluster" {
				on = "the cluster"
			}
			acls[do+" on "+on] = true
		}
	}
	return acls
}

// mskActions returns the policy's actions except Connect.
func mskActions(t *testing.T) map[string]bool {
	t.Helper()
	var policy struct{ Statement []struct{ Action any } }
	if err := json.Unmarshal([]byte(textOf(t, "../../examples/msk/policy.json")), &policy); err != nil {
		t.Fatal(err)
	}
	actions := map[string]bool{}
	for _, statement := range policy.Statement {
		list, several := statement.Action.([]any)
		if !several {
			list = []any{statement.Action}
		}
		for _, action := range list {
			actions[action.(string)] = true
		}
	}
	delete(actions, "kafka-cluster:Connect")
	return actions
}

// requestsThatNeed reads the table of requests in the collector's documentation.
func requestsThatNeed(t *testing.T, acl string) map[string]bool {
	t.Helper()
	do, on, _ := strings.Cut(acl, " on ")
	do = map[string]string{"Describe": "DESCRIBE", "DescribeConfigs": "DESCRIBE_CONFIGS"}[do]
	_, on, _ = strings.Cut(on, " ")
	requests := map[string]bool{}
	for line := range strings.Lines(textOf(t, "../../collector/doc.go")) {
		line, ok := strings.CutPrefix(strings.TrimSpace(line), "//\t")
		if !ok {
			continue
		}
		name, _, _ := strings.Cut(line, " ")
		if i := strings.LastIndex(line, " "+do+" "); i >= 0 && strings.Contains(line[i:], on) {
			requests[name] = true
		}
		// One request needs either of two ACLs.
		if i := strings.Index(line, " "+do+" cluster, else "); i >= 0 && on == "cluster" {
			requests[name] = true
		}
	}
	return requests
}

func same(t *testing.T, what string, got, want map[string]bool) {
	t.Helper()
	if !maps.Equal(got, want) {
		t.Errorf("%s: %q, want %q", what, slices.Sorted(maps.Keys(got)), slices.Sorted(maps.Keys(want)))
	}
}

func setOf(list []string) map[string]bool {
	set := map[string]bool{}
	for _, one := range list {
		set[one] = true
	}
	return set
}

func textOf(t *testing.T, path string) string {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}
