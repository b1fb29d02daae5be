package player

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"kafka-retention-exporter/internal/input"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/protect/policy"
	"kafka-retention-exporter/protect/rollback"
	"kafka-retention-exporter/test/helpers/sim"
	"kafka-retention-exporter/test/stories/judges"
	"kafka-retention-exporter/verdict/alertconfig"
)

// Story is a cluster, its exporter, and the text that is written as they run.
type Story struct {
	*sim.Cluster
	Exporter *exporter
	Out      *transcript
	// Batches counts the commands that have replaced a consumer's schedule.
	Batches map[*sim.Consumer]int
	// rateChanges counts the commands that have set a topic's rate.
	rateChanges map[*sim.Topic]int
	// rewinds has the offsets of the last rewind of each consumer, by partition.
	rewinds map[*sim.Consumer]map[int]model.Offset
	// files has the text of each file, by its name.
	files map[string]string
	// IsOver, if set, says after each command whether the rest of the story can be left out.
	IsOver func() bool
	ended  bool
	// comparesFigures is set if the outputs must agree at each question.
	comparesFigures bool
	// Tasks counts those that have begun and not ended.
	Tasks int
	// Faults are those of the runs of recover.
	Faults recoverFaults
	// Rollbacks has the results of the runs of rollback that have ended.
	Rollbacks []rollback.Result
}

// New returns a story with an empty cluster.
func New() *Story {
	s := &Story{Cluster: sim.New(judges.Defaults), Batches: map[*sim.Consumer]int{}, rateChanges: map[*sim.Topic]int{}}
	s.rewinds = map[*sim.Consumer]map[int]model.Offset{}
	s.files = map[string]string{}
	s.OffsetsRetention = 7 * sim.Day
	s.Out = newTranscript(s.Cluster)
	s.Exporter = newExporter(s.Cluster, s.Out)
	s.checkNoticesAgree()
	return s
}

var firstControl = regexp.MustCompile(`(?m)^\d\w* exporter (\w+)`)

// PlayFile is Play for a written story. It adds the checks that are too slow for the random ones.
func PlayFile(text string) (string, error) {
	s := New()
	s.CheckAlertLog()
	s.comparesFigures = true
	transcript, err := s.Play(text)
	if err != nil {
		return transcript, err
	}
	return transcript, s.CheckAnswersAgree()
}

// Play runs the commands of a story, and returns its text with new expected lines. After a mistake in a line, it returns the text so far.
func (s *Story) Play(text string) (string, error) {
	if first := firstControl.FindStringSubmatch(text); first != nil {
		s.Exporter.StartsLater = first[1] == "start"
	}
	var comments []string // they stay with the next command
	for i, line := range strings.Split(strings.TrimSuffix(text, "\n"), "\n") {
		switch {
		case strings.HasPrefix(line, ">"):
		case strings.TrimSpace(line) == "" || line[0] == '#':
			comments = append(comments, line)
		default:
			if err := s.RunLine(line, comments); err != nil {
				return s.Out.text(nil), fmt.Errorf("line %d: %w", i+1, err)
			}
			comments = nil
		}
		if s.IsOver != nil && s.IsOver() {
			return "", s.Out.Err
		}
	}
	if !s.ended {
		return s.Out.text(nil), errors.New("its last command is not end")
	}
	return s.Out.text(comments), s.Out.Err
}

// RunLine advances to the time of a command and runs it.
func (s *Story) RunLine(line string, comments []string) error {
	words := strings.Fields(line)
	if at, err := input.NonNegativeDuration(words[0]); err == nil && len(words) > 1 {
		if model.MillisOf(at) < s.Elapsed() {
			return errors.New("its time is before that of the previous line")
		}
		words = words[1:]
		s.Until(model.MillisOf(at))
	}
	s.Out.Lines = append(append(s.Out.Lines, comments...), line)
	command, known := Commands[words[0]]
	switch {
	case !known:
		return fmt.Errorf("unknown command %q", words[0])
	case len(words)-1 < command.arguments:
		return fmt.Errorf("%s needs %d arguments", words[0], command.arguments)
	}
	s.ended = words[0] == "end"
	if onlyWatches := slices.Contains([]string{"check", "backfill", "plan", "outage", "whatif", "file", "whatif-file", "rollback-dry", "status", "steps", "history", "report", "exporter", "unreadable", "retire"}, words[0]); !onlyWatches {
		s.Out.Judge.ForgetForecasts()
	}
	if s.comparesFigures && slices.Contains(questions, words[0]) {
		defer func() { s.Out.Fail(s.CheckFiguresAgree()) }()
	}
	return command.Run(s, words[1:])
}

