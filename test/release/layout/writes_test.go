package layout

import (
	"go/ast"
	"go/parser"
	"go/token"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kafka-retention-exporter/test/helpers/tier"
)

// writer is the package that may write to Kafka.
const writer = "protect/admin"

// readOnly matches the requests and kadm methods that change no record, offset, config or ACL. Heartbeat keeps a
// shard in its group.
var readOnly = regexp.MustCompile(`Describe|^(List|Fetch|Find|SASL|OffsetFetch$|Heartbeat$|ApiVersions$|Close$|Lag$)|Metadata$`)

// writingNames returns the identifiers by which franz-go writes.
func writingNames() []string {
	names := []string{"Produce", "ProduceSync", "TryProduce", "ProducerID", "TransactionalID", "AllowAutoTopicCreation", "RequestForKey",
		"CommitOffsetsSync", "CommitRecords", "CommitMarkedOffsets", "CommitUncommittedOffsets"}
	for key := range int16(kmsg.MaxKey + 1) {
		if request := kmsg.RequestForKey(key); request != nil && !readOnly.MatchString(kmsg.NameForKey(key)) {
			name := reflect.TypeOf(request).Elem().Name()
			names = append(names, name, "New"+name, "NewPtr"+name)
		}
	}
	for method := range reflect.TypeFor[*kadm.Client]().Methods() {
		if !readOnly.MatchString(method.Name) {
			names = append(names, method.Name)
		}
	}
	return names
}

// writesOf returns the writing names that a package selects in its files, without tests.
func writesOf(t *testing.T, pkg string) (found []string) {
	t.Helper()
	paths, err := filepath.Glob("../../../" + pkg + "/*.go")
	if err != nil {
		t.Fatal(err)
	}
	names := writingNames()
	for _, path := range slices.DeleteFunc(paths, func(path string) bool { return strings.HasSuffix(path, "_test.go") }) {
		file, err := parser.ParseFile(token.NewFileSet(), path, nil, parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		for node := range ast.Preorder(file) {
			if call, ok := node.(*ast.CallExpr); ok && len(call.Args) == 1 {
				if selector, ok := call.Fun.(*ast.SelectorExpr); ok && selector.Sel.Name == "DeleteTopic" {
					selector.Sel.Name = "" // that of partmap; kadm's also takes a context
				}
			}
			if selector, ok := node.(*ast.SelectorExpr); ok && slices.Contains(names, selector.Sel.Name) {
				found = append(found, selector.Sel.Name)
			}
		}
	}
	return found
}

func TestOnlyOnePackageWritesToKafka(t *testing.T) {
	tier.Run(t)
	for pkg, paths := range productImports(t) {
		hasClient := slices.ContainsFunc(paths, func(path string) bool {
			return within(path, "github.com/twmb", module+"/connection/kafkaconn")
		})
		if hasClient && pkg != writer {
			if found := writesOf(t, pkg); len(found) > 0 {
				t.Errorf("%s uses %v, but only %s may write to Kafka", pkg, found, writer)
			}
		}
	}
	found := writesOf(t, writer)
	if !slices.Contains(found, "IncrementalAlterConfigsRequest") || !slices.Contains(found, "ProduceRequest") {
		t.Errorf("the search misses the writes of %s: it finds %v", writer, found)
	}
	if slices.Contains(found, "AlterTopicConfigsState") {
		t.Errorf("%s uses AlterConfigs, which resets all other configs of a topic", writer)
	}
}
