package metrics

import (
	"strconv"

	"kafka-retention-exporter/engine/view"
)

var (
	volumeFree = gauge("volume_free_bytes",
		"Free space on the volume of a log dir. Absent before Kafka 3.3 or if DescribeLogDirs is denied.", "broker", "dir")
	volumeFull = gauge("volume_full_timestamp_seconds",
		"Estimated time at which the volume of a log dir is full, with each log growing to its retention limit. +Inf if never.", "broker", "dir")
)

func volumeFamilies() []*family { return []*family{volumeFree, volumeFull} }

func addVolumes(out sampleSet, v *view.View) {
	for _, vol := range v.Volumes {
		free, ok := vol.Free.Get()
		if !ok || !v.VolumeFresh(vol) {
			continue
		}
		labels := out.labels("broker", strconv.Itoa(int(vol.Broker)), "dir", view.LabelValue(vol.Dir))
		out.add(volumeFree, float64(free), labels)
		out.addTime(volumeFull, vol.Full, labels)
	}
}
