package endtoend

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	kafkatest "kafka-retention-exporter/test/helpers/kafka"
)

// A file and an HTTP endpoint appear as groups; a source named like a real group is rejected. When
// the file exceeds max-age, only its group becomes stale, and keeps a forecast.
func TestExternalOffsetsFromFileAndURL(t *testing.T) {
	kafkatest.Require(t)
	c := kafkatest.Start(t, kafkatest.Options{})
	ctx := c.Context(3 * time.Minute)
	c.Must(c.CreateTopic(ctx, kafkatest.Topic{Name: "orders", Configs: map[string]string{"retention.ms": "3600000"}}))
	for i := range 10 {
		_, err := c.Produce(ctx, "orders", 0, 100, time.Now().Add(time.Duration(i-10)*time.Minute))
		c.Must(err)
	}
	c.Must(c.Commit(ctx, "taken", "orders", 0, 7))
	endpoint := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, offsetsJSON(5)) }))
	defer endpoint.Close()

	binary := Build(t)
	dir := t.TempDir()
	file := filepath.Join(dir, "job.json")
	config := filepath.Join(dir, "config.yml")
	writeFile(t, file, offsetsJSON(3))
	writeFile(t, config, fmt.Sprintf("positions:\n- {name: job, file: %s, max-age: 8s}\n- {name: taken, file: %[1]s}\n- {name: mirror, url: %q}\n", file, endpoint.URL))
	program := Run(t, binary, c.Addresses(), nil, FullDetail, "--config.file="+config)

	lag := func(group string) string { return Of("group_lag_records", group, "orders", 0) }
	floor := Of(FloorMetric, "job", "orders", 0)
	first := program.Await(t, "all three", Patience, func(p Page) bool {
		return p.Has(lag("job"), lag("mirror"), lag("taken"), floor)
	})
	if first[lag("job")] != 7 || first[lag("mirror")] != 5 || first[lag("taken")] != 3 {
		t.Errorf("lags of job, mirror and taken: %g, %g, %g", first[lag("job")], first[lag("mirror")], first[lag("taken")])
	}
	program.Await(t, "the name conflict in the log", Patience, func(Page) bool {
		return strings.Contains(program.Log(), "cause=position_name_taken")
	})

	writeFile(t, file, offsetsJSON(4))
	written := time.Now()
	program.Await(t, "the new offset in the file", Patience, func(p Page) bool { return p[lag("job")] == 6 })
	stale := program.Await(t, "the job stale", Patience, func(p Page) bool { return p.Has(staleSince("job")) })
	if age := time.Since(written); age < 7*time.Second {
		t.Errorf("stale after %v; max-age is 8s", age)
	}
	if early := float64(written.UnixMilli())/1000 - stale[staleSince("job")]; early < -1 || early > 1 {
		t.Errorf("the timestamp of the offsets is %g s too early", early)
	}
	if !stale.Has(Of(LossMetric, "job", "orders", 0), lag("mirror"), lag("taken")) || stale.Has(staleSince("mirror")) {
		t.Errorf("want a forecast for the job, and the others unchanged:\n%s", stale)
	}
	writeFile(t, file, offsetsJSON(10))
	program.Await(t, "the job again", Patience, func(p Page) bool { return p.Has(lag("job")) && !p.Has(staleSince("job")) })

	writeFile(t, config, "") // the config is only read at startup
	endpoint.Close()
	program.Await(t, "the endpoint stale", Patience, func(p Page) bool { return p.Has(staleSince("mirror"), lag("mirror")) })
}

func offsetsJSON(offset int) string {
	return fmt.Sprintf(`{"positions": [{"topic": "orders", "partition": 0, "offset": %d}]}`, offset)
}

// writeFile replaces a file atomically, as writers of offset files must.
func writeFile(t *testing.T, path, text string) {
	t.Helper()
	if err := os.WriteFile(path+".new", []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	if err := os.Rename(path+".new", path); err != nil {
		t.Fatal(err)
	}
}

func staleSince(source string) string {
	return Of("group_stale_offset_timestamp_seconds", source, "orders", 0)
}
