package protectsim

import (
	"maps"
	"slices"
	"sort"

	"kafka-retention-exporter/internal/engine/protect"
	"kafka-retention-exporter/model"
)

const (
	second model.Millis = 1000
	minute              = 60 * second
	hour                = 60 * minute
	day                 = 24 * hour

	recordBytes = 500
	brokerCount = 3

	ms, size = protect.RetentionMs, protect.RetentionBytes
)

// limits are config values by key. As overrides, a missing key is inherited.
type limits map[protect.Key]int64

type broker struct {
	id   model.BrokerID
	down bool
	// other is the disk space that something other than the topics takes.
	total, other model.Bytes
	// lag is how long it takes to show a config change.
	lag      model.Millis
	deleting model.Bytes // awaits file.delete.delay.ms
}

// version is a topic's config after a change.
type version struct {
	id                  model.TopicID
	overrides, defaults limits
	// original are the overrides as they would be without protect.
	original limits
	// foreign is set if protect did not make the change, and ofDefault if it was to the brokers' config.
	foreign, ofDefault bool
	at                 model.Instant
	shownAt            [brokerCount]model.Instant
}

func (v *version) setting(overrides limits, key protect.Key) protect.Setting {
	if value, set := overrides[key]; set {
		return protect.Setting{Value: value, Source: model.SourceTopic}
	}
	return protect.Setting{Value: v.defaults[key], Source: model.SourceBrokerDefault}
}

func (v *version) ours(key protect.Key) bool {
	return v.setting(v.overrides, key) != v.setting(v.original, key)
}

func (v *version) extended() bool { return v.ours(ms) || v.ours(size) }

type topic struct {
	name       string
	rate       float64 // records per second and partition
	partitions []*partition
	versions   []*version
}

func (t *topic) config() *version { return t.versions[len(t.versions)-1] }

type partition struct {
	key      model.PartitionKey
	replicas []model.BrokerID
	// plain is the log as it would be without protect.
	log, plain *model.Log
	batches    []model.Stamped
	owed       float64 // a fraction of a record
	leader     model.BrokerID
	epoch      int32
}

// firstSince is a timestamp lookup.
func (p *partition) firstSince(log *model.Log, at model.Instant) model.Stamped {
	i := sort.Search(len(p.batches), func(i int) bool { return p.batches[i].Offset >= log.Start() && p.batches[i].Stamp >= at })
	if i == len(p.batches) {
		return model.Stamped{}
	}
	return p.batches[i]
}

// group reads one topic, and commits what it has read.
type group struct {
	name    string
	topic   *topic
	speed   float64 // records per second and partition
	members bool
	leftAt  model.Instant
	// offsets are nil before it joins. They stay when they expire.
	offsets []model.Offset
	owed    float64
	expired bool
	missed  model.Offset
}

func (g *group) committed() bool { return g.offsets != nil && !g.expired }

func (w *world) settings(v *version, overrides limits) model.Settings {
	s := model.DefaultSettings()
	age, bytes := v.setting(overrides, ms), v.setting(overrides, size)
	s.RetentionMs, s.RetentionMsSource = model.Millis(age.Value), age.Source
	s.RetentionBytes, s.RetentionBytesSource = model.Bytes(bytes.Value), bytes.Source
	s.SegmentMs, s.FileDeleteDelay = w.segment, w.check
	return s
}

// addTopic creates a topic with two replicas of each partition.
func (w *world) addTopic(name string, partitions int, overrides limits) *topic {
	t := &topic{name: name, rate: w.rate}
	for i := range partitions {
		first := len(w.topics) + i
		t.partitions = append(t.partitions, &partition{
			key:      model.PartitionKey{Topic: name, Partition: int32(i)},
			replicas: []model.BrokerID{model.BrokerID(first % brokerCount), model.BrokerID((first + 1) % brokerCount)},
		})
	}
	w.topics = append(w.topics, t)
	w.create(t, overrides)
	return t
}

// create gives a topic a new ID and empty logs.
func (w *world) create(t *topic, overrides limits) {
	w.created++
	w.logf("%s is created with %v", t.name, overrides)
	for _, p := range t.partitions {
		p.log, p.plain, p.batches = model.NewLog(model.Settings{}, w.now), model.NewLog(model.Settings{}, w.now), nil
	}
	for _, g := range w.groups {
		if g.topic == t {
			g.offsets = nil
		}
	}
	w.configure(t, version{id: model.TopicID{1, w.created}, overrides: overrides, original: overrides, foreign: true})
}

func (w *world) configure(t *topic, v version) {
	v.at, v.defaults = w.now, w.defaults
	for i, b := range w.brokers {
		v.shownAt[i] = w.now.Add(b.lag)
	}
	t.versions = append(t.versions, &v)
	for _, p := range t.partitions {
		p.log.Configure(w.settings(&v, v.overrides))
		p.plain.Configure(w.settings(&v, v.original))
	}
	w.checker.configured(t)
}

// with returns overrides after a change.
func (l limits) with(key protect.Key, s protect.Setting) limits {
	out := limits{}
	maps.Copy(out, l)
	if out[key] = s.Value; s.Source != model.SourceTopic {
		delete(out, key)
	}
	return out
}

func override(value int64) protect.Setting {
	return protect.Setting{Value: value, Source: model.SourceTopic}
}

