package statefile_test

import (
	"bytes"
	"fmt"
	"log"

	"kafka-retention-exporter/engine"
	"kafka-retention-exporter/exporter/statefile"
	"kafka-retention-exporter/predictor"
)

// A truncated state file still yields its complete lines.
func ExampleDecode() {
	var file bytes.Buffer
	state := engine.State{Cluster: "east"}
	state.Predictor = predictor.Saved{At: 1_700_000_000_000, Pairs: []predictor.SavedPair{{Group: "billing", Topic: "orders", Lost: 20}}}
	if err := statefile.Encode(&file, state); err != nil {
		log.Fatal(err)
	}
	file.Truncate(file.Len() - 10)

	restored, damage, err := statefile.Decode(&file)
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println("truncated:", damage.Torn, "lost records:", restored.Predictor.Pairs[0].Lost)
	// Output: truncated: true lost records: 20
}
