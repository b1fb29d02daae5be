package kafka

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"time"

	"kafka-retention-exporter/test/helpers/process"
)

// stopTimeout bounds the shutdown after SIGTERM. The last of three brokers may wait forever for the
// lost quorum.
const stopTimeout = 10 * time.Second

// defaultClusterID is passed to StorageTool: any 16 bytes in base64.
const defaultClusterID = "a3JlLXRlc3QtY2x1c3Rlcg"

// Broker is one Kafka process of a Cluster. It is safe for concurrent use.
type Broker struct {
	id        int
	port      int
	dir       string
	clusterID string
	java      []string // arguments before the main class
	mu        sync.Mutex
	proc      *process.Process // nil before the first start
	ready     func(context.Context, *Broker) error
}

// ID returns node.id, counted from 1.
func (b *Broker) ID() int32 { return int32(b.id) }

// Address returns the client listener as host:port.
func (b *Broker) Address() string { return net.JoinHostPort("127.0.0.1", strconv.Itoa(b.port)) }

// LogDir returns the only directory in log.dirs.
func (b *Broker) LogDir() string { return filepath.Join(b.dir, "data") }

// Log returns the console output, across restarts.
func (b *Broker) Log() string {
	text, err := os.ReadFile(b.console())
	if err != nil {
		return fmt.Sprintf("(no console log: %v)", err)
	}
	return string(text)
}

// Running reports whether the process exists, even if it is paused.
func (b *Broker) Running() bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.proc != nil && b.proc.Running()
}

// Start starts the broker unless it is running, and waits until it is registered and responds.
func (b *Broker) Start(ctx context.Context) error {
	if err := b.launch(); err != nil {
		return err
	}
	return b.ready(ctx, b)
}

// Stop sends SIGTERM, then SIGKILL after ten seconds.
func (b *Broker) Stop() {
	if p := b.started(); p != nil {
		p.Stop(stopTimeout)
	}
}

// Kill sends SIGKILL. Unlike a power cut, it loses nothing from the page cache.
func (b *Broker) Kill() {
	if p := b.started(); p != nil {
		p.Kill()
	}
}

// Pause sends SIGSTOP: connections stay open but get no response.
func (b *Broker) Pause() error { return b.signal("pause", syscall.SIGSTOP) }

// Resume undoes Pause.
func (b *Broker) Resume() error { return b.signal("resume", syscall.SIGCONT) }

func (b *Broker) signal(verb string, sig syscall.Signal) error {
	p := b.started()
	if p == nil {
		return fmt.Errorf("%s broker %d: never started", verb, b.id)
	}
	if err := p.Signal(sig); err != nil {
		return fmt.Errorf("%s broker %d: %w", verb, b.id, err)
	}
	return nil
}

func (b *Broker) started() *process.Process {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.proc
}

// launch starts the process unless it is running. It does not wait.
func (b *Broker) launch() error {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.proc != nil && b.proc.Running() {
		return nil
	}
	p, err := process.Start(b.command("kafka.Kafka", b.properties()), b.console())
	if err != nil {
		return fmt.Errorf("start broker %d: %w", b.id, err)
	}
	b.proc = p
	return nil
}

// format writes the metadata that a log directory needs before the first start.
func (b *Broker) format() error {
	p, err := process.Start(b.command("kafka.tools.StorageTool", "format", "-t", b.clusterID, "-c", b.properties()), b.console())
	if err != nil {
		return fmt.Errorf("format broker %d: %w", b.id, err)
	}
	select {
	case <-p.Done():
	case <-time.After(time.Minute):
		p.Kill()
	}
	if p.Err() != nil {
		return fmt.Errorf("format broker %d: %w\n%s", b.id, p.Err(), b.tail(20))
	}
	return nil
}

func (b *Broker) command(main string, args ...string) *exec.Cmd {
	cmd := exec.Command("java", slices.Concat(b.java, []string{main}, args)...)
	cmd.Dir = b.dir
	return cmd
}

func (b *Broker) properties() string { return filepath.Join(b.dir, "server.properties") }
func (b *Broker) console() string    { return filepath.Join(b.dir, "console.log") }

// exited returns an error with the console log if the process has exited.
func (b *Broker) exited() error {
	if p := b.started(); p == nil || p.Running() {
		return nil
	}
	return errors.New("broker " + strconv.Itoa(b.id) + " exited; console log:\n" + b.tail(30))
}

// tail returns the last lines of the console log.
func (b *Broker) tail(lines int) string {
	all := strings.Split(strings.TrimRight(b.Log(), "\n"), "\n")
	return strings.Join(all[max(0, len(all)-lines):], "\n")
}
