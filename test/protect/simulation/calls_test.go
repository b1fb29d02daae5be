package simulation

import (
	"context"
	"errors"
	"maps"
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/protect"
	"kafka-retention-exporter/test/helpers/sim"
	"kafka-retention-exporter/verdict/topicconfig"
)

// call is a method of protect.Cluster or protect.Store.
type call string

const (
	describe call = "Describe"
	logDirs  call = "LogDirs"
	alter    call = "Alter"
	load     call = "Load"
	acquire  call = "Acquire"
	commit   call = "Commit"

	fetchOffsets  call = "FetchOffsets"
	commitOffsets call = "CommitOffsets"
)

// failure is how a call goes wrong.
type failure int

const (
	none    failure = iota
	refused         // it has no effect
	unheard         // a write is applied and returns an error; a read returns old or partial data
	delayed         // a write returns an error and is applied later; Describe finds no topic, other reads are as for unheard
)

// faults disturb the processes. Each may be nil.
type faults struct {
	// boundary runs in a process before and after each call. It may crash or pause it.
	boundary func(p *process, c call, after bool)
	// failure also returns how old the data is, or how late the write.
	failure func(p *process, c call) (failure, model.Millis)
	gaps    func() sim.Gaps
}

const latency model.Millis = 5 // each way

var errInjected = errors.New("injected failure")

// do makes a call. Its effect runs between the two boundaries.
func (p *process) do(c call, effect func(f failure, by model.Millis)) {
	p.step.read = nil
	p.cross(c, false)
	f, by := none, model.Millis(0)
	if p.w.faults.failure != nil {
		f, by = p.w.faults.failure(p, c)
	}
	if f != none {
		p.w.Logf("%s: %s fails in way %d", p.name, c, f)
		p.step.disturbed = true
	}
	effect(f, by)
	p.cross(c, true)
}

func (p *process) cross(c call, after bool) {
	p.sleep(latency)
	if p.w.faults.boundary != nil {
		p.w.faults.boundary(p, c, after)
	}
}

func (p *process) Describe(_ context.Context, topics []string) map[string]protect.Description {
	out := map[string]protect.Description{}
	p.do(describe, func(f failure, _ model.Millis) {
		p.step.read = map[*sim.Topic]int{}
		for _, name := range topics {
			switch t := p.w.Topic(name); {
			case f == refused:
				out[name] = protect.Description{Err: errInjected}
			case f == delayed || t == nil:
				out[name] = protect.Description{Err: protect.ErrNoTopic}
			default:
				out[name] = p.describe(t, f == unheard)
			}
		}
	})
	return out
}

func (p *process) describe(t *sim.Topic, partial bool) protect.Description {
	d, oldest := p.w.Describe(t, partial)
	p.step.read[t] = oldest
	p.step.disturbed = p.step.disturbed || oldest < len(t.Versions)-1 && p.step.committed == nil
	return d
}

func (p *process) LogDirs(_ context.Context, topics []string) (dirs []protect.LogDir, err error) {
	p.do(logDirs, func(f failure, _ model.Millis) {
		for _, b := range p.w.Brokers {
			if b.Down || f == refused || f != none && b.ID == 0 {
				err = errInjected
				continue
			}
			dir := p.w.LogDir(b)
			maps.DeleteFunc(dir.Sizes, func(key model.PartitionKey, _ model.Bytes) bool { return !slices.Contains(topics, key.Topic) })
			dirs = append(dirs, dir)
		}
		p.step.dirs = dirs
	})
	return dirs, err
}

// Alter ignores the deadline of its context, like a process that is paused just after it has checked that.
func (p *process) Alter(_ context.Context, changes map[string]map[topicconfig.Key]topicconfig.Setting) map[string]error {
	var writes []*write
	for _, name := range slices.Sorted(maps.Keys(changes)) {
		writes = append(writes, p.w.checker.sent(p, p.w.Topic(name), maps.Clone(changes[name])))
	}
	errs := map[string]error{}
	p.do(alter, func(f failure, by model.Millis) {
		for _, wr := range writes {
			switch f {
			case none, unheard:
				p.w.apply(wr)
			case delayed:
				p.w.After(by, func() { p.w.apply(wr) })
			case refused:
			}
			if f != none {
				errs[wr.topic.Name] = errInjected
			}
		}
	})
	return errs
}

