package brokers

import (
	"strings"
	"sync"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// diskSize is that of every log dir behind the proxy, so that no scenario depends on the machine's free space.
const (
	diskSize = 1 << 30
	minFree  = diskSize / 5
)

// disk is a file system that holds only the stage's topics.
type disk struct {
	mu    sync.Mutex
	empty int64            // the free space without them
	sizes map[string]int64 // as last described
}

func (d *disk) used() (sum int64) {
	for _, size := range d.sizes {
		sum += size
	}
	return sum
}

// setFree sets the present free space, which then follows the sizes of the logs.
func (d *disk) setFree(free int64) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.empty = free + d.used()
}

// setRoom sets how large all logs together can be before they take from min_free.
func (d *disk) setRoom(room int64) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.empty = minFree + room
}

func (d *disk) show(r *kmsg.DescribeLogDirsResponse, id string) {
	d.mu.Lock()
	defer d.mu.Unlock()
	for i := range r.Dirs {
		for _, topic := range r.Dirs[i].Topics {
			if strings.HasPrefix(topic.Topic, id) && len(topic.Partitions) > 0 {
				d.sizes[topic.Topic] = topic.Partitions[0].Size
			}
		}
		r.Dirs[i].TotalBytes, r.Dirs[i].UsableBytes = diskSize, d.empty-d.used()
	}
}