// set is a change by a person.
func (w *world) set(t *topic, key protect.Key, s protect.Setting) {
	w.logf("someone sets %s of %s to %v", key, t.name, s)
	v := t.config()
	w.configure(t, version{id: v.id, overrides: v.overrides.with(key, s), original: v.original.with(key, s), foreign: true})
}

// revert is a tool that undoes the changes of protect.
func (w *world) revert(t *topic) {
	if v := t.config(); v.extended() {
		w.logf("a tool reverts %s", t.name)
		w.configure(t, version{id: v.id, overrides: v.original, original: v.original, foreign: true})
	}
}

func (w *world) setDefault(key protect.Key, value int64) {
	w.logf("the default of %s becomes %d", key, value)
	w.defaults = w.defaults.with(key, override(value))
	for _, t := range w.topics {
		v := *t.config()
		v.foreign, v.ofDefault = true, true
		w.configure(t, v)
	}
}

// addGroup adds a group that starts at the log start and keeps up.
func (w *world) addGroup(name string, t *topic) *group {
	g := &group{name: name, topic: t}
	w.groups = append(w.groups, g)
	w.read(g, 10)
	return g
}

// read makes a group read at a multiple of the usual produce rate.
func (w *world) read(g *group, factor float64) {
	w.logf("%s reads at %g times the rate", g.name, factor)
	g.members, g.speed = true, factor*w.rate
}

func (w *world) stop(g *group) {
	if g.members {
		w.logf("%s stops", g.name)
		g.members, g.leftAt = false, w.now
	}
}

// work produces and consumes for one tick.
func (w *world) work() {
	seconds := w.tick.Duration().Seconds()
	for _, t := range w.topics {
		for _, p := range t.partitions {
			w.elect(p)
			p.owed += t.rate * seconds
			if n := model.Offset(p.owed); n > 0 {
				p.owed -= float64(n)
				w.produce(p, n)
			}
		}
	}
	for _, g := range w.groups {
		if g.members {
			g.consume(seconds)
		} else if g.committed() && w.now.Sub(g.leftAt) >= w.offsetsRetention {
			w.logf("the offsets of %s expire", g.name)
			g.expired = true
		}
	}
}

func (w *world) elect(p *partition) {
	if i := slices.IndexFunc(p.replicas, func(id model.BrokerID) bool { return !w.brokers[id].down }); p.leader != p.replicas[i] {
		p.leader = p.replicas[i]
		p.epoch++
	}
}

func (w *world) produce(p *partition, n model.Offset) {
	base := p.log.End()
	p.batches = append(p.batches, model.Stamped{Offset: base, Stamp: w.now, Found: true})
	for _, log := range []*model.Log{p.log, p.plain} {
		if err := log.Append(w.now, model.Batch{Base: base, Last: base + n - 1, Size: model.Bytes(n) * recordBytes, MaxStamp: w.now, Stamped: true}); err != nil {
			w.t.Fatal(err)
		}
		log.SetHighWatermark(log.End())
	}
}

// consume resets to the log start after a loss, and to the log end after an expiry.
func (g *group) consume(seconds float64) {
	g.owed += g.speed * seconds
	n, joins := model.Offset(g.owed), g.offsets == nil
	g.owed -= float64(n)
	for i, p := range g.topic.partitions {
		if joins {
			g.offsets = append(g.offsets, p.log.Start())
		}
		from := max(g.offsets[i], p.log.Start())
		if g.expired {
			from = p.log.End()
		}
		if n > 0 || g.expired {
			g.missed += from - g.offsets[i]
			g.offsets[i] = min(from+n, p.log.End())
		}
	}
	g.expired = false
}

// deleteSegments is a retention check of all brokers.
func (w *world) deleteSegments() {
	for _, b := range w.brokers {
		b.deleting = 0
	}
	for _, t := range w.topics {
		for _, p := range t.partitions {
			p.plain.Pass(w.now)
			freed := p.log.Pass(w.now).Freed
			for _, id := range p.replicas {
				w.brokers[id].deleting += freed
			}
		}
	}
}

func (w *world) logDir(b *broker) protect.LogDir {
	dir := protect.LogDir{
		Broker: b.id, Host: string(rune('a' + b.id)), Path: "/data", Total: b.total, Usable: b.total - b.other - b.deleting,
		Sizes: map[model.PartitionKey]model.Bytes{},
	}
	for _, t := range w.topics {
		for _, p := range t.partitions {
			if slices.Contains(p.replicas, b.id) {
				dir.Sizes[p.key] = p.log.Size()
				dir.Usable -= p.log.Size()
			}
		}
	}
	dir.Usable = max(0, dir.Usable)
	return dir
}

// leaveFree fills or empties a broker's disk.
func (w *world) leaveFree(b *broker, share float64) {
	w.logf("broker %d has %.0f %% free", b.id, 100*share)
	b.other = 0
	b.other = max(0, w.logDir(b).Usable-model.Bytes(share*float64(b.total)))
}

// shown returns the index of the version that a broker shows.
func (w *world) shown(t *topic, b model.BrokerID) int {
	i := len(t.versions) - 1
	for i > 0 && t.versions[i].shownAt[b] > w.now {
		i--
	}
	return i
}
