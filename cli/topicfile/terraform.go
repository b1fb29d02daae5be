package topicfile

import (
	"bytes"
	"cmp"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"kafka-retention-exporter/advice/whatif"
	"kafka-retention-exporter/internal/human"
)

const wantPlan = "want the output of terraform show -json for a saved plan, and nothing else"

// plan is the output of terraform show -json. It holds secrets, so an error may quote only its addresses, topic names and
// topic configs. The errors of the JSON decoder quote other parts, and are never passed on.
type plan struct {
	FormatVersion    any              `json:"format_version"`
	TerraformVersion string           `json:"terraform_version"` // A state file has only this version.
	LogLevel         string           `json:"@level"`            // Only the log lines of terraform plan -json have this.
	PlannedValues    *struct{}        `json:"planned_values"`
	Errored          bool             `json:"errored"`
	ResourceChanges  []resourceChange `json:"resource_changes"`
}

type resourceChange struct {
	Address string `json:"address"`
	Mode    string `json:"mode"`
	Type    string `json:"type"`
	Change  struct {
		Actions      []string `json:"actions"`
		Before       any      `json:"before"`
		After        any      `json:"after"`
		AfterUnknown any      `json:"after_unknown"`
	} `json:"change"`
}

// exactNumbers keeps the digits of numbers, because a float64 would round the largest limits.
var exactNumbers = json.WithUnmarshalers(json.UnmarshalFromFunc(func(decoder *jsontext.Decoder, value *any) error {
	if decoder.PeekKind() == '0' {
		*value = jsontext.Value(nil)
	}
	return errors.ErrUnsupported
}))

// readPlan reads text if Terraform wrote it. It also knows a plan that is cut short, or follows the log lines of a wrapper.
func (r *reader) readPlan(text []byte) (isPlan bool, err error) {
	text = bytes.TrimSpace(text)
	start := 0
	if !bytes.HasPrefix(text, []byte("{")) {
		start = bytes.Index(text, []byte("\n{")) + 1
	}
	var p plan
	err = json.Unmarshal(text[start:], &p, exactNumbers) // It fills the fields that come before an error.
	version, _ := p.FormatVersion.(string)
	_, isTopic := p.FormatVersion.(map[string]any)
	isOtherFormat := (p.FormatVersion == nil || isTopic) && p.TerraformVersion == "" && p.LogLevel == "" && p.ResourceChanges == nil
	isCutShort := errors.Is(err, io.ErrUnexpectedEOF) && bytes.HasPrefix(text, []byte("{"))
	switch {
	case isCutShort:
		return true, errors.New("the JSON ends too early; was it cut short?")
	case isOtherFormat:
		return false, nil
	case r.isBefore:
		return true, errors.New("want only Strimzi KafkaTopic resources")
	case p.LogLevel != "":
		return true, errors.New("these are the log lines of terraform plan -json; " + wantPlan)
	case err != nil || start > 0:
		return true, errors.New("the plan is not valid JSON of the documented form, or has other text around it; " + wantPlan)
	case p.Errored:
		return true, errors.New("the plan is errored, so it may lack changes")
	case p.PlannedValues == nil:
		return true, errors.New("this has no planned_values, so it is a state or a part of a plan; " + wantPlan)
	case !strings.HasPrefix(version, "0.") && !strings.HasPrefix(version, "1."):
		return true, errors.New("the plan's format_version is not one that whatif knows")
	}
	r.hasContent = true
	for _, c := range p.ResourceChanges {
		if err := r.readChange(c); err != nil {
			return true, fmt.Errorf("%s: %w", human.Escape(c.Address), err)
		}
	}
	return true, nil
}

func (r *reader) readChange(c resourceChange) error {
	actions := c.Change.Actions
	isUnknown := func(action string) bool {
		return !slices.Contains([]string{"no-op", "forget", "create", "update", "delete"}, action)
	}
	creates, updates, deletes := slices.Contains(actions, "create"), slices.Contains(actions, "update"), slices.Contains(actions, "delete")
	kind, isSupported := topicTypes[c.Type]
	switch {
	case c.Mode == "data" || c.Mode == "ephemeral":
		return nil
	case c.Mode != "managed" || len(actions) == 0 || slices.ContainsFunc(actions, isUnknown):
		return errors.New("whatif does not know this mode or action")
	case !creates && !updates && !deletes:
		return nil
	case !isSupported && (updates || deletes) && c.isTopic():
		return errors.New("this changes a topic, but whatif cannot read its type of resource")
	case !isSupported:
		r.notJudged = append(r.notJudged, c.Address)
		return nil
	}
	return r.readTopicChange(kind, c, updates, deletes)
}

func (r *reader) readTopicChange(kind topicType, c resourceChange, updates, deletes bool) error {
	before, beforeErr := kind.stateOf(c.Change.Before)
	after, afterErr := kind.stateOf(c.Change.After)
	if err := cmp.Or(beforeErr, afterErr); err != nil {
		return err
	}
	unknown, place := kind.unknownIn(c.Change.AfterUnknown), "by "+human.Escape(c.Address)
	if updates || deletes {
		if unknown != "" {
			return fmt.Errorf("%s is known only after apply, so the change cannot be judged", unknown)
		}
		if r.cluster == "" {
			r.cluster, r.clusterAddress = before.cluster, c.Address
		}
		if before.cluster != "" && before.cluster != r.cluster {
			return fmt.Errorf("this is on another cluster than %s; select the changes of one cluster with jq", human.Escape(r.clusterAddress))
		}
		if !deletes && before.topic == after.topic {
			return r.propose(whatif.Proposal{Topic: after.topic, Resource: c.Address}, kind.configsOf(before, after), place)
		}
		if err := r.propose(whatif.Proposal{Topic: before.topic, Deletes: true, Resource: c.Address}, nil, place); err != nil || c.Change.After == nil {
			return err
		}
	}
	switch unknown { // The cluster may already have the topic that the plan creates.
	case "":
		return r.propose(whatif.Proposal{Topic: after.topic}, kind.configsOf(topicState{}, after), place)
	case kind.name:
		r.notJudged = append(r.notJudged, c.Address)
		return nil
	}
	r.unknownConfigs = append(r.unknownConfigs, c.Address)
	return r.propose(whatif.Proposal{Topic: after.topic, Deletes: true}, nil, place)
}

// isTopic reports whether a resource of any provider stands for a Kafka topic.
func (c resourceChange) isTopic() bool {
	if c.Type == "kubernetes_manifest" || c.Type == "kubectl_manifest" {
		kinds := []any{at(c.Change.Before, "manifest.kind"), at(c.Change.After, "manifest.kind"), at(c.Change.Before, "kind")}
		return slices.Contains(kinds, "KafkaTopic")
	}
	return (strings.Contains(c.Type, "kafka") || strings.Contains(c.Type, "_msk_")) && strings.HasSuffix(c.Type, "topic")
}
