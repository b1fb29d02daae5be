package cli

import (
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"kafka-retention-exporter/collector/login"
)

// stateOff turns the state file off. The empty value does too, but a variable cannot give it.
const stateOff = "none"

var errNoStateDirectory = errors.New("none of $STATE_DIRECTORY, $XDG_STATE_HOME and $HOME is an absolute path")

// stateLocation is where the exporter keeps its state. The zero value means that the state file is off.
type stateLocation struct {
	path      string
	isDefault bool  // The exporter creates only the default directory.
	missing   error // This is why there is no default path.
}

// locateState applies the default of --state.file. It creates nothing.
func (s *settings) locateState(env login.Lookup) stateLocation {
	if strings.EqualFold(s.stateFile, stateOff) {
		return stateLocation{}
	}
	if s.origin["state.file"] != fromDefault {
		return stateLocation{path: s.stateFile}
	}
	dir, err := defaultStateDirectory(env)
	if err == nil {
		err = checkOutsideLogDirs(dir, s.logDirs)
	}
	if err != nil {
		return stateLocation{missing: err}
	}
	return stateLocation{path: filepath.Join(dir, defaultStateName(*s.web.WebListenAddresses)), isDefault: true}
}

// defaultStateDirectory ignores relative paths, because a start from another working directory would not find the file.
func defaultStateDirectory(env login.Lookup) (string, error) {
	list, _ := env("STATE_DIRECTORY") // systemd joins a unit's directories with colons.
	if dirs := filepath.SplitList(list); len(dirs) > 0 && filepath.IsAbs(dirs[0]) {
		return dirs[0], nil
	}
	if dir, _ := env("XDG_STATE_HOME"); filepath.IsAbs(dir) {
		return filepath.Join(dir, program), nil
	}
	if home, _ := env("HOME"); filepath.IsAbs(home) {
		return filepath.Join(home, ".local", "state", program), nil
	}
	return "", errNoStateDirectory
}

// checkOutsideLogDirs returns an error if creating dir would add a directory to a broker's log dir, which can be the
// home of the broker's user. A broker does not start if it finds a directory there that is not a partition's.
func checkOutsideLogDirs(dir string, logDirs []string) error {
	dir = filepath.Clean(dir)
	parent := nearestExisting(dir)
	if parent == dir {
		return nil
	}
	_, err := os.Stat(filepath.Join(parent, "meta.properties"))
	isFormatted := err == nil
	isConfigured := slices.ContainsFunc(logDirs, func(logDir string) bool { return filepath.Clean(logDir) == parent })
	if isFormatted || isConfigured {
		return fmt.Errorf("creating %s in a log dir would keep the broker from starting", dir)
	}
	return nil
}

// nearestExisting returns path if it exists, and otherwise the closest of its parents that does.
func nearestExisting(path string) string {
	for {
		parent := filepath.Dir(path)
		if _, err := os.Stat(path); err == nil || parent == path {
			return path
		}
		path = parent
	}
}

// defaultStateName names the file after the port of the first listen address, which tells the exporters of a host apart.
func defaultStateName(listenAddresses []string) string {
	const name = "state"
	if len(listenAddresses) == 0 { // Only socket activation allows this.
		return name
	}
	address := strings.TrimSpace(listenAddresses[0])
	port := address[strings.LastIndex(address, ":")+1:]
	if number, err := net.LookupPort("tcp", port); err == nil { // A vsock port may be too large for TCP.
		port = strconv.Itoa(number)
	}
	if port == defaultPort {
		return name
	}
	return name + "-" + port
}
