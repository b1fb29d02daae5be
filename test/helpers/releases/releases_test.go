package releases

import (
	"slices"
	"testing"
)

func TestOnlyAHeadingWithACommitIsARelease(t *testing.T) {
	const changelog = `# Changelog
## 0.11.0 (unreleased)
### 9.9.9 (2027-01-03, commit 3333333)
## 0.10.0 (2027-01-02, commit 22222222)
## 0.9.0 (2027-01-01, commit 1111111)
`
	want := []Release{{"0.9.0", "1111111"}, {"0.10.0", "22222222"}}
	if got := parse(changelog); !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestVersionsAreComparedAsNumbers(t *testing.T) {
	for number, want := range map[string]bool{"0.8.5": false, "0.9.0": false, "0.9.1": true, "0.10.0": true, "1.0.0": true} {
		if got := (Release{Number: "0.9.0"}).Before(number); got != want {
			t.Errorf("0.9.0 is before %s: got %t, want %t", number, got, want)
		}
	}
}

func TestSinceIncludesTheNamedRelease(t *testing.T) {
	if got, want := Since("0.2.0"), All()[1:]; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
