package collector_test

import (
	"fmt"
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
)

func TestShortLivedTopicsLeaveNoEntries(t *testing.T) {
	f := newFake(t)
	f.topic("orders", nil, 0)
	f.commit("jobs", "orders", 0, 0)
	config := f.steady()
	config.MetadataEvery = time.Hour // each new topic causes an early read
	c, now := newCollector(t, config), clock()
	var counts []int
	for i := range 20 {
		name := fmt.Sprint("job-", i)
		f.topic(name, nil, 0)
		f.commit("jobs", name, 0, 0)
		poll(t, c, now)
		poll(t, c, now)
		if _, err := kadm.NewClient(f.client).DeleteTopic(t.Context(), name); err != nil {
			t.Fatal(err)
		}
		poll(t, c, now)
		counts = append(counts, mapEntries(reflect.ValueOf(c)))
	}
	if counts[19] > slices.Max(counts[:5]) {
		t.Errorf("entries after each topic: %v", counts)
	}
}

// mapEntries counts the entries of the maps in the collector and in each owner of its state.
func mapEntries(c reflect.Value) (n int) {
	owners := []reflect.Value{c.Elem()}
	for _, field := range c.Elem().Fields() {
		if field.Kind() == reflect.Pointer && field.Type().Elem().PkgPath() == c.Elem().Type().PkgPath() {
			owners = append(owners, field.Elem())
		}
	}
	for _, owner := range owners {
		for _, field := range owner.Fields() {
			if field.Kind() == reflect.Map {
				n += field.Len()
			}
		}
	}
	return n
}

func TestFilteredGroupsAreNamed(t *testing.T) {
	f := newFake(t)
	f.topic("orders", nil, 0)
	f.commit("billing", "orders", 0, 0)
	f.commit("console-1", "orders", 0, 0)
	config := f.steady()
	config.GroupExclude = pattern("^console")
	if got := pollOK(t, newCollector(t, config), clock()).GroupsUnwatched; !slices.Equal(got, []string{"console-1"}) {
		t.Errorf("unwatched groups: %v", got)
	}
}
