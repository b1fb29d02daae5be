package statefile

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
)

// headerPrefix is how every state file begins.
const headerPrefix = `{"format":"` + format + `","version":`

// errDamaged is returned for a state file without a usable header.
var errDamaged = errors.New("the first line is damaged")

// readHeader reads the first line. The error is errDamaged only if the file holds no data or is
// recognisably a state file, and names no other version. For other contents it is ErrForeign.
func readHeader(lines *bufio.Scanner) (h header, err error) {
	first := nextLine(lines)
	complete := json.Unmarshal([]byte(first), &h) == nil
	ours := h.Format == format
	if rest, ok := strings.CutPrefix(first, headerPrefix); ok {
		ours = true
		_, _ = fmt.Sscanf(rest, "%d", &h.Version) // stays 0 if it was cut off
	}
	switch {
	case ours && h.Version != version && (complete || h.Version != 0):
		return h, fmt.Errorf("%w: version %d", ErrForeign, h.Version)
	case ours && complete:
		return h, nil
	}
	second := nextLine(lines)
	switch err := lines.Err(); {
	case errors.Is(err, bufio.ErrTooLong):
		return h, ErrForeign
	case err != nil:
		return h, err
	case ours, isEntry(first), isEntry(second), second == "" && strings.HasPrefix(headerPrefix, first):
		return h, errDamaged
	}
	return h, ErrForeign
}

// nextLine returns "" at the end of the input and after an error.
func nextLine(lines *bufio.Scanner) string {
	if lines.Err() != nil || !lines.Scan() {
		return ""
	}
	return lines.Text()
}

func isEntry(text string) bool {
	l, ok := readLine([]byte(text))
	return ok && l.Kind != ""
}
