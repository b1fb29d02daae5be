package forecast

import (
	"math"
	"math/rand/v2"
	"reflect"
	"testing"
	"unsafe"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/rows"
	"kafka-retention-exporter/predictor/logs"
)

// randomize sets every field but the strings, also one that is added later.
func randomize(t *testing.T, r *rand.Rand, v reflect.Value) {
	t.Helper()
	v = reflect.NewAt(v.Type(), unsafe.Pointer(v.UnsafeAddr())).Elem() // the fields of Maybe are not exported
	switch v.Kind() {
	case reflect.Struct:
		for _, field := range v.Fields() {
			randomize(t, r, field)
		}
		if ok := v.FieldByName("ok"); ok.IsValid() && !ok.Bool() {
			v.SetZero()
		}
	case reflect.Int, reflect.Int32, reflect.Int64:
		v.SetInt([]int64{0, math.MaxInt64, math.MinInt64, int64(r.Uint64()) >> r.IntN(64)}[min(3, r.IntN(8))])
	case reflect.Uint8:
		v.SetUint(r.Uint64())
	case reflect.Float64:
		v.SetFloat([]float64{0, math.Inf(1), r.NormFloat64()}[r.IntN(3)])
	case reflect.Bool:
		v.SetBool(r.IntN(3) > 0)
	case reflect.String:
	default:
		t.Fatalf("a packed report cannot hold a %s", v.Type())
	}
}

func TestEveryFieldSurvivesPacking(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	for range 500 {
		var forecast, readForecast Pair
		var outlook, readOutlook logs.Outlook
		randomize(t, r, reflect.ValueOf(&forecast).Elem())
		randomize(t, r, reflect.ValueOf(&outlook).Elem())
		forecast.Key, forecast.Standing.GroupKind = model.PairKey{}, 0
		at := model.Instant(r.Int64())

		c := rows.Writer(0, at)
		new(forecast).code(&c)
		codeFacts(&c, &forecast.Log)
		codeOutlook(&c, &outlook)
		c = rows.Reader(c.Finish(), at)
		readForecast.code(&c)
		codeFacts(&c, &readForecast.Log)
		codeOutlook(&c, &readOutlook)
		if readForecast != forecast || readOutlook != outlook {
			t.Fatalf("read\n%+v\n%+v\nwant\n%+v\n%+v", readForecast, readOutlook, forecast, outlook)
		}
	}
}

func TestNeverCommittedPairsOfAPartitionShareARow(t *testing.T) {
	w := newForecastRows(0, 2, 0)
	never := Pair{Status: StatusNeverCommitted, Unconsumed: Unconsumed{Offsets: model.Known[model.Offset](7)}}
	first := w.add(1, &never)
	w.add(1, &Pair{})
	size := w.coder.Len()
	if again := w.add(1, &never); again != first || w.coder.Len() != size {
		t.Errorf("an equal pair is at %d, want %d, and added %d bytes", again, first, w.coder.Len()-size)
	}
	never.Standing.Unsubscribed = true
	if other := w.add(1, &never); other == first {
		t.Error("a different pair shares the row")
	}
}