func (w *world) apply(wr *write) {
	w.Logf("%s writes %v to %s: %s", wr.by.name, wr.settings, wr.topic.Name, wr.reason)
	w.checker.applied(wr)
	w.Write(wr.topic, wr.settings)
}

func (p *process) FetchOffsets(_ context.Context, group, topic string) (offsets map[int32]protect.Commit, err error) {
	p.do(fetchOffsets, func(f failure, _ model.Millis) {
		if offsets = p.w.FetchOffsets(group, topic); f != none {
			offsets, err = nil, errInjected
		}
		p.step.fetched = offsets
	})
	return offsets, err
}

// CommitOffsets has no effect if the group has committed since the fetch. In Kafka that is a race, which the manual names.
func (p *process) CommitOffsets(_ context.Context, group, topic string, offsets map[int32]protect.Commit) (err error) {
	if slices.Contains(p.w.deniedGroups, group) {
		return errInjected
	}
	g := p.w.Consumer(group, topic)
	p.w.checker.commits(p, g, offsets)
	p.do(commitOffsets, func(f failure, _ model.Millis) {
		missing := maps.Clone(offsets)
		maps.DeleteFunc(missing, func(partition int32, _ protect.Commit) bool { return g.HasOffset(int(partition)) })
		if len(missing) > 0 && (f == none || f == unheard) {
			err = p.w.CommitOffsets(group, topic, missing)
		}
		if f != none {
			err = errInjected
		}
	})
	return err
}

func (p *process) DeniedCommits(context.Context, []string, []string) (groups, topics []string, _ error) {
	return p.w.deniedGroups, nil, nil
}

// store is the state topic.
type store struct {
	epoch int
	// history has its content after each commit.
	history []content
}

type content struct {
	at     model.Instant
	by     *process
	values map[string][]byte
}

func (s *store) asOf(at model.Instant) content {
	for _, c := range slices.Backward(s.history) {
		if c.at <= at {
			return c
		}
	}
	return content{}
}

func (p *process) Load(context.Context) (values map[string][]byte, err error) {
	p.do(load, func(f failure, age model.Millis) {
		if f == none {
			age = 0
		}
		if values = p.w.store.asOf(p.w.Now.Add(-age)).values; f == refused {
			values, err = nil, errInjected
		}
	})
	return values, err
}

func (p *process) Acquire(context.Context) (values map[string][]byte, err error) {
	p.w.checker.writes(p, acquire)
	p.do(acquire, func(f failure, _ model.Millis) {
		s := &p.w.store
		if f != refused {
			p.w.checker.acquired(p)
			s.epoch++
		}
		if f != none {
			err = errInjected
			return
		}
		p.epoch, values = s.epoch, s.asOf(p.w.Now).values
	})
	return values, err
}

func (p *process) Commit(_ context.Context, values map[string][]byte) (err error) {
	p.w.checker.writes(p, commit)
	p.step.committed, p.step.committedAt = values, p.w.Now
	s, epoch := &p.w.store, p.epoch
	apply := func() {
		if epoch != s.epoch {
			return
		}
		next := map[string][]byte{}
		maps.Copy(next, s.asOf(p.w.Now).values)
		maps.Copy(next, values)
		maps.DeleteFunc(next, func(_ string, value []byte) bool { return value == nil })
		s.history = append(s.history, content{p.w.Now, p, next})
	}
	p.do(commit, func(f failure, by model.Millis) {
		switch f {
		case none, unheard:
			apply()
		case delayed:
			p.w.After(by, apply)
		case refused:
		}
		if f != none {
			p.epoch, err = -1, errInjected
		} else if epoch != s.epoch {
			p.w.Logf("%s is fenced", p.name)
			p.step.disturbed, err = true, protect.ErrFenced
		}
	})
	return err
}
