package dashboards

import (
	"embed"
	"encoding/json"
	"fmt"
	"io/fs"
)

//go:embed *.json
var embedded embed.FS

// Dashboard holds the fields of a dashboard that tests need.
type Dashboard struct {
	File        string `json:"-"`
	UID         string
	Title       string
	Description string
	Editable    bool
	Time        struct{ From, To string }
	Panels      []Panel // those of a collapsed row follow that row
	Templating  struct{ List []Variable }
}

// Panel is a panel, or a heading if Type is "row".
type Panel struct {
	ID          uint32
	Type        string
	Title       string
	Description string
	Datasource  struct{ Type, UID string }
	TimeFrom    string // overrides the range with one that ends now, such as "5m"
	FieldConfig struct {
		Defaults struct{ Unit, NoValue string }
	}
	Targets         []Query
	Transformations []struct {
		ID      string
		Options json.RawMessage
	}
	// CollapsedIn is the title of the collapsed row that holds the panel. It is empty for a panel that shows at first.
	CollapsedIn string `json:"-"`
}

// Query is PromQL with Grafana variables. An instant query is evaluated at the end of the range.
type Query struct {
	RefID   string
	Expr    string
	Legend  string `json:"legendFormat"`
	Instant bool
	Range   bool
}

// Variable is a dashboard variable. Query is an object with a "query" field, or the type of a data
// source.
type Variable struct {
	Name, Type string
	Query      json.RawMessage
}

// All returns the dashboards, sorted by file name.
func All() ([]Dashboard, error) {
	paths, err := fs.Glob(embedded, "*.json")
	if err != nil {
		return nil, fmt.Errorf("list dashboards: %w", err)
	}
	var all []Dashboard
	for _, path := range paths {
		text, err := embedded.ReadFile(path)
		if err != nil {
			return nil, fmt.Errorf("read dashboard: %w", err)
		}
		d, err := decode(text)
		if err != nil {
			return nil, fmt.Errorf("decode %s: %w", path, err)
		}
		d.File = path
		all = append(all, d)
	}
	return all, nil
}

func decode(text []byte) (Dashboard, error) {
	var file struct {
		Dashboard
		Panels []struct {
			Panel
			Panels []Panel // Grafana nests only the panels of a collapsed row.
		}
	}
	if err := json.Unmarshal(text, &file); err != nil {
		return Dashboard{}, err
	}
	d := file.Dashboard
	for _, outer := range file.Panels {
		d.Panels = append(d.Panels, outer.Panel)
		for _, inner := range outer.Panels {
			inner.CollapsedIn = outer.Title
			d.Panels = append(d.Panels, inner)
		}
	}
	return d, nil
}
