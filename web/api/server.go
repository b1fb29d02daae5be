// Package api implements the JSON API under /api/v1. Package answers defines the bodies of check,
// whatif and plan, which the command line prints too. The file openapi.json describes all routes and bodies.
package api

import (
	"kafka-retention-exporter/engine/view"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/query"
)

// contentType is that of every successful response.
const contentType = "application/json; charset=utf-8"

// Server serves the routes.
type Server struct {
	View func() *view.View
	Now  func() model.Instant
	Logs *query.LogReader
}
