package cli

import (
	"strings"
	"testing"
)

func TestUnbracedVariableIsLiteralAndWarns(t *testing.T) {
	flag := "--config.file=" + savedFile(t, "kafka.brokers: a:1\ncluster: {group: $TEAM}")
	if got := loaded(t, variables{"TEAM": "x"}, flag).shardGroup; got != "$TEAM" {
		t.Errorf("got %q, want $TEAM", got)
	}
	if code, _, stderr := checkConfig(t, nil, flag); code != 0 || !strings.Contains(stderr, "line 2: ") || !strings.Contains(stderr, "write ${NAME}") {
		t.Errorf("exit %d, %q; want 0 and a warning", code, stderr)
	}
}

func TestLatin1CommentInAnArgumentFile(t *testing.T) {
	if got := loaded(t, nil, "@"+savedFile(t, "# caf\xe9\r\n--cluster.group=a\r\n")).shardGroup; got != "a" {
		t.Errorf("got %q, want a", got)
	}
}

func TestLatin1PasswordWarns(t *testing.T) {
	code, _, stderr := checkConfig(t, nil, "--kafka.brokers=a:1", "--kafka.sasl.mechanism=PLAIN", "--kafka.sasl.username=u",
		"--kafka.sasl.password-file="+savedFile(t, "hush\xe9"))
	if code != 0 || !strings.Contains(stderr, "is not UTF-8") || leakedWords.MatchString(stderr) {
		t.Errorf("exit %d, %q; want 0 and a warning", code, stderr)
	}
}

func TestQueryStringInFromGetsANote(t *testing.T) {
	var stderr strings.Builder
	_, err := loaded(t, nil, "check", "--from=exporter.invalid/?token=hush").prepareQuery(&stderr)
	if note := stderr.String(); err != nil || !strings.Contains(note, "query string") || leakedWords.MatchString(note) {
		t.Errorf("got %q, %v; want a note", note, err)
	}
}
