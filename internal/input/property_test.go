package input

import (
	"encoding/binary"
	"fmt"
	"math/rand/v2"
	"path"
	"regexp"
	"strings"
	"testing"
	"time"
	"unicode/utf16"

	"github.com/prometheus/common/model"
)

func forAll(t *testing.T, property func(*rand.Rand)) {
	t.Helper()
	for seed := range uint64(1000) {
		if property(rand.New(rand.NewPCG(seed, 0))); t.Failed() {
			t.Fatalf("seed %d", seed)
		}
	}
}

func randomText(r *rand.Rand, alphabet string, maxLength int) string {
	letters, text := []rune(alphabet), make([]rune, r.IntN(maxLength+1))
	for i := range text {
		text[i] = letters[r.IntN(len(letters))]
	}
	return string(text)
}

func TestDurationsAsGoAndPrometheusPrintThem(t *testing.T) {
	forAll(t, func(r *rand.Rand) {
		d := time.Duration(r.Int64() >> r.IntN(63))
		accepts(t, Duration, d, d.String())
		accepts(t, Duration, -d, (-d).String())
		accepts(t, Millis, d.Milliseconds(), model.Duration(d.Truncate(time.Millisecond)).String(), fmt.Sprint(d.Milliseconds()))
	})
}

func TestUnitsAreExact(t *testing.T) {
	forAll(t, func(r *rand.Rand) {
		n := r.Int64N(1 << 19) // in TiB, below maxQuantity
		for unit, size := range map[string]int64{"": 1, "kB": 1e3, "Mi": 1 << 20, "G": 1e9, " TiB": 1 << 40} {
			accepts(t, Size, n*size, fmt.Sprint(n, unit))
			accepts(t, Rate, float64(n*size), fmt.Sprint(n, unit, "/s"))
		}
		n %= 1001
		accepts(t, Share, float64(n)/1000, fmt.Sprintf("%d.%d%%", n/10, n%10))
	})
}

func TestTimesInAnyZoneAndUnit(t *testing.T) {
	forAll(t, func(r *rand.Rand) {
		ms := 1e11 + r.Int64N(9e12)
		at := time.UnixMilli(ms).In(time.FixedZone("XYZ", (r.IntN(97)-48)*900))
		accepts(t, unixMilli, ms, at.Format(time.RFC3339Nano), at.Format("2006-01-02T15:04:05.000-0700"), at.String(),
			fmt.Sprintf("%d.%03d", ms/1000, ms%1000), fmt.Sprint(ms), fmt.Sprint(at.UnixMicro()), fmt.Sprint(at.UnixNano()))
	})
}

func TestAddressListsWithAnySeparator(t *testing.T) {
	forAll(t, func(r *rand.Rand) {
		want := make([]string, 1+r.IntN(4))
		for i := range want {
			want[i] = fmt.Sprintf("h%s:%d", randomText(r, "aZ0.-_", 9), r.IntN(65536))
		}
		accepts(t, Addresses, want, strings.Join(want, " "+randomText(r, ",; \r\n", 3)), "SSL://"+strings.Join(want, ",SSL://"))
	})
}

func TestGlobHintMatchesLikeTheGlob(t *testing.T) {
	forAll(t, func(r *rand.Rand) {
		glob, name := "*"+randomText(r, "a.*?", 4), randomText(r, "ab.", 5)
		hint, _ := GlobHint(glob)
		if want, _ := path.Match(glob, name); regexp.MustCompile("^"+hint+"$").MatchString(name) != want {
			t.Errorf("%s and %s differ on %q", glob, hint, name)
		}
	})
}

func TestEncodingsGiveTheSameText(t *testing.T) {
	forAll(t, func(r *rand.Rand) {
		want := "k" + randomText(r, "a: \né€😀", 30)
		saved := strings.ReplaceAll(want, "\n", []string{"\n", "\r\n", "\r"}[r.IntN(3)])
		little, _ := binary.Append(nil, binary.LittleEndian, utf16.Encode([]rune("\ufeff"+saved)))
		big, _ := binary.Append(nil, binary.BigEndian, utf16.Encode([]rune("\ufeff"+saved)))
		accepts(t, decode, want, saved, "\ufeff"+saved, string(little), string(big))
	})
}
