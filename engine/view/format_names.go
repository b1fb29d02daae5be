package view

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"strings"
	"unicode/utf8"
)

// LabelValue returns name as valid UTF-8, which label values require and group IDs do not
// guarantee. It replaces invalid bytes with U+FFFD and appends a hash of the name, so distinct
// names stay distinct. A name that already contains U+FFFD also gets the hash, or it could collide
// with a replaced one.
func LabelValue(name string) string {
	if utf8.ValidString(name) && !strings.ContainsRune(name, utf8.RuneError) {
		return name
	}
	sum := sha256.Sum256([]byte(name))
	return strings.ToValidUTF8(name, string(utf8.RuneError)) + "#" + hex.EncodeToString(sum[:8])
}

// AsLabelValue is LabelValue for a name that may be a label value already, and must not get a second hash.
func AsLabelValue(name string) string {
	if utf8.ValidString(name) {
		return name
	}
	return LabelValue(name)
}

const maxNames = 10

// NameList is a truncated list of names.
type NameList struct {
	Names []string `json:"names"` // Names has up to ten names.
	More  int      `json:"more"`  // More counts the names that are left out.
}

// Truncate keeps as many names as fit in a log line.
func Truncate(names []string) NameList {
	list := NameList{Names: make([]string, 0, min(len(names), maxNames)), More: max(0, len(names)-maxNames)}
	for _, name := range names[:len(names)-list.More] {
		list.Names = append(list.Names, LabelValue(name))
	}
	return list
}

// String returns, for example, "a, b and 3 more".
func (n NameList) String() string {
	text := strings.Join(n.Names, ", ")
	if n.More > 0 {
		text += fmt.Sprintf(" and %d more", n.More)
	}
	return text
}
