package alertconfig

import (
	"cmp"
	"slices"
)

// Key is a key of an entry, other than its patterns. Each key of a group on a topic is decided by one entry at most.
type Key string

// These are the keys, as they are written in the file.
const (
	KeyWarn            Key = "warn"
	KeyPage            Key = "page"
	KeyUsed            Key = "used"
	KeySeverity        Key = "severity"
	KeyOwner           Key = "owner"
	KeyRequired        Key = "required"
	KeyMaxLag          Key = "max_lag"
	KeyAutoOffsetReset Key = "auto_offset_reset"
)

var allKeys = []Key{KeyWarn, KeyPage, KeyUsed, KeySeverity, KeyOwner, KeyRequired, KeyMaxLag, KeyAutoOffsetReset}

// CompareKeys orders keys as the constants list them.
func CompareKeys(a, b Key) int {
	return cmp.Compare(slices.Index(allKeys, a), slices.Index(allKeys, b))
}

// sets reports whether v has a value for a key.
func (v *Override) sets(key Key) bool {
	switch key {
	case KeyWarn:
		return v.Warn != nil
	case KeyPage:
		return v.Page != nil
	case KeyUsed:
		return v.Used != nil
	case KeySeverity:
		return v.Severity != ""
	case KeyOwner:
		return v.Owner != ""
	case KeyRequired:
		return v.Required != nil
	case KeyMaxLag:
		return v.MaxLag != nil
	case KeyAutoOffsetReset:
		return v.AutoOffsetReset != ""
	}
	return false
}

// decides reports whether v keeps later entries from setting a key for what it matches.
func (v *Override) decides(key Key) bool {
	if key == KeySeverity {
		return v.decidesSeverity()
	}
	return v.sets(key)
}

// decidesSeverity is true for every entry but one that sets just required, max_lag or auto_offset_reset. A later limit on
// the severity therefore cannot end the pages of a group that has its own owner or threshold.
func (v *Override) decidesSeverity() bool {
	isAboutAlerts := v.Warn != nil || v.Page != nil || v.Used != nil || v.Severity != "" || v.Owner != ""
	return isAboutAlerts || v.setsNothing()
}

func (v *Override) setsNothing() bool { return *v == Override{Group: v.Group, Topic: v.Topic} }
