package api_test

// This file puts the routes and the schemas together as an OpenAPI 3.1 document.

import (
	"encoding/json"
	"encoding/json/jsontext"
	"net/http"
	"strings"
	"testing"
)

type (
	object   = map[string]any
	document struct {
		OpenAPI    string   `json:"openapi"`
		Info       object   `json:"info"`
		Servers    []object `json:"servers"`
		Security   []object `json:"security"`
		Paths      object   `json:"paths"`
		Components object   `json:"components"`
	}
	operation struct {
		ID         string         `json:"operationId"`
		Summary    string         `json:"summary"`
		Parameters []parameter    `json:"parameters,omitempty"`
		Responses  map[int]object `json:"responses"`
	}
)

// generateOpenAPI returns the text of openapi.json.
func generateOpenAPI(t *testing.T) string {
	s := newSchemas(t)
	paths := object{}
	for _, r := range routes() {
		paths["/"+r.name] = object{"get": operation{strings.TrimSuffix(r.name, ".json"), r.summary, r.parameters, r.responses(s)}}
	}
	for of, description := range commandOutputs {
		name := s.add(of)
		s.byName[name].Description = description
	}
	encoded, err := json.Marshal(document{
		OpenAPI: "3.1.0",
		Info:    object{"title": "kafka-retention-exporter", "version": "1", "description": introduction},
		Servers: []object{{"url": "../v1", "description": "The address is relative to this file, so it holds below any route prefix or proxy."}},
		// The empty requirement makes the password optional.
		Security: []object{{}, {"password": []string{}}},
		Paths:    paths,
		Components: object{
			"schemas":         s.finish(),
			"responses":       sharedResponses(),
			"securitySchemes": object{"password": object{"type": "http", "scheme": "basic", "description": "Only if `--web.config.file` sets a password."}},
		},
	})
	must(t, err)
	indented := jsontext.Value(encoded)
	must(t, indented.Format(jsontext.WithIndent("  ")))
	return indented.String() + "\n"
}

// sharedResponses returns the errors that several routes have.
func sharedResponses() object {
	return object{
		"BadParameter": failure("A parameter is missing, invalid or misspelt."),
		"Unauthorized": failure("The exporter has a password, and the request lacks it."),
		"TooLarge":     failure("The URL and the headers exceed 64 KiB."),
		"NotEncoded":   failure("The answer could not be encoded. If a part of it was already sent, the connection is closed instead."),
		"Busy":         failure("Too many requests run at once. The header Retry-After says when to try again."),
	}
}

func (r route) responses(s *schemas) map[int]object {
	shared := func(name string) object { return object{"$ref": "#/components/responses/" + name} }
	responses := map[int]object{
		http.StatusOK:                          {"description": r.summary, "content": r.content(s)},
		http.StatusUnauthorized:                shared("Unauthorized"),
		http.StatusRequestHeaderFieldsTooLarge: shared("TooLarge"),
		http.StatusInternalServerError:         shared("NotEncoded"),
		http.StatusServiceUnavailable:          shared("Busy"),
	}
	if len(r.parameters) > 0 {
		responses[http.StatusBadRequest] = shared("BadParameter")
	}
	if r.notFound != "" {
		responses[http.StatusNotFound] = failure(r.notFound)
		responses[http.StatusServiceUnavailable] = failure("No poll has reached a broker yet, or too many requests run at once.")
	}
	return responses
}

// content returns the forms of a successful answer, by media type.
func (r route) content(s *schemas) object {
	answer := &schema{Type: "object"}
	for _, of := range r.bodies {
		answer.OneOf = append(answer.OneOf, reference(s.add(of)))
	}
	if len(answer.OneOf) == 1 {
		answer = answer.OneOf[0]
	}
	content := object{"application/json": object{"schema": answer}}
	if r.hasMarkdown {
		content["text/markdown"] = object{"schema": text()}
	}
	return content
}

func failure(description string) object {
	return object{"description": description, "content": object{"text/plain": object{"schema": text()}}}
}
