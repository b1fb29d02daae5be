package namematch

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"
)

func randomText(random *rand.Rand, parts []string, most int) string {
	var text strings.Builder
	for range random.IntN(most + 1) {
		text.WriteString(parts[random.IntN(len(parts))])
	}
	return text.String()
}

func TestIndexAgreesWithTryingEachExpressionInOrder(t *testing.T) {
	patternParts := []string{
		"a", "a", "b", "b", "é", ".", ".", `\.`, `\-`, "-", "|", "|", ".*", "*", "+", "?", "{2}", "{0}", "{", "^", "$", `\$`, `\|`, `\\`,
		"(", ")", "(a|b)", "(?i)", "(?-s)", "(?:)", "(?i:a)", "[ab]", "[(]", "[)]", "[|]", "[]|]", "]", `\w`, `\Q|\E`, `\Q\E`, `\Q`,
	}
	nameParts := []string{"a", "a", "a", "b", "b", "A", "é", ".", "-", "|", "(", "$", `\`, "\n", "\xff"}
	random := rand.New(rand.NewPCG(1, 2))
	oracles := map[*Pattern]*regexp.Regexp{}
	pattern := func() *Pattern {
		for {
			text := randomText(random, patternParts, 5)
			if random.IntN(4) == 0 {
				text = ".*"
			}
			if p, err := new(Compiler).Compile(text); err == nil {
				oracles[p] = regexp.MustCompile("^(?s:" + text + ")$")
				return p
			}
		}
	}
	isOdd := func(entry int) bool { return entry%2 == 1 }
	for range 300 {
		entries := make([]Entry, 30)
		for i := range entries {
			entries[i] = Entry{pattern(), pattern()}
		}
		index := NewIndex(entries)
		for range 100 {
			group, topic := randomText(random, nameParts, 3), randomText(random, nameParts, 3)
			var ofGroup, want []int
			for i, e := range entries {
				if oracles[e.Group].MatchString(group) {
					ofGroup = append(ofGroup, i)
					if oracles[e.Topic].MatchString(topic) {
						want = append(want, i)
					}
				}
			}
			if got := slices.Sorted(index.OfGroup(group)); !slices.Equal(got, ofGroup) {
				t.Fatalf("%q matches %v, want %v of %q", group, got, ofGroup, entries)
			}
			if got := index.All(group, topic); !slices.Equal(got, want) {
				t.Fatalf("%q on %q matches %v, want %v of %q", group, topic, got, want, entries)
			}
			first := -1
			if i := slices.IndexFunc(want, isOdd); i >= 0 {
				first = want[i]
			}
			if got := index.First(group, topic, isOdd); got != first {
				t.Fatalf("%q on %q: the first odd entry is %d, want %d of %q", group, topic, got, first, entries)
			}
		}
	}
}

func TestWorkOfThreePollsWithAnEntryForEachGroup(t *testing.T) {
	const groups, polls = 200, 3
	for format, wantExpressions := range map[string]int{
		"com.acme.app-%d.in":         0,
		`^com\.acme\.app\-%d\.in$`:   0,
		"retired|com.acme.app-%d.in": 0,
		`com.acme.app-%d\..*`:        0,
		`com.acme.app-%d\.i(n|d)`:    groups,
		`[a-z.]+-%d\.in`:             groups * groups,
	} {
		entries := make([]Entry, groups)
		for i := range entries {
			entries[i] = Entry{MustCompile(fmt.Sprintf(format, i)), MustCompile(".*")}
		}
		index := NewIndex(entries)
		offered := 0
		for range polls {
			for i := range groups {
				got := index.First(fmt.Sprintf("com.acme.app-%d.in", i), "orders", func(int) bool {
					offered++
					return true
				})
				if got != i {
					t.Fatalf("%s: group %d has the entry %d", format, i, got)
				}
			}
		}
		if run := index.groups.expressionsRun + index.topics.expressionsRun; run != wantExpressions || offered != polls*groups {
			t.Errorf("%s: %d expressions ran and %d entries were offered, want %d and %d", format, run, offered, wantExpressions, polls*groups)
		}
	}
}
