package human

import (
	"io"
	"strings"
	"unicode/utf8"
)

const (
	// maxAlignedCell is the most characters by which a cell widens its column. A longer one shifts the rest of its row.
	maxAlignedCell = 80
	columnGap      = 2
)

// WriteTable writes a header and rows in aligned columns, with [Escape] applied to each cell. No row may have more cells
// than the header.
func WriteTable(w io.Writer, head []string, rows [][]string) error {
	widths := make([]int, len(head))
	var escaped [][]string
	for _, row := range append([][]string{head}, rows...) {
		cells := make([]string, len(row))
		for i, cell := range row {
			cells[i] = Escape(cell)
			if width := utf8.RuneCountInString(cells[i]); width <= maxAlignedCell {
				widths[i] = max(widths[i], width)
			}
		}
		escaped = append(escaped, cells)
	}
	for _, cells := range escaped {
		if _, err := io.WriteString(w, tableLine(cells, widths)); err != nil {
			return err
		}
	}
	return nil
}

func tableLine(cells []string, widths []int) string {
	var line strings.Builder
	for i, cell := range cells {
		line.WriteString(cell)
		if isLast := i == len(cells)-1; !isLast {
			padding := max(0, widths[i]-utf8.RuneCountInString(cell))
			line.WriteString(strings.Repeat(" ", padding+columnGap))
		}
	}
	line.WriteByte('\n')
	return line.String()
}
