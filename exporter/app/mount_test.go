package app

import (
	"cmp"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
)

func TestMount(t *testing.T) {
	echo := http.HandlerFunc(func(w http.ResponseWriter, req *http.Request) { fmt.Fprint(w, req.URL) })
	for _, c := range []struct{ external, prefix, request, want string }{
		{"", "", "/metrics", "200 /metrics"},
		{"https://ops.example/", "", "/", "200 /"},
		{"https://ops.example/kre/", "", "/kre/pair?group=a", "200 /pair?group=a"},
		{"https://ops.example/kre", "", "/", "302 /kre/"},
		{"https://ops.example/kre", "", "/kre", "302 /kre/"},
		{"https://ops.example/kre", "", "/metrics", "404 404 page not found\n"},
		{"https://ops.example/kre", "/", "/metrics", "200 /metrics"},
		{"https://ops.example/outer", "/inner", "/inner", "302 /outer/"},
		{"ops.example:8080/kre", "", "/kre/", "200 /"},
		{"/kre", "", "/kre/", "200 /"},
		{"", " a/b/ ", "/a/b/runbooks/", "200 /runbooks/"},
		{"", "/kre", "/kremetrics", "404 404 page not found\n"},
		{"", "/kre", "/kre/-/ready", "200 /-/ready"},
		{"", "/kre", "/-/healthy", "200 /-/healthy"},
		{"", "/-/ready", "/-/ready/metrics", "200 /metrics"},
	} {
		external, urlErr := ParseExternalURL(c.external)
		prefix, prefixErr := ParseRoutePrefix(c.prefix)
		if err := errors.Join(urlErr, prefixErr); err != nil {
			t.Fatalf("%+v: %v", c, err)
		}
		w := httptest.NewRecorder()
		Mount{external, prefix}.Handler(echo).ServeHTTP(w, httptest.NewRequest(http.MethodGet, c.request, nil))
		if got := fmt.Sprint(w.Code, " ", cmp.Or(w.Header().Get("Location"), w.Body.String())); got != c.want {
			t.Errorf("%+v: got %q", c, got)
		}
	}
}

func TestInvalidMountsAreRejected(t *testing.T) {
	for _, text := range []string{
		"ftp://ops.example", "https://", "//ops.example", `"https://ops.example"`,
		"https://me:secret@ops.example", "https://ops.example?token=secret", "https://ops.example/#a", "https://ops.example//a", "https://ops.example/{a}",
	} {
		if _, err := ParseExternalURL(text); err == nil || strings.Contains(err.Error(), "secret") {
			t.Errorf("external URL %q: %v", text, err)
		}
	}
	for _, text := range []string{"https://ops.example/kre", "/a b", "/a\tb", "/{a}", "/a/../b", ".", "/a?b", "/%61"} {
		if got, err := ParseRoutePrefix(text); err == nil {
			t.Errorf("route prefix %q is accepted as %q", text, got)
		}
	}
}
