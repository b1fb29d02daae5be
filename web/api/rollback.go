package api

import (
	"net/http"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/protect/rollback"
	"kafka-retention-exporter/query"
)

// ServeRollback reports the raised topics, and whether each can be restored.
func (s *Server) ServeRollback(w http.ResponseWriter, req *http.Request) {
	params, err := readParams(req, []string{"group"}, []string{"topic", "unjudged", "accept_loss"})
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	scope := rollback.Scope{
		Group: params.Get("group"), Topics: model.Select(params["topic"]...), Unjudged: params["unjudged"], AcceptLoss: params["accept_loss"],
	}
	body, err := query.Rollback(s.View().Last(), s.Now(), scope)
	if err != nil {
		refuseUnwatched(w, err)
		return
	}
	respond(w, req, body)
}
