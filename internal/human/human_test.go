package human

import (
	"math"
	"math/rand/v2"
	"os/exec"
	"strings"
	"testing"
)

func TestFormats(t *testing.T) {
	for _, c := range [][2]string{
		{Escape("a\nb\r\t\x1b[2J\x7f"), `a\nb\r\t\x1b[2J\x7f`},
		{Escape("\u009b\u202e\u2028\xff"), `\u009b\u202e\u2028\xff`},
		{Escape(`Büro 注文 "a\n"`), `Büro 注文 "a\n"`},
		{ShellWord("orders.eu-1"), "orders.eu-1"},
		{ShellWord("orders\n"), `$'orders\012'`},
		{ShellWord(""), "''"},
		{ShellWord("a b"), "'a b'"},
		{ShellWord("é"), "'é'"},
		{ShellQuote("billing\x00x"), `$'billing\\000x'`},
		{List([]string{"a", "b"}, 2), "a, b"},
		{List([]string{"a", "b", "c"}, 2), "a, b and 1 more"},
		{Duration(-5), "0s"},
		{Duration(999), "999ms"},
		{Duration(math.MaxInt64), "100y or more"},
		{Duration(59_999), "59s"},
		{Duration(3_599_999), "59m 59s"},
		{Duration(86_400_000 + 60_000), "1d"},
		{Duration(400 * 86_400_000), "1y 35d"},
		{Bytes(1023.0), "1023 bytes"},
		{Bytes(1536.0), "1.5 KiB"},
		{Bytes(int64(math.MaxInt64)), "8 EiB"},
		{Int(-123_456), "-123,456"},
		{Count(1, "group"), "1 group"},
		{Count(1200, "group"), "1,200 groups"},
	} {
		if c[0] != c[1] {
			t.Errorf("got %q, want %q", c[0], c[1])
		}
	}
}

func TestBashReadsQuotedNamesBack(t *testing.T) {
	bash, err := exec.LookPath("bash")
	if err != nil {
		t.Skip("needs bash")
	}
	random, chars := rand.New(rand.NewPCG(1, 2)), strings.Split("x7 '\"\\$`!#*~;(){},=é\n\t\x1b\u202e\xff", "")
	words, want := []string{`printf '%s\0'`}, []byte{}
	for range 2000 {
		var name []byte
		for range random.IntN(7) {
			name = append(name, chars[random.IntN(len(chars))]...)
		}
		words, want = append(words, ShellWord(string(name))), append(append(want, name...), 0)
	}
	script := strings.Join(words, " ")
	if Escape(script) != script {
		t.Error("a quoted name has a control character")
	}
	if got, err := exec.CommandContext(t.Context(), bash, "-c", script).Output(); err != nil || string(got) != string(want) {
		t.Errorf("bash read %q (%v), want %q", got, err, want)
	}
}