// Commands has the least number of arguments of each command, and what it does. The package comment describes them.
var Commands = map[string]struct {
	arguments int
	Run       func(s *Story, args []string) error
}{
	"topic":             {1, (*Story).topic},
	"whatif-text":       {2, (*Story).printGate},
	"defaults":          {1, (*Story).setDefaults},
	"delete-topic":      {1, (*Story).deleteTopic},
	"offsets.retention": {1, (*Story).offsetsRetention},
	"group":             {2, (*Story).group},
	"read":              {2, onConsumers((*Story).read)},
	"stop":              {1, onConsumers((*Story).stop)},
	"batch":             {2, onConsumers((*Story).batch)},
	"commit":            {2, onConsumers((*Story).commit)},
	"commit-all":        {1, onConsumers((*Story).commitAll)},
	"turns":             {2, onConsumers((*Story).turns)},
	"pause":             {2, onConsumers((*Story).pause)},
	"notice":            {1, onConsumers((*Story).notice)},
	"replay":            {1, onConsumers((*Story).replay)},
	"shift":             {2, onConsumers((*Story).shift)},
	"external":          {2, onConsumers((*Story).external)},
	"produce":           {3, (*Story).produce},
	"pulses":            {5, (*Story).pulses},
	"hot":               {3, (*Story).hot},
	"crash":             {2, onConsumers((*Story).crash)},
	"fits":              {5, onConsumers((*Story).fits)},
	"delivered":         {0, (*Story).printDelivered},
	"poll":              {1, (*Story).pollInterval},
	"large":             {0, (*Story).largeCluster},
	"sidecar":           {0, func(s *Story, _ []string) error { s.Exporter.readsFiles = true; return nil }},
	"disks":             {0, func(s *Story, _ []string) error { s.Exporter.readsDisks = true; return nil }},
	"served":            {0, func(s *Story, _ []string) error { s.Out.showsServed = true; return nil }},
	"cap":               {1, (*Story).capLosses},
	"unreadable":        {1, (*Story).unreadable},
	"deny":              {1, func(s *Story, args []string) error { s.Exporter.admin.denied = args; return nil }},
	"status":            {0, func(s *Story, _ []string) error { return s.Exporter.status() }},
	"purge":             {1, (*Story).purge},
	"purge-read":        {2, (*Story).purgeRead},
	"failover":          {1, onPartitions((*sim.Cluster).Failover)},
	"reassign":          {1, onPartitions((*sim.Cluster).Reassign)},
	"recreate":          {1, (*Story).recreate},
	"delete":            {1, onConsumers((*Story).delete)},
	"retire":            {1, (*Story).retire},
	"rewind":            {1, onConsumers((*Story).rewind)},
	"recover":           {1, (*Story).beginRecover},
	"rollback":          {1, (*Story).beginRollback},
	"rollback-dry":      {1, (*Story).printDryRollback},
	"hide":              {1, (*Story).hide},
	"fail":              {2, (*Story).failCalls},
	"deny-raises":       {0, func(s *Story, _ []string) error { s.Faults.deniesRaises = true; return nil }},
	"undo-raises":       {1, (*Story).undoRaises},
	"time-out-commit":   {1, (*Story).timeOutCommit},
	"purge-after-poll":  {1, (*Story).purgeAfterPoll},
	"steps":             {1, (*Story).printSteps},
	"history":           {1, (*Story).printHistory},
	"report":            {0, (*Story).printReport},
	"reset":             {1, onConsumers((*Story).reset)},
	"restore":           {2, onConsumers((*Story).restore)},
	"backfill":          {0, func(s *Story, _ []string) error { return s.Exporter.printBackfill() }},
	"overrides":         {1, (*Story).overrides},
	"policy":            {1, (*Story).policy},
	"exporter":          {1, func(s *Story, args []string) error { return s.Exporter.control(strings.Join(args, " ")) }},
	"check":             {0, func(s *Story, args []string) error { return s.Exporter.check(args) }},
	"plan":              {0, func(s *Story, args []string) error { return s.Exporter.plan(args) }},
	"outage":            {1, (*Story).printOutage},
	"whatif":            {2, (*Story).printWhatIf},
	"file":              {1, (*Story).file},
	"whatif-file":       {1, (*Story).printWhatIfFiles},
	"end":               {0, func(*Story, []string) error { return nil }},
}

// ParseDuration reads a positive duration of a story.
func ParseDuration(text string) (model.Millis, error) {
	d, err := input.PositiveDuration(text)
	return model.MillisOf(d), err
}

func (s *Story) offsetsRetention(args []string) (err error) {
	s.OffsetsRetention, err = ParseDuration(args[0])
	return err
}

// largeCluster adds an empty topic, because the predictor never defers the lookups of a single partition.
func (s *Story) largeCluster([]string) error {
	s.Exporter.large = true
	return s.topic([]string{"unused", "rate=0"})
}

func (s *Story) capLosses(args []string) (err error) {
	s.Exporter.lossRecords, err = input.Count(args[0])
	return err
}

func (s *Story) overrides(args []string) error {
	file, err := alertconfig.Decode([]byte(strings.Join(args, " ")))
	if err != nil {
		return err
	}
	s.Exporter.Settings, err = alertconfig.NewSettings(alertconfig.Default(), file.Overrides)
	if err != nil {
		return err
	}
	return s.Out.Judge.Needs.ReadOverrides(strings.Join(args, " "))
}

func (s *Story) policy(args []string) (err error) {
	s.Exporter.Policy, err = policy.Decode([]byte("dry_run: false\nrules: " + strings.Join(args, " ")))
	return err
}
