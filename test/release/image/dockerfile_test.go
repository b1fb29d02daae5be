package image

import (
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/moby/buildkit/frontend/dockerfile/instructions"
	"github.com/moby/buildkit/frontend/dockerfile/parser"
)

const root = "../../.."

// stages parses the Dockerfile and fails on warnings.
func stages(t *testing.T) (build, final instructions.Stage) {
	t.Helper()
	file, err := os.Open(filepath.Join(root, "Dockerfile"))
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = file.Close() }()
	parsed, err := parser.Parse(file)
	if err != nil {
		t.Fatal(err)
	}
	for _, w := range parsed.Warnings {
		t.Errorf("the parser warns: %s", w.Short)
	}
	all, _, err := instructions.Parse(parsed.AST, nil)
	if err != nil {
		t.Fatal(err)
	}
	if len(all) != 2 {
		t.Fatalf("%d stages, want 2", len(all))
	}
	return all[0], all[1]
}

// commandsOf returns the stage's instructions of type T.
func commandsOf[T instructions.Command](s instructions.Stage) (all []T) {
	for _, c := range s.Commands {
		if one, ok := c.(T); ok {
			all = append(all, one)
		}
	}
	return all
}

func TestBuildStageCompilesOnItsOwnArchitecture(t *testing.T) {
	build, _ := stages(t)
	if build.Platform != "$BUILDPLATFORM" {
		t.Errorf("the compiler's platform is %q", build.Platform)
	}
	text, err := os.ReadFile(filepath.Join(root, "go.mod"))
	if err != nil {
		t.Fatal(err)
	}
	minor := regexp.MustCompile(`(?m)^go (\d+\.\d+)`).FindSubmatch(text)[1]
	if pinned := regexp.MustCompile(`^golang:` + regexp.QuoteMeta(string(minor)) + `\.\d+$`); !pinned.MatchString(build.BaseName) {
		t.Errorf("compiler %s is not a release of the Go %s that go.mod requires", build.BaseName, minor)
	}
}

func TestFinalStageHoldsTheProgramAndRunsItConfined(t *testing.T) {
	_, final := stages(t)
	if !regexp.MustCompile(`^gcr\.io/distroless/static[\w-]*:nonroot$`).MatchString(final.BaseName) {
		t.Errorf("base %s", final.BaseName)
	}
	if n := len(commandsOf[*instructions.RunCommand](final)); n != 0 {
		t.Errorf("%d RUN instructions in a stage without a shell", n)
	}
	if users := commandsOf[*instructions.UserCommand](final); len(users) != 1 || users[0].User != "65532:65532" {
		t.Errorf("users %+v", users)
	}
	if ports := commandsOf[*instructions.ExposeCommand](final); len(ports) != 1 || !slices.Equal(ports[0].Ports, []string{"10059"}) {
		t.Errorf("ports %+v", ports)
	}
	entry := commandsOf[*instructions.EntrypointCommand](final)
	if len(entry) != 1 || entry[0].PrependShell || !slices.Equal(entry[0].CmdLine, []string{program}) {
		t.Errorf("entry point %+v", entry)
	}
	var copies []string
	for _, c := range commandsOf[*instructions.CopyCommand](final) {
		copies = append(copies, c.From+":"+strings.Join(c.SourcePaths, ",")+" "+c.DestPath)
	}
	want := []string{":LICENSE /LICENSE", "build:/out" + notices + " " + notices, "build:" + built + " " + program, "build:/out/state " + stateDir}
	if !slices.Equal(copies, want) {
		t.Errorf("copies %q, want %q", copies, want)
	}
}

// environment returns the variables that the final stage sets.
func environment(t *testing.T) (variables []string) {
	t.Helper()
	_, final := stages(t)
	for _, command := range commandsOf[*instructions.EnvCommand](final) {
		for _, pair := range command.Env {
			variables = append(variables, pair.Key+"="+pair.Value)
		}
	}
	return variables
}

// TestStateDirectoryIsAVolume allows no other variable, because that of a flag would override the user's configuration file.
func TestStateDirectoryIsAVolume(t *testing.T) {
	if got, want := environment(t), []string{"STATE_DIRECTORY=" + stateDir}; !slices.Equal(got, want) {
		t.Errorf("variables %q, want %q", got, want)
	}
	_, final := stages(t)
	if volumes := commandsOf[*instructions.VolumeCommand](final); len(volumes) != 1 || !slices.Equal(volumes[0].Volumes, []string{stateDir}) {
		t.Errorf("volumes %+v, want %s", volumes, stateDir)
	}
}

func TestOCILabels(t *testing.T) {
	_, final := stages(t)
	labels := map[string]string{}
	for _, l := range commandsOf[*instructions.LabelCommand](final) {
		for _, pair := range l.Labels {
			labels[strings.TrimPrefix(pair.Key, "org.opencontainers.image.")] = strings.Trim(pair.Value, `"`)
		}
	}
	for name, want := range map[string]string{
		"title": "kafka-retention-exporter", "licenses": "Apache-2.0", "version": "${VERSION}", "revision": "${REVISION}",
		"base.name": final.BaseName,
	} {
		if labels[name] != want {
			t.Errorf("label %s is %q, want %q", name, labels[name], want)
		}
	}
	names := slices.Sorted(maps.Keys(labels))
	if want := []string{"base.name", "description", "licenses", "revision", "title", "version"}; !slices.Equal(names, want) {
		t.Errorf("labels %v, want %v", names, want)
	}
}

// TestContextExcludesGitAndCache keeps the build context the same across checkouts.
func TestContextExcludesGitAndCache(t *testing.T) {
	text, err := os.ReadFile(filepath.Join(root, ".dockerignore"))
	if err != nil {
		t.Fatal(err)
	}
	for _, path := range []string{".git", ".cache"} {
		if !slices.Contains(strings.Fields(string(text)), path) {
			t.Errorf("%s is missing from .dockerignore", path)
		}
	}
}
