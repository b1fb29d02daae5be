// Command summary condenses go test -json from standard input: one line per package, the full
// output of failures, and each skipped test with its reason. It appends "passed failed skipped" to
// the file named by its argument. It exits 1 if anything failed or did not finish, or if no test
// ran.
package main

import (
	"bufio"
	"fmt"
	"io"
	"os"
)

func main() {
	if len(os.Args) != 2 {
		fmt.Fprintln(os.Stderr, "usage: go test -json ... | summary COUNTS-FILE")
		os.Exit(2)
	}
	failed, err := run(os.Stdin, os.Stdout, os.Args[1])
	if err != nil {
		fmt.Fprintln(os.Stderr, "summary:", err)
		os.Exit(2)
	}
	if failed {
		os.Exit(1)
	}
}

func run(in io.Reader, out io.Writer, countsFile string) (failed bool, err error) {
	t := newTally()
	lines := bufio.NewReader(in)
	for {
		line, err := lines.ReadString('\n')
		if line != "" {
			t.line(out, line)
		}
		if err == io.EOF {
			break
		}
		if err != nil {
			return false, fmt.Errorf("read test output: %w", err)
		}
	}
	t.finish(out)
	file, err := os.OpenFile(countsFile, os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o644)
	if err != nil {
		return false, fmt.Errorf("write counts: %w", err)
	}
	if _, err := fmt.Fprintln(file, t.passed, t.failed, t.skipped); err != nil {
		return false, fmt.Errorf("write counts: %w", err)
	}
	return t.failed > 0, file.Close()
}
