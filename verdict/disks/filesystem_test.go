package disks_test

import (
	"testing"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/verdict/disks"
)

func TestWhichLogDirsShareAFileSystem(t *testing.T) {
	dir := func(broker model.BrokerID, host string, total, usable model.Bytes) disks.LogDir {
		return disks.LogDir{Broker: broker, Host: host, Total: total, Usable: usable}
	}
	for name, test := range map[string]struct {
		a, b        disks.LogDir
		fileSystems int
	}{
		"two brokers on one host":      {dir(1, "a", 100*gib, gib), dir(2, "a", 100*gib, gib), 1},
		"a write between the readings": {dir(1, "a", 100*gib, gib), dir(2, "a", 100*gib, gib-1<<20), 1},
		"one broker without a host":    {dir(1, "", 100*gib, gib), dir(1, "", 100*gib, gib), 1},
		"two brokers without a host":   {dir(1, "", 100*gib, gib), dir(2, "", 100*gib, gib), 2},
		"two hosts":                    {dir(1, "a", 100*gib, gib), dir(2, "b", 100*gib, gib), 2},
		"another size":                 {dir(1, "a", 100*gib, gib), dir(1, "a", 200*gib, gib), 2},
		"other free space":             {dir(1, "a", 100*gib, gib), dir(1, "a", 100*gib, 2*gib), 2},
	} {
		if got := disks.ByFileSystem([]disks.LogDir{test.a, test.b}); len(got) != test.fileSystems {
			t.Errorf("%s: %+v", name, got)
		}
	}
}
