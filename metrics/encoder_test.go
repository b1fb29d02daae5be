package metrics_test

import (
	"bytes"
	"errors"
	"io"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	dto "github.com/prometheus/client_model/go"
	"github.com/prometheus/common/expfmt"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/helpers/exportertest"
	"kafka-retention-exporter/test/helpers/reporttest"
)

// The writers must produce the same lines as a registry with expfmt, also for names that need
// escaping.
func TestEncodingMatchesExpfmt(t *testing.T) {
	protobuf := expfmt.NewFormat(expfmt.TypeProtoDelim)
	for _, format := range []string{string(protobuf), "text/plain;version=0.0.4", "application/openmetrics-text;version=1.0.0"} {
		synctest.Test(t, func(t *testing.T) {
			r := exportertest.NewRig(t, 30*time.Second, time.Now, exportertest.VariedCluster)
			r.Predictor.ReportFunc = func(s *model.Snapshot, now model.Instant) *reporttest.Draft {
				report := exportertest.VariedReport(s, now)
				for _, name := range []string{`say "hi"`, "two\nlines", `back\slash`, "<b>bold</b>", "日本", "", strings.Repeat("long", 100), "\xff"} {
					odd := report.Pairs[0]
					odd.Key.Group, odd.Backlog.Used = name, model.Known(0.1+0.2)
					report.Pairs = append(report.Pairs, odd)
				}
				return report
			}
			r.Start()
			synctest.Wait()
			got := r.Get("/metrics", "Accept", format).Body.String()
			want := encodeWithRegistry(t, r, format)
			if format == string(protobuf) {
				got, want = asText(t, got, protobuf), asText(t, want, protobuf)
			}
			if a, b := sortedLines(got), sortedLines(want); !slices.Equal(a, b) {
				for i := range min(len(a), len(b)) {
					if a[i] != b[i] {
						t.Fatalf("%s:\n got %s\nwant %s", format, a[i], b[i])
					}
				}
				t.Fatalf("%s: %d lines, want %d", format, len(a), len(b))
			}
			if a, b := familyLines(got), familyLines(want); !slices.Equal(a, b) {
				t.Errorf("%s: family order %v, want %v", format, a, b)
			}
		})
	}
}

func encodeWithRegistry(t *testing.T, r *exportertest.Rig, accept string) string {
	t.Helper()
	registry := prometheus.NewPedanticRegistry()
	for _, c := range r.Runtime.Collectors() {
		registry.MustRegister(c)
	}
	families, err := registry.Gather()
	if err != nil {
		t.Fatal(err)
	}
	var buf bytes.Buffer
	encoder := expfmt.NewEncoder(&buf, expfmt.NegotiateAccept(map[string][]string{"Accept": {accept}}, expfmt.DefaultOpenMetricsAcceptedFormats()...))
	for _, f := range families {
		if err := encoder.Encode(f); err != nil {
			t.Fatal(err)
		}
	}
	if closer, ok := encoder.(expfmt.Closer); ok {
		if err := closer.Close(); err != nil {
			t.Fatal(err)
		}
	}
	return buf.String()
}

func sortedLines(page string) []string { return slices.Sorted(strings.SplitSeq(page, "\n")) }

func familyLines(page string) (lines []string) {
	for line := range strings.SplitSeq(page, "\n") {
		if strings.HasPrefix(line, "# TYPE") {
			lines = append(lines, line)
		}
	}
	return lines
}

func asText(t *testing.T, body string, format expfmt.Format) string {
	t.Helper()
	var text strings.Builder
	decoder := expfmt.NewDecoder(strings.NewReader(body), format)
	for {
		var f dto.MetricFamily
		err := decoder.Decode(&f)
		if errors.Is(err, io.EOF) {
			return text.String()
		}
		if err == nil {
			_, err = expfmt.MetricFamilyToText(&text, &f)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
}
