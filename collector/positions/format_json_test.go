package positions_test

import (
	"maps"
	"strings"
	"testing"
)

func TestMalformedJSONNamesTheLineAndTheCause(t *testing.T) {
	const entry = `{"topic": "orders", "partition": 0, "offset": 5}`
	// A "|" stands for a line end.
	for text, cause := range map[string]string{
		`{"positions": [|` + entry + `,|]}`:                           "line 2, column 49: invalid JSON: a trailing comma",
		`{|"positions": [` + entry + `],|}`:                           "line 2, column 64: invalid JSON: a trailing comma",
		`[|` + entry + `,|]`:                                          "line 2, column 49: invalid JSON: a trailing comma",
		`{|"orders": {"0": 5,}}`:                                      "line 2, column 18: invalid JSON: a trailing comma",
		`{"orders":|{"0": 5}},|`:                                      "line 2, column 10: invalid JSON: a trailing comma",
		sparkHeader + `{"orders":{"0":5,}}`:                           "line 3, column 17: invalid JSON: a trailing comma",
		`[|` + entry + `|` + entry + `]`:                              "line 3, column 1: invalid JSON: want a comma",
		`{|"orders" {"0": 5}}`:                                        "line 2, column 10: invalid JSON: want a comma, a colon",
		`[| // the job|` + entry + `]`:                                "line 2, column 2: invalid JSON: a comment",
		`|/* the job */|[` + entry + `]`:                              "line 2, column 1: invalid JSON: a comment",
		`# the job|[` + entry + `]`:                                   "line 1, column 1: invalid JSON: a comment",
		`{|'orders': {'0': 5}}`:                                       "line 2, column 1: invalid JSON: want straight double quotes",
		`{|“orders”: {“0”: 5}}`:                                       "line 2, column 1: invalid JSON: want straight double quotes",
		`{"orders": {|0: 5}}`:                                         "line 2, column 1: invalid JSON: want a comma, a colon or a bracket here, or double quotes",
		`[|` + entry + `,|{"topic": "ord`:                             "line 3: unexpected end: the JSON is cut off",
		entry + `|` + entry:                                           "line 2: more text after top-level value",
		`|` + entry:                                                   "line 2: topic: want a list",
		`{|"offsets": [` + entry + `]}`:                               "line 2: offsets: want a list",
		`{|"positions": ` + entry + `}`:                               "line 2: positions: want a list",
		`{"orders": {|"p0": 5}}`:                                      "line 2: orders: want a list",
		`{"orders": {"0": 5},|"at": 7}`:                               "line 2: at: offsets are mixed with other fields",
		`{"orders":|{"0": NaN}}`:                                      "line 2, column 7: invalid JSON: a word without double quotes",
		`Offsets:|[` + entry + `]`:                                    "line 1, column 1: invalid JSON: text before the document",
		`{"a":|"C:\jobs"}`:                                            "line 2, column 4: invalid JSON: a backslash",
		`|5`:                                                          "line 2: want a list",
		`{"positions": [` + entry + `],|"at": "noon"}`:                "line 2: at: ",
		`[` + entry + `,|{"topic": "orders", "partition": 1}]`:        "line 2: entry 2: offset: the value is empty",
		`[|{"topic": 7, "partition": 0, "offset": 5}]`:                "line 2: entry 1: want an object",
		`[` + entry + `,|` + entry + `]`:                              "line 2: entry 2: partition 0 of orders appears twice",
		`{"orders": {"0": 5,|"0": 6}}`:                                "line 2: orders: partition 0 of orders appears twice",
		`[|{"topic": "a", "partition": 0, "offset": 5, "offset": 6}]`: "line 2: entry 1: a field appears twice",
	} {
		for _, lineEnd := range []string{"\n", "\r\n", "\r"} {
			got, err := read(t, file(t, strings.ReplaceAll(text, "|", lineEnd)))
			if err == nil || !strings.Contains(err.Error(), cause) || strings.Contains(err.Error(), "has no offsets") {
				t.Errorf("%q with %q: have %+v, %v; want %q", text, lineEnd, got.Offsets, err, cause)
				break
			}
		}
	}
}

func TestRepeatedKeyLosesNoOffsets(t *testing.T) {
	for _, text := range []string{
		`{"orders": {"0": 42}, "orders": {"1": 0}}`,
		`{"positions": [{"topic": "orders", "partition": 0, "offset": 42}], "positions": [{"topic": "orders", "partition": 1, "offset": 0}]}`,
	} {
		if got, err := read(t, file(t, text)); err != nil || !maps.Equal(got.Offsets, want()) {
			t.Errorf("%s: have %+v, %v", text, got.Offsets, err)
		}
	}
}
