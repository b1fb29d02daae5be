// Package openapitest checks the answers of the API and of the commands against the OpenAPI file.
package openapitest

import (
	"encoding/json"
	"fmt"
	"mime"
	"net/http/httptest"
	"strings"

	"github.com/google/jsonschema-go/jsonschema"
)

// Prefix is the path below which the file's routes are.
const Prefix = "/api/v1"

// File is the part of an OpenAPI file that describes the answers. It is not safe for concurrent use.
type File struct {
	Paths map[string]struct {
		Get struct{ Responses map[int]response }
	}
	Components struct {
		Schemas   map[string]*jsonschema.Schema
		Responses map[string]response
	}

	resolved map[*jsonschema.Schema]*jsonschema.Resolved
}

type response struct {
	Ref     string `json:"$ref"`
	Content map[string]struct{ Schema *jsonschema.Schema }
}

// definitions is where JSON Schema looks for what OpenAPI keeps among its components.
const definitions = "#/$defs/"

// Parse reads an OpenAPI file.
func Parse(text string) (*File, error) {
	text = strings.ReplaceAll(text, "#/components/schemas/", definitions)
	f := &File{resolved: map[*jsonschema.Schema]*jsonschema.Resolved{}}
	return f, json.Unmarshal([]byte(text), f)
}

// CheckResponse returns an error unless the file describes the status, the media type and the body of a response to a URL.
func (f *File) CheckResponse(url string, got *httptest.ResponseRecorder) error {
	path, _, _ := strings.Cut(strings.TrimPrefix(url, Prefix), "?")
	described := f.Paths[path].Get.Responses[got.Code]
	if name, isShared := strings.CutPrefix(described.Ref, "#/components/responses/"); isShared {
		described = f.Components.Responses[name]
	}
	mediaType, _, err := mime.ParseMediaType(got.Header().Get("Content-Type"))
	if err != nil {
		return fmt.Errorf("%s: %w", url, err)
	}
	content, isDescribed := described.Content[mediaType]
	if !isDescribed {
		return fmt.Errorf("%s: the file lacks the status %d with %s", url, got.Code, mediaType)
	}
	if mediaType != "application/json" {
		return nil
	}
	if err := f.validate(content.Schema, got.Body.Bytes()); err != nil {
		return fmt.Errorf("%s: %w", url, err)
	}
	return nil
}

// CheckJSON returns an error unless a text is valid under the schema of that name.
func (f *File) CheckJSON(name string, text []byte) error {
	schema, exists := f.Components.Schemas[name]
	if !exists {
		return fmt.Errorf("the file lacks the schema %s", name)
	}
	return f.validate(schema, text)
}

func (f *File) validate(schema *jsonschema.Schema, text []byte) error {
	resolved, err := f.resolve(schema)
	if err != nil {
		return err
	}
	var value any
	if err := json.Unmarshal(text, &value); err != nil {
		return err
	}
	return resolved.Validate(value)
}

// resolve follows the references of a schema. It keeps the result, because that takes longer than most validations.
func (f *File) resolve(schema *jsonschema.Schema) (_ *jsonschema.Resolved, err error) {
	if f.resolved[schema] == nil {
		root := schema.CloneSchemas()
		root.Defs = f.Components.Schemas
		f.resolved[schema], err = root.Resolve(nil)
	}
	return f.resolved[schema], err
}
