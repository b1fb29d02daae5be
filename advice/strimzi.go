package advice

import (
	"encoding/json"
	"regexp"
	"strings"
)

// StrimziNote introduces the result of [StrimziPatch].
const StrimziNote = "Strimzi and Terraform undo a direct change, so make it where the topic is defined. With Strimzi:"

var (
	// configCommand matches what setConfigCommand and deleteConfigCommand write for a valid topic name, and what follows.
	configCommand = regexp.MustCompile(`^` + regexp.QuoteMeta(alterTopic) +
		`'?([\w.-]+)'?(?: --add-config '([^']+)')?(?: --delete-config ([\w.,]+))?( (?:#|&&) .*)?$`)
	configSetting = regexp.MustCompile(`([\w.]+)=(?:\[([^\]]*)\]|([^,]*))`)
)

// StrimziPatch returns a suggested command as a patch of the topic's KafkaTopic resource, with the same comment
// or further commands. It returns "" for a command that changes no topic config.
func StrimziPatch(command string) string {
	m := configCommand.FindStringSubmatch(command)
	if m == nil {
		return ""
	}
	topic, set, deleted, rest := m[1], m[2], m[3], m[4]
	// Values are strings, which no tool on the way rounds or writes with an exponent. Null removes a key.
	config := map[string]*string{}
	for _, s := range configSetting.FindAllStringSubmatch(set, -1) {
		config[s[1]] = new(s[2] + s[3])
	}
	for name := range strings.FieldsFuncSeq(deleted, func(r rune) bool { return r == ',' }) {
		config[name] = nil
	}
	patch, err := json.Marshal(config)
	if err != nil || len(config) == 0 {
		return ""
	}
	// The resource's name need not be the topic's, and cannot be if that has capitals or underscores.
	resource := `"$(kubectl get kafkatopic -o jsonpath='{.items[?(@.status.topicName=="` + topic + `")].metadata.name}')"`
	return "kubectl patch kafkatopic " + resource + ` --type merge -p '{"spec":{"config":` + string(patch) + `}}'` + rest
}
