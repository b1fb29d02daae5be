package statuspage

import (
	"fmt"

	"kafka-retention-exporter/internal/human"
)

// pageLinks holds the pagination URLs. A link that does not apply is empty.
type pageLinks struct {
	First, Previous, Next, Last string
	Number, Of                  int
	Range                       string // such as "101 to 200 of 250 rows"
}

// paginate returns the page of items with the given number, or the nearest one that exists.
func paginate[T any](items []T, noun string, size, number int, pageURL func(number int) string) ([]T, pageLinks) {
	of := max(1, (len(items)+size-1)/size)
	number = min(max(number, 1), of)
	link := func(n int) string {
		if n < 1 || n > of || n == number {
			return ""
		}
		return pageURL(n)
	}
	from, to := (number-1)*size, min(number*size, len(items))
	p := pageLinks{First: link(1), Previous: link(number - 1), Next: link(number + 1), Last: link(of), Number: number, Of: of, Range: human.Count(len(items), noun)}
	if of > 1 {
		p.Range = fmt.Sprintf("%s to %s of %s", human.Int(from+1), human.Int(to), p.Range)
	}
	return items[from:to], p
}
