package api

import (
	"errors"
	"net/http"

	"kafka-retention-exporter/engine"
	"kafka-retention-exporter/query"
)

// ServeRecovery reports the plan for one group.
func (s *Server) ServeRecovery(w http.ResponseWriter, req *http.Request) {
	params, err := readParams(req, []string{"group"}, nil)
	if err == nil && params.Get("group") == "" {
		err = errors.New("group is missing")
	}
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	switch body, err := query.Recovery(s.View().Last(), s.Now(), params.Get("group")); {
	case errors.Is(err, engine.ErrNoPoll):
		http.Error(w, err.Error(), http.StatusServiceUnavailable)
	case err != nil:
		http.Error(w, err.Error(), http.StatusNotFound)
	default:
		respond(w, req, body)
	}
}
