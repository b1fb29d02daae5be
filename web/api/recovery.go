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
	body, err := query.Recovery(s.View().Last(), s.Now(), params.Get("group"))
	if err != nil {
		refuseUnwatched(w, err)
		return
	}
	respond(w, req, body)
}

// refuseUnwatched answers with the reason why the exporter knows nothing of a group or a topic.
func refuseUnwatched(w http.ResponseWriter, err error) {
	status := http.StatusNotFound
	if errors.Is(err, engine.ErrNoPoll) {
		status = http.StatusServiceUnavailable
	}
	http.Error(w, err.Error(), status)
}
