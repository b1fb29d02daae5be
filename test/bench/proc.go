package main

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"
)

// cpuOf returns the CPU time of a process's live threads. Go programs keep theirs.
func cpuOf(pid int) (time.Duration, error) {
	return threadCPU(pid, func(string) bool { return true })
}

// servesRequests matches a broker's request handler, network and group coordinator threads. The
// kernel truncates names to 15 bytes, which makes the first two alike. GC threads are left out
// because a collection cannot be attributed to one client.
func servesRequests(thread string) bool {
	return thread == "data-plane-kafk" || thread == "group-coordinat"
}

// threadCPU sums the CPU time of the threads whose name matches. It reads schedstat, which counts
// nanoseconds where stat counts hundredths of a second.
func threadCPU(pid int, match func(name string) bool) (total time.Duration, err error) {
	threads, err := filepath.Glob(fmt.Sprintf("/proc/%d/task/*", pid))
	if err != nil {
		return 0, err
	}
	for _, dir := range threads {
		name, err := os.ReadFile(filepath.Join(dir, "comm"))
		if err != nil || !match(strings.TrimSpace(string(name))) {
			continue
		}
		stat, err := os.ReadFile(filepath.Join(dir, "schedstat"))
		if err != nil {
			continue // the thread has exited
		}
		var used time.Duration
		if _, err := fmt.Sscan(string(stat), &used); err != nil {
			return 0, fmt.Errorf("read %s/schedstat: %w", dir, err)
		}
		total += used
	}
	if total == 0 {
		return 0, fmt.Errorf("read the CPU time of process %d: no matching thread", pid)
	}
	return total, nil
}

// peakOf returns a process's peak resident memory (VmHWM) in MB.
func peakOf(pid int) (float64, error) {
	text, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", pid))
	if err != nil {
		return 0, err
	}
	for line := range strings.Lines(string(text)) {
		if rest, ok := strings.CutPrefix(line, "VmHWM:"); ok {
			kb, err := strconv.ParseFloat(strings.TrimSpace(strings.TrimSuffix(strings.TrimSpace(rest), "kB")), 64)
			return kb * 1024 / 1e6, err
		}
	}
	return 0, fmt.Errorf("read /proc/%d/status: no VmHWM", pid)
}

// loadAverage returns the one-minute load average.
func loadAverage() float64 {
	text, err := os.ReadFile("/proc/loadavg")
	if err != nil {
		return 0
	}
	first, _, _ := strings.Cut(string(text), " ")
	load, _ := strconv.ParseFloat(first, 64)
	return load
}

func milliseconds(d time.Duration) float64 { return d.Seconds() * 1000 }

// median of a list that is not empty.
func median(list []float64) float64 {
	s := slices.Sorted(slices.Values(list))
	if n := len(s); n%2 == 0 {
		return (s[n/2-1] + s[n/2]) / 2
	}
	return s[len(s)/2]
}
