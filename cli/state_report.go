package cli

import (
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"

	"kafka-retention-exporter/connection/diagnosis"
	"kafka-retention-exporter/exporter/statefile"
)

const chooseStateFile = "Set --state.file to a file in a writable directory."

// log says where the state file is.
func (l stateLocation) log(logger *slog.Logger) {
	switch {
	case l.missing != nil:
		logger.Warn("No state file; a restart will forget losses and open pages", "err", l.missing, "fix", chooseStateFile)
	case l.path == "":
		logger.Info("State file is off")
	default:
		logger.Info("Using state file", "file", l.path)
	}
}

// String returns the location as --config.check prints it.
func (l stateLocation) String() string {
	switch {
	case l.missing != nil:
		return "none, because " + l.missing.Error()
	case l.path == "":
		return "off"
	default:
		return l.path
	}
}

// diagnose returns the result of doctor. A fault is only a warning, because the exporter runs without the file.
func (l stateLocation) diagnose() diagnosis.Result {
	result := diagnosis.Result{Step: diagnosis.State, Status: diagnosis.OK}
	switch err := l.checkUsable(); {
	case err != nil:
		result.Status, result.Cause = diagnosis.Warning, diagnosis.StateNotWritten
		result.Message, result.Fix = "a restart would forget losses and open pages: "+err.Error(), chooseStateFile
	case l.path == "":
		result.Message = "the state file is off"
	default:
		result.Message = "the exporter keeps its state in " + l.path
	}
	return result
}

// checkUsable returns why this user could not write the state file. It creates nothing.
func (l stateLocation) checkUsable() error {
	if l.path == "" {
		return l.missing
	}
	dir := filepath.Dir(l.path)
	if l.isDefault {
		dir = nearestExisting(dir)
	}
	if err := checkWritableDirectory(dir); err != nil {
		return fmt.Errorf("cannot write %s: %w", l.path, err)
	}
	if _, _, err := statefile.Load(l.path); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}

func checkWritableDirectory(dir string) error {
	info, err := os.Stat(dir)
	if err != nil {
		return err
	}
	if !info.IsDir() {
		return fmt.Errorf("%s is not a directory", dir)
	}
	if err := mayCreateIn(dir); err != nil {
		return fmt.Errorf("%s: %w", dir, err)
	}
	return nil
}
