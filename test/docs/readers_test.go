package docs_test

import (
	"io/fs"
	"os"
	"regexp"
	"strings"
	"testing"
)

// pagesIn returns the pages in the folders of docs that match a pattern, as paths relative to docs.
func pagesIn(t *testing.T, folders string) []string {
	t.Helper()
	pages, err := fs.Glob(os.DirFS("../../docs"), folders+"/*.md")
	if err != nil || len(pages) == 0 {
		t.Fatalf("no pages in %s: %v", folders, err)
	}
	return pages
}

// No alert precedes these expiries, so an operator must learn of them from the guide.
func TestLimitsNameTheExpiriesThatCannotBeForeseen(t *testing.T) {
	limits := textOf(t, "../../docs/guide/limits.md")
	for _, cause := range []string{"compaction has removed", "OffsetCommit v2"} {
		if !strings.Contains(limits, cause) {
			t.Errorf("the limits do not mention %q", cause)
		}
	}
}

// test/security runs the commands of the reference against a broker, so the guide must have the same ones.
func TestGuideGrantsTheACLsOfTheReference(t *testing.T) {
	command := regexp.MustCompile(`(?m)kafka-acls\.sh --.*$`)
	var guide []string
	for _, page := range pagesIn(t, "guide") {
		guide = append(guide, command.FindAllString(textOf(t, "../../docs/"+page), -1)...)
	}
	reference := command.FindAllString(textOf(t, "../../docs/reference/permissions.md"), -1)
	same(t, "the guide's commands", setOf(guide), setOf(reference))
}

func TestPagesForUsersHaveNoDevelopersTerms(t *testing.T) {
	term := regexp.MustCompile(`\bTest[A-Z]\w+|_test\.go|-run |[Oo]racle|Brier`)
	for _, page := range append(pagesIn(t, "*"), "README.md", "../README.md") {
		if strings.HasPrefix(page, "development/") {
			continue
		}
		if found := term.FindAllString(textOf(t, "../../docs/"+page), -1); len(found) > 0 {
			t.Errorf("%s names %q", page, found)
		}
	}
}
