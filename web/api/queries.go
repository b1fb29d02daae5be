package api

import (
	"context"
	"errors"
	"io"
	"net/http"
	"net/url"
	"strconv"

	"kafka-retention-exporter/advice/capacity"
	"kafka-retention-exporter/advice/whatif"
	"kafka-retention-exporter/engine/view"
	"kafka-retention-exporter/internal/input"
	"kafka-retention-exporter/internal/jsonstream"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/query"
	"kafka-retention-exporter/query/answers"
	"kafka-retention-exporter/web/httpcache"
)

// ServeCheck reports the verdicts that need attention, the pairs at risk and the topic findings.
func (s *Server) ServeCheck(w http.ResponseWriter, req *http.Request) {
	check, err := s.check(req)
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	httpcache.Stream(w, req, contentType, func(to io.Writer) error { return check.WriteJSON(to) })
}

// ServeWhatIf reports what a config change would delete.
func (s *Server) ServeWhatIf(w http.ResponseWriter, req *http.Request) {
	s.serveQuery(w, req, s.whatIf, []string{"topic", "factor", "outage", "from_file", "delete", "resource"}, []string{"set", "accept_loss", "accept_no_reader"})
}

// ServeConfigs reports the topic configs that whatif evaluates.
func (s *Server) ServeConfigs(w http.ResponseWriter, req *http.Request) {
	respond(w, req, query.Configs(s.View().Fresh()))
}

// ServePlan reports the disk space that logs need in the steady state, or the retentions that an outage needs.
func (s *Server) ServePlan(w http.ResponseWriter, req *http.Request) {
	s.serveQuery(w, req, s.plan, []string{"rate", "within", "outage"}, append(query.TopicFilterParams(), "set"))
}

// queryFunc computes a response body. An error means that a parameter is invalid.
type queryFunc func(ctx context.Context, v *view.View, params url.Values) (any, error)

func (s *Server) serveQuery(w http.ResponseWriter, req *http.Request, run queryFunc, single, repeatable []string) {
	params, err := readParams(req, single, repeatable)
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	body, err := run(req.Context(), s.View(), params)
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	respond(w, req, body)
}

// respond sends a struct as JSON.
func respond(w http.ResponseWriter, req *http.Request, body any) {
	httpcache.Stream(w, req, contentType, func(to io.Writer) error { return jsonstream.Encode(to, body, nil) })
}

func (s *Server) check(req *http.Request) (none answers.CheckStream, err error) {
	params, err := readParams(req, []string{"within", "login"}, query.FilterParams())
	if err != nil {
		return none, err
	}
	within, err := param(params, "within", query.NoHorizon, input.NonNegativeDuration)
	if err != nil {
		return none, err
	}
	addsLogin, err := param(params, "login", false, strconv.ParseBool)
	if err != nil {
		return none, err
	}
	filter, err := query.ParseFilter(params)
	if err != nil {
		return none, err
	}
	return query.Check(s.View().Judged(), s.Now(), within, filter, addsLogin), nil
}

func (s *Server) whatIf(ctx context.Context, v *view.View, params url.Values) (any, error) {
	topic := params.Get("topic")
	if topic == "" {
		return nil, errors.New("topic is missing")
	}
	changes, err := query.ParseChanges(params["set"])
	if err != nil {
		return nil, err
	}
	factor, err := param(params, "factor", query.DefaultFactor, input.Factor)
	if err != nil {
		return nil, err
	}
	outage, err := param(params, "outage", 0, input.Outage)
	if err != nil {
		return nil, err
	}
	fromFile, err := param(params, "from_file", false, strconv.ParseBool)
	if err != nil {
		return nil, err
	}
	deletes, err := param(params, "delete", false, strconv.ParseBool)
	if err != nil {
		return nil, err
	}
	return query.WhatIf(ctx, v.Fresh(), s.Now(), s.Logs, query.WhatIfRequest{
		Proposals: []whatif.Proposal{{Topic: topic, Changes: changes, Deletes: deletes, Resource: params.Get("resource")}},
		FromFile:  fromFile, Factor: factor, Outage: model.MillisOf(outage),
		AcceptLoss: params["accept_loss"], AcceptNoReader: params["accept_no_reader"],
	}), nil
}

func (s *Server) plan(_ context.Context, v *view.View, params url.Values) (any, error) {
	changes, err := query.ParseValues(params["set"])
	if err != nil {
		return nil, err
	}
	rate, err := param(params, "rate", 0, input.Rate)
	if err != nil {
		return nil, err
	}
	within, err := param(params, "within", capacity.PlanHorizon.Duration(), input.PositiveDuration)
	if err != nil {
		return nil, err
	}
	filter, err := query.ParseFilter(params)
	if err != nil {
		return nil, err
	}
	switch outage, err := param(params, "outage", 0, input.Outage); {
	case err != nil:
		return nil, err
	case outage == 0:
		return query.Plan(v.Fresh(), s.Now(), filter, rate, changes, within), nil
	case len(changes) > 0 || rate != 0:
		return nil, query.ErrOutageWithAssumptions
	default:
		return query.PlanOutage(v.Fresh(), s.Now(), filter, outage, within), nil
	}
}
