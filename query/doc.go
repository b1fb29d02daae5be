// Package query answers check, whatif, plan and protect status. It takes the engine's result and a question, and gives
// a value of package answers, which has the JSON fields, the text and the exit codes. The HTTP API and the commands
// share it, so they agree. It parses no flags and serves no route. A result without a Report has no current forecast.
package query
