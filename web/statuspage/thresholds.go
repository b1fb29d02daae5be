package statuspage

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/alertconfig"
)

// maxPatternText is how many characters of a pattern are shown. A pattern can list thousands of names.
const maxPatternText = 40

// thresholdTable is the data of thresholds.html: the alert settings in force for one group, and where each comes from.
type thresholdTable struct {
	Rows         []thresholdRow
	IsPart       bool // The group has further topics on other pages.
	HasSizeLimit bool // Some topic has retention.bytes.
}

// thresholdRow is a setting with the topics for which it holds. Topics is empty if it holds for all of them.
type thresholdRow struct {
	setting
	Topics []string
}

// setting is the value of one key for a group on a topic.
type setting struct {
	Key    alertconfig.Key
	Value  string
	Source string
	Note   string // says why Value is not what Source gives
}

// thresholdTable returns the settings of a group on the shown ones of all its topics. Topics with equal settings share a row.
func (s scene) thresholdTable(shown, all []*row) thresholdTable {
	table := thresholdTable{IsPart: len(shown) < len(all)}
	var settings []setting
	topics := map[setting][]string{}
	for _, topic := range shown {
		for _, one := range s.settingsOf(topic) {
			if topics[one] == nil {
				settings = append(settings, one)
			}
			topics[one] = append(topics[one], topicName(topic.Topic))
		}
		table.HasSizeLimit = table.HasSizeLimit || s.hasSizeLimit(topic)
	}
	slices.SortStableFunc(settings, func(a, b setting) int { return alertconfig.CompareKeys(a.Key, b.Key) })
	for _, one := range settings {
		row := thresholdRow{setting: one}
		if len(topics[one]) < len(shown) {
			row.Topics = slices.Sorted(slices.Values(topics[one]))
		}
		table.Rows = append(table.Rows, row)
	}
	return table
}

// settingsOf returns the thresholds of a group on a topic, and each other value that an entry gives it.
func (s scene) settingsOf(topic *row) []setting {
	group, name := topic.Group, topic.Topic
	match, defaults := s.Settings.For(group, name), alertconfig.Default()
	threshold := func(key alertconfig.Key, value, note string, isDefault bool) setting {
		return setting{key, value, cmp.Or(entryText(s.Settings.Origin(key, group, name)), flagText(key, isDefault)), note}
	}
	warn, page := s.horizons(topic, match)
	settings := []setting{
		threshold(alertconfig.KeyWarn, ageText(warn), horizonNote(match.StatedWarn, match.Warn, warn), match.StatedWarn == defaults.Warn),
		threshold(alertconfig.KeyPage, ageText(page), horizonNote(match.Page, match.Page, page), match.Page == defaults.Page),
		threshold(alertconfig.KeyUsed, fmt.Sprintf("%.4g%%", 100*match.Used), "", match.Used == defaults.Used),
	}
	add := func(key alertconfig.Key, value string) {
		if source := entryText(s.Settings.Origin(key, group, name)); source != "" {
			settings = append(settings, setting{Key: key, Value: value, Source: source})
		}
	}
	add(alertconfig.KeySeverity, cmp.Or(string(match.Highest), "no limit"))
	add(alertconfig.KeyOwner, cmp.Or(nameText(match.Owner), "none"))
	add(alertconfig.KeyMaxLag, human.Duration(s.Settings.MaxLag(group, name)))
	add(alertconfig.KeyAutoOffsetReset, s.Settings.AutoOffsetReset(group, name))
	if source := entryText(s.Settings.OriginOfRequired(group, name, s.Protection.Protects(group, name))); source != "" {
		settings = append(settings, setting{Key: alertconfig.KeyRequired, Value: fmt.Sprint(topic.Requirement.Required()), Source: source})
	}
	return settings
}

// horizons returns the shortest times left at which a deletion on a topic's partitions warns and pages.
func (s scene) horizons(topic *row, match alertconfig.Match) (warn, page model.Millis) {
	warn, page = model.MillisOf(match.Warn), model.MillisOf(match.Page)
	extensions := s.status.Extensions()
	for i := topic.From; i < topic.To; i++ {
		judged := verdict.Judged(s.View.Pair(i), extensions)
		pairWarn, pairPage := verdict.Horizons(match, &judged)
		warn, page = min(warn, pairWarn), min(page, pairPage)
	}
	return warn, page
}

func (s scene) hasSizeLimit(topic *row) bool {
	for i := topic.From; i < topic.To; i++ {
		if s.View.Pair(i).Log.RetentionBytes.IsKnown() {
			return true
		}
	}
	return false
}

// horizonNote says how a threshold in force follows from the stated one. It returns "" if both are the same.
func horizonNote(stated, risen time.Duration, inForce model.Millis) string {
	statedText, risenText := ageText(model.MillisOf(stated)), ageText(model.MillisOf(risen))
	hasRisen, isLimited := statedText != risenText, risenText != ageText(inForce)
	switch {
	case hasRisen && isLimited:
		return fmt.Sprintf("It is set to %s and rises to the %s of page, but the retention limits it.", statedText, risenText)
	case hasRisen:
		return fmt.Sprintf("It is set to %s, and rises to page.", statedText)
	case isLimited:
		return fmt.Sprintf("It is set to %s, but the retention limits it.", statedText)
	}
	return ""
}

// entryText names an entry by its number and its patterns. It returns "" if there is no entry.
func entryText(origin alertconfig.Origin) string {
	if origin.Number == 0 {
		return ""
	}
	var patterns []string
	if origin.Group != "" {
		patterns = append(patterns, "group: "+patternText(origin.Group))
	}
	if origin.Topic != "" {
		patterns = append(patterns, "topic: "+patternText(origin.Topic))
	}
	return fmt.Sprintf("entry %d (%s)", origin.Number, strings.Join(patterns, ", "))
}

func patternText(pattern string) string {
	start := fmt.Sprintf("%.*s", maxPatternText, pattern)
	if start != pattern {
		start += "…"
	}
	return human.Escape(start)
}

func flagText(key alertconfig.Key, isDefault bool) string {
	flag := "--alerts." + string(key)
	if isDefault {
		return "the default of " + flag
	}
	return flag
}
