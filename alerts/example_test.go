package alerts_test

import (
	"fmt"
	"log"
	"strings"

	"kafka-retention-exporter/alerts"
)

// The alerts link to the exporter's status page.
func ExampleRender() {
	options := alerts.Default()
	options.ExternalURL = "https://retention.example"
	rules, err := alerts.Render(options)
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(strings.Contains(string(rules), "https://retention.example/group?name="))
	// Output: true
}
