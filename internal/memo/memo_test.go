package memo

import (
	"sync"
	"testing"
)

func TestKeysThatComeAndGoDoNotDisplaceOneInUse(t *testing.T) {
	const capacity, steady = 100, -1
	computed := map[int]int{}
	cache := New(capacity*(entryBytes+4), func(key int) int {
		computed[key]++
		return 2 * key
	}, func(int, int) int { return 4 })
	var readers sync.WaitGroup
	for reader := range 4 {
		readers.Go(func() {
			for key := reader; key < 10_000; key += 4 {
				if cache.Get(steady) != 2*steady || cache.Get(key) != 2*key {
					t.Errorf("a wrong value at the key %d", key)
				}
			}
		})
	}
	readers.Wait()
	if held := len(cache.recent) + len(cache.older); held > 2*capacity {
		t.Errorf("%d values are held, want at most %d", held, 2*capacity)
	}
	if computed[steady] != 1 {
		t.Errorf("the value in use was computed %d times", computed[steady])
	}
}
