package disturbed

import (
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// maxGap is the longest disturbance, in polls.
const maxGap = 3

type fault string

const (
	disconnects fault = "disconnects"
	hangs       fault = "hangs"
	late        fault = "is late"
	errs        fault = "returns errors"
	empty       fault = "is empty"
	restart     fault = "restart"
	crash       fault = "crash" // a restart without the last write of the state file
)

// disturbance is a fault of some requests to some brokers, or of the exporter.
type disturbance struct {
	fault    fault
	from, to time.Duration
	api      kmsg.Key // or all
	broker   int      // or all
}

const all = -1

func (d disturbance) String() string {
	subject := ""
	if !d.stopsExporter() {
		subject = "every request "
		if d.api != all {
			subject = d.api.Name() + " "
		}
		if d.broker != all {
			subject += fmt.Sprintf("to broker %d ", d.broker)
		}
	}
	return fmt.Sprintf("%v to %v: %s%s", d.from, d.to, subject, d.fault)
}

func (d disturbance) stopsExporter() bool { return d.fault == restart || d.fault == crash }

func pick[T any](random *rand.Rand, among ...T) T { return among[random.IntN(len(among))] }

// drawDisturbances leaves at least four polls between two, and after the last. A restart may be followed by a
// fault at once, if both together fit into maxGap polls.
func drawDisturbances(random *rand.Rand, firstPoll time.Duration) (out []disturbance) {
	seconds := func(from, to time.Duration) time.Duration {
		return from + time.Duration(random.Int64N(int64((to-from)/time.Second)+1))*time.Second
	}
	for from := seconds(3*poll, 9*poll); from < (polls-9)*poll; {
		limit := from + maxGap*poll
		d := drawDisturbance(random, from, from+seconds(poll/2, maxGap*poll))
		if d.stopsExporter() { // it starts again when a poll is due, to stay in step with the undisturbed exporter
			d.to = firstPoll + (d.to - firstPoll + poll).Truncate(poll)
			if next := drawDisturbance(random, d.to, limit); d.to < limit && !next.stopsExporter() {
				out, d = append(out, d), next
			}
		}
		out, from = append(out, d), d.to.Truncate(time.Second)+seconds(5*poll, 9*poll)
	}
	return out
}

func drawDisturbance(random *rand.Rand, from, to time.Duration) disturbance {
	return disturbance{
		fault: pick(random, disconnects, disconnects, hangs, late, errs, errs, empty, empty, empty, restart, crash), from: from, to: to,
		api: pick(random, all, all, all, kmsg.ListOffsets, kmsg.ListOffsets, kmsg.OffsetFetch, kmsg.ListGroups, kmsg.DescribeGroups,
			kmsg.Metadata, kmsg.DescribeConfigs, kmsg.DescribeLogDirs, kmsg.DescribeShareGroupOffsets),
		broker: pick(random, all, all, random.IntN(brokers)),
	}
}

func (d disturbance) hits(since time.Duration, broker int, api kmsg.Key) bool {
	return d.from <= since && since < d.to && (d.broker == all || d.broker == broker) && (d.api == all || d.api == api)
}

// apply returns false if the response never arrives.
func (d disturbance) apply(response kmsg.Response, wait func(time.Duration)) bool {
	switch d.fault {
	case disconnects:
		return false
	case hangs:
		wait(poll / 2)
		return false
	case late:
		wait(900 * time.Millisecond)
	case errs:
		setErrors(response)
	case empty:
		removeContent(response)
	}
	return true
}

var notCoordinator = kerr.NotCoordinator.Code

// setErrors gives a response the errors of a broker that is starting or stopping.
func setErrors(response kmsg.Response) {
	loading := kerr.CoordinatorLoadInProgress.Code
	switch r := response.(type) {
	case *kmsg.MetadataResponse:
		for _, topic := range r.Topics {
			for i := range topic.Partitions {
				topic.Partitions[i].Leader, topic.Partitions[i].ErrorCode = -1, kerr.LeaderNotAvailable.Code
			}
		}
	case *kmsg.ListOffsetsResponse:
		for _, topic := range r.Topics {
			for i := range topic.Partitions {
				topic.Partitions[i].ErrorCode = kerr.NotLeaderForPartition.Code
			}
		}
	case *kmsg.ListGroupsResponse:
		r.ErrorCode, r.Groups = loading, nil
	case *kmsg.OffsetFetchResponse:
		for i := range r.Groups {
			r.Groups[i].ErrorCode, r.Groups[i].Topics = loading, nil
		}
	case *kmsg.DescribeGroupsResponse:
		for i := range r.Groups {
			r.Groups[i].ErrorCode, r.Groups[i].Members = loading, nil
		}
	case *kmsg.DescribeShareGroupOffsetsResponse:
		for i := range r.Groups {
			r.Groups[i].ErrorCode, r.Groups[i].Topics = loading, nil
		}
	case *kmsg.DescribeConfigsResponse:
		for i := range r.Resources {
			r.Resources[i].ErrorCode, r.Resources[i].Configs = kerr.UnknownServerError.Code, nil
		}
	case *kmsg.DescribeLogDirsResponse:
		for i := range r.Dirs {
			r.Dirs[i].ErrorCode, r.Dirs[i].Topics = kerr.KafkaStorageError.Code, nil
		}
	}
}

// removeContent leaves a response without errors, topics, offsets or members.
func removeContent(response kmsg.Response) {
	switch r := response.(type) {
	case *kmsg.MetadataResponse:
		r.Topics = nil
	case *kmsg.ListOffsetsResponse:
		r.Topics = nil
	case *kmsg.ListGroupsResponse:
		r.Groups = nil
	case *kmsg.OffsetFetchResponse:
		for i := range r.Groups {
			r.Groups[i].Topics = nil
		}
	case *kmsg.DescribeGroupsResponse:
		for i := range r.Groups {
			r.Groups[i].State, r.Groups[i].Members = "Empty", nil
		}
	case *kmsg.DescribeShareGroupOffsetsResponse:
		for i := range r.Groups {
			r.Groups[i].Topics = nil
		}
	case *kmsg.DescribeConfigsResponse:
		for i := range r.Resources {
			r.Resources[i].Configs = nil
		}
	case *kmsg.DescribeLogDirsResponse:
		r.Dirs = nil
	}
}
