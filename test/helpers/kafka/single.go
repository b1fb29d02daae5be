package kafka

import (
	"errors"
	"fmt"
)

// Single is one broker that is not bound to a test. It runs until Close.
type Single struct {
	*Ops
	cluster *Cluster
	ports   []func()
}

// StartSingle runs a broker with its data in dir and waits until groups can commit.
func StartSingle(dir string, o Options) (*Single, error) {
	if o.Version == "" {
		o.Version = DefaultVersion
	}
	classPath, err := brokerClassPath(o)
	if err != nil {
		return nil, fmt.Errorf("start kafka: %w", err)
	}
	return startSingle(dir, o, classPath)
}

func startSingle(dir string, o Options, classPath string) (*Single, error) {
	o.Brokers = 1
	s := &Single{cluster: &Cluster{}}
	err := s.cluster.prepare(dir, o, classPath, s.port)
	if err == nil {
		err = s.cluster.run()
	}
	if err != nil {
		return nil, errors.Join(fmt.Errorf("start kafka %s: %w", o.Version, err), s.Close())
	}
	s.Ops = s.cluster.Ops
	return s, nil
}

func (s *Single) port() (int, error) {
	port, free, err := ReservePort()
	if err == nil {
		s.ports = append(s.ports, free)
	}
	return port, err
}

// Address returns the client listener as host:port.
func (s *Single) Address() string { return s.cluster.brokers[0].Address() }

// PID returns the broker's process ID.
func (s *Single) PID() int { return s.cluster.brokers[0].started().PID() }

// Close kills the broker and keeps its data.
func (s *Single) Close() error {
	err := s.cluster.kill()
	for _, free := range s.ports {
		free()
	}
	return err
}
