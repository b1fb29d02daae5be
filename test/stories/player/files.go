package player

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"kafka-retention-exporter/cli/topicfile"
	"kafka-retention-exporter/query"
	"kafka-retention-exporter/query/answers"
)

// FileCommands returns the commands that give a file of the story some text.
func FileCommands(name, text string) []string {
	commands := []string{"file " + name}
	for line := range strings.Lines(text) {
		content := strings.TrimLeft(line, " ")
		indent := strings.Repeat(".", len(line)-len(content))
		commands = append(commands, "file "+name+" "+indent+strings.TrimSpace(content))
	}
	return commands
}

// file appends a line to a file, or empties the file.
func (s *Story) file(args []string) error {
	name, line := args[0], strings.Join(args[1:], " ")
	if line == "" {
		s.files[name] = ""
		return nil
	}
	content := strings.TrimLeft(line, ".")
	s.files[name] += strings.Repeat(" ", len(line)-len(content)) + content + "\n"
	return nil
}

// WhatIfFiles does what whatif --from --from-file does. Each argument is the name of a file, --before-file=NAME,
// --accept-loss=GROUP, --accept-no-reader=TOPIC or --outage=DURATION.
func (s *Story) WhatIfFiles(args ...string) (_ answers.WhatIf, err error) {
	folder, err := os.MkdirTemp("", "story")
	if err != nil {
		return answers.WhatIf{}, err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(folder)) }()
	for name, text := range s.files {
		if err := os.WriteFile(filepath.Join(folder, name), []byte(text), 0o600); err != nil {
			return answers.WhatIf{}, err
		}
	}

	request := query.WhatIfRequest{FromFile: true, Factor: query.DefaultFactor}
	request.AcceptLoss, args = cutAcceptLoss(args)
	var after, before []string
	for _, arg := range args {
		switch flag, value, _ := strings.Cut(arg, "="); flag {
		case "--before-file":
			before = append(before, filepath.Join(folder, value))
		case "--accept-no-reader":
			request.AcceptNoReader = append(request.AcceptNoReader, value)
		case "--outage":
			if request.Outage, err = ParseDuration(value); err != nil {
				return answers.WhatIf{}, err
			}
		default:
			after = append(after, filepath.Join(folder, arg))
		}
	}
	if request.Proposals, _, err = topicfile.Read(after, before, nil); err != nil {
		return answers.WhatIf{}, fmt.Errorf("whatif cannot read the files: %w", err)
	}
	return s.Ask(request), nil
}

func (s *Story) printWhatIfFiles(args []string) error {
	answer, err := s.WhatIfFiles(args...)
	if err != nil {
		return err
	}
	s.Out.Addf("whatif exits with %d: %s", answer.Exit, answer.Verdict())
	return nil
}
