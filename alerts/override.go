package alerts

import (
	"time"

	"kafka-retention-exporter/internal/engine/verdict/alertconfig"
)

// Override changes the alerts of matching groups and topics. Unset thresholds are inherited from Options.
type Override struct {
	Group string `yaml:"group"` // regular expression for the whole name; empty matches all
	Topic string `yaml:"topic"`

	Used     *float64       `yaml:"used"`
	Warn     *time.Duration `yaml:"warn"`
	Page     *time.Duration `yaml:"page"`
	Severity Severity       `yaml:"severity"` // maximum severity
	Owner    string         `yaml:"owner"`    // value of the owner label
	// Required says whether the groups must read the topics. These rules treat false as the severity info.
	Required *bool `yaml:"required"`
	// MaxLag is for the exporter. These rules ignore it.
	MaxLag *time.Duration `yaml:"max_lag"`
	// AutoOffsetReset is "earliest", "latest" or empty. It is for the exporter too.
	AutoOffsetReset string `yaml:"auto_offset_reset"`
}

// Severity is the value of the severity label: critical pages, warning can wait for working hours,
// and info needs no action.
type Severity string

// Severities. In an Override, the empty value keeps each rule's severity.
const (
	Info     = Severity(alertconfig.Info)
	Warning  = Severity(alertconfig.Warning)
	Critical = Severity(alertconfig.Critical)
)

// ReadOverrides decodes an overrides file of up to 1 MiB, and joins the lists of its YAML documents.
// It rejects unknown keys.
func ReadOverrides(text []byte) ([]Override, error) {
	file, err := alertconfig.Decode(text)
	return overridesOf(file), err
}

func overridesOf(file alertconfig.File) (out []Override) {
	for _, v := range file.Overrides {
		out = append(out, Override{v.Group, v.Topic, v.Used, v.Warn, v.Page, Severity(v.Severity), v.Owner, v.Required, v.MaxLag, v.AutoOffsetReset})
	}
	return out
}

func (v Override) config() alertconfig.Override {
	return alertconfig.Override{
		Group: v.Group, Topic: v.Topic, Used: v.Used, Warn: v.Warn, Page: v.Page,
		Severity: alertconfig.Severity(v.Severity), Owner: v.Owner, Required: v.Required, MaxLag: v.MaxLag, AutoOffsetReset: v.AutoOffsetReset,
	}
}

func configsOf(overrides []Override) (out []alertconfig.Override) {
	for _, v := range overrides {
		out = append(out, v.config())
	}
	return out
}
