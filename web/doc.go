// Package web is the folder of what people and scripts get over HTTP, apart from the metrics: the JSON API in api, the
// status page in statuspage, and the manual in manual. Its packages take a view of the engine's result, and give HTML
// or JSON. They decide no severity, and change nothing in Kafka. Package exporter mounts their routes.
package web
