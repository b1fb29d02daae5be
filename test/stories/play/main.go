// Command play prints the transcript of one story file, and then what a judge objects to. Package player describes the format.
//
//	go run ./test/stories/play test/stories/testdata/expiry.txt
package main

import (
	"errors"
	"fmt"
	"io"
	"os"

	"kafka-retention-exporter/test/stories/player"
)

func main() {
	if err := run(os.Args[1:], os.Stdout); err != nil {
		fmt.Fprintln(os.Stderr, "play:", err)
		os.Exit(1)
	}
}

func run(args []string, out io.Writer) error {
	if len(args) != 1 {
		return errors.New("name one story file")
	}
	text, err := os.ReadFile(args[0])
	if err != nil {
		return err
	}
	transcript, err := player.PlayFile(string(text))
	fmt.Fprint(out, transcript)
	return err
}
