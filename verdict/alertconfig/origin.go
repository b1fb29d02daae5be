package alertconfig

// Origin is the entry of the overrides file from which a value comes. The zero value means that no entry decides it.
type Origin struct {
	Number       int    // Number is the entry's place in the file, from 1.
	Group, Topic string // Group and Topic are its patterns. One of them may be empty.
}

// Origin returns the entry that decides a key for a group on a topic. The entry for KeySeverity may set no limit. If no entry
// sets one, there is none.
func (s Settings) Origin(key Key, group, topic string) Origin {
	return s.deciding(key, group, topic).origin()
}

// OriginOfRequired returns the entry by which Required answers.
func (s Settings) OriginOfRequired(group, topic string, exemptOnlyByName bool) Origin {
	return s.decidingRequired(group, topic, exemptOnlyByName).origin()
}

func (e *entry) origin() Origin { return Origin{e.number, e.Group, e.Topic} }
