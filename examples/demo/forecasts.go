package main

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"time"

	"kafka-retention-exporter/examples/world"
	"kafka-retention-exporter/model"
)

// pair is one group and partition of /api/v1/forecasts.
type pair struct {
	Group     string   `json:"consumergroup"`
	State     *string  `json:"state"`
	Reason    *string  `json:"reason"`
	Rule      *string  `json:"rule"`
	Committed *int64   `json:"committed_offset"`
	Loss      *instant `json:"loss"`
	Lost      int64    `json:"lost_records_total"`
	Inputs    struct {
		Retention *model.Millis `json:"retention_ms"`
	} `json:"inputs"`
}

// instant is a time in the API: an object, or the string "+Inf".
type instant struct{ model.Instant }

// UnmarshalJSON reads either form.
func (i *instant) UnmarshalJSON(raw []byte) error {
	var word string
	if json.Unmarshal(raw, &word) == nil {
		if word != "+Inf" {
			return fmt.Errorf("parse time: unexpected string %q", word)
		}
		i.Instant = model.Forever
		return nil
	}
	var at struct{ Unix float64 }
	if err := json.Unmarshal(raw, &at); err != nil {
		return err
	}
	i.Instant = model.Instant(at.Unix*1000 + 0.5)
	return nil
}

func (p pair) lost() bool { return p.State != nil && *p.State == "lost" }

// retention returns the topic's retention to the second, or the initial one if no pair has it.
func retention(pairs []pair) time.Duration {
	for _, p := range pairs {
		if p.Inputs.Retention != nil {
			return p.Inputs.Retention.Duration().Round(time.Second)
		}
	}
	return world.Retention
}

func fetchForecasts(ctx context.Context, url string) ([]pair, error) {
	var report struct{ Pairs []pair }
	err := fetch(ctx, url, &report)
	return report.Pairs, err
}

// fetch decodes a response of the API.
func fetch(ctx context.Context, url string, into any) error {
	ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
	defer cancel()
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return err
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return err
	}
	defer func() { _ = response.Body.Close() }()
	if response.StatusCode != http.StatusOK {
		return fmt.Errorf("read %s: %s", request.URL.Path, response.Status)
	}
	if err := json.NewDecoder(response.Body).Decode(into); err != nil {
		return fmt.Errorf("read %s: %w", request.URL.Path, err)
	}
	return nil
}
