package rulers

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"kafka-retention-exporter/test/helpers/harness"
	"kafka-retention-exporter/test/helpers/tier"
	"kafka-retention-exporter/test/helpers/wait"
)

func TestANewAddressOrNewFiltersSendNoNotification(t *testing.T) {
	tier.Full(t)
	prometheus3 := buildPrometheus3(t)
	t.Parallel()
	harness.Scenarios{
		"prometheus 2":     func(t *testing.T) { rollOut(t, prometheus("prometheus"), form{}) },
		"prometheus 3":     func(t *testing.T) { rollOut(t, prometheus(prometheus3), form{}) },
		"vmalert":          func(t *testing.T) { rollOut(t, vmalert, form{}) },
		"vmalert portable": func(t *testing.T) { rollOut(t, vmalert, form{portable: true}) },
	}.Run(t)
}

func TestAnExporterWithOtherFiltersIsNoReplica(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	harness.Scenarios{
		"prometheus 2":     func(t *testing.T) { dieBesideOtherFilters(t, prometheus("prometheus"), form{}) },
		"vmalert portable": func(t *testing.T) { dieBesideOtherFilters(t, vmalert, form{portable: true}) },
	}.Run(t)
}

// startPods returns stopped exporters with these filters, and the scrape_configs of their one job.
func startPods(t *testing.T, filters ...string) (pods []*stubExporter, scrapes string) {
	var targets []string
	for i, hash := range filters {
		pod := startStubExporter(t)
		pod.filterHash = hash
		pod.stop()
		pods = append(pods, pod)
		targets = append(targets, pod.target(fmt.Sprint("pod: p", i)))
	}
	return pods, scrapesOf(targets...)
}

// rollOut adds a replica, stops the first pod, and then replaces the replica with a pod that has other filters.
func rollOut(t *testing.T, start startFunc, f form) {
	pods, scrapes := startPods(t, "old", "old", "new")
	pager, verdicts := startPager(t), pageAndWarning("Why.", 3*time.Hour)
	pods[0].set(verdicts...)
	api := start(t, scrapes, renderAt(t, f, moveScale), pager.alertmanager)
	pager.await(t, "page", "firing")
	wait.NoError(t, patience, func() error { return api.fires(t, verdicts) })
	if have, want := pager.about("page")[0].Annotations["link"], f.linkTo(pods[0])+"/group?name=page"; have != want {
		t.Errorf("the page links to %s, want %s", have, want)
	}

	for i, next := range pods[1:] {
		next.set(verdicts...)
		time.Sleep(4 * minute) // VictoriaMetrics needs up to two of these minutes to show a new series.
		pods[i].stop()
		wait.NoError(t, patience, func() error { return api.linksTo(t, f.linkTo(next)) })
	}
	time.Sleep(2 * longEnough)
	must(t, api.fires(t, verdicts))
	pager.expect(t, "page", "firing")
	pager.expect(t, "")
	if texts := pager.chatTexts(); len(texts) != 1 {
		t.Errorf("chat got %q, want one message", texts)
	}
}

// dieBesideOtherFilters stops the exporter that has the alerts, while the pod of another exporter of its job is replaced.
func dieBesideOtherFilters(t *testing.T, start startFunc, f form) {
	pods, scrapes := startPods(t, "pay", "search", "search")
	pager, verdicts := startPager(t), pageAndWarning("Why.", 3*time.Hour)
	pods[0].set(verdicts...)
	pods[1].set()
	api := start(t, scrapes, renderAt(t, f, moveScale), pager.alertmanager)
	pager.await(t, "page", "firing")
	wait.NoError(t, patience, func() error { return api.fires(t, verdicts) })
	time.Sleep(15 * minute) // The other filters are then too old to be a successor.

	pods[1].stop()
	time.Sleep(minute)
	pods[0].stop()
	time.Sleep(minute)
	pods[2].set()
	pager.await(t, "", "firing")
	time.Sleep(2 * longEnough)
	must(t, api.fires(t, verdicts))
	must(t, api.linksTo(t, f.linkTo(pods[0])))
	pager.expect(t, "page", "firing")
	pager.expect(t, "", "firing")

	pods[0].set()
	pager.await(t, "page", "resolved")
	pager.await(t, "", "resolved")
}

// linkTo returns the address that the alerts of an exporter have. Portable rules cannot look it up.
func (f form) linkTo(e *stubExporter) string {
	if f.portable {
		return "http://localhost:10059"
	}
	return "http://" + e.address
}

// linksTo returns an error unless the alerts about groups link to the status page at an address.
func (r ruler) linksTo(t *testing.T, address string) error {
	for _, a := range r.alerts(t) {
		group := a.identity().group
		link := address + "/group?name=" + group
		isRight := a.Annotations["link"] == link && strings.HasSuffix(a.Annotations["description"], link) && a.Annotations["status_page"] == address+"/"
		if group != "" && !isRight {
			return fmt.Errorf("%+v does not link to %s", a, address)
		}
	}
	return nil
}
