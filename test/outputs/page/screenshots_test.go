package page

import (
	"bytes"
	"cmp"
	"flag"
	"fmt"
	"image"
	"image/color"
	"image/draw"
	"image/png"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"testing"
)

var (
	update = flag.Bool("update", false, "write the pictures of the docs to exporter/pictures and examples/stack")
	shots  = flag.String("shots", "", "write every screenshot to this directory")
)

// inDocs names the screenshots that the docs show.
var inDocs = []string{"list-3-light", "list-open-light"}

// takeScreenshots takes light and dark screenshots of a page.
func takeScreenshots(t *testing.T, name, url string, whole bool) {
	b := openTab(t)
	for _, scheme := range []string{"light", "dark"} {
		b.scheme(scheme)
		b.open(url)
		b.save(name+"-"+scheme, whole)
	}
}

// saveLooks takes light and dark screenshots of the open page, on a phone and on a desktop. It ends with the light desktop.
func (b *tab) saveLooks(name string) {
	b.t.Helper()
	for _, width := range []int64{phoneWidth, 1280} {
		for _, scheme := range []string{"dark", "light"} {
			b.size(width, phoneHeight)
			b.scheme(scheme)
			b.save(fmt.Sprint(name, "-", scheme, "-", width), false)
		}
	}
}

// save takes a screenshot, checks that it is not blank, and writes it where the flags say.
func (b *tab) save(name string, whole bool) {
	b.t.Helper()
	shot := b.screenshot(whole)
	if len(shot) < 20_000 {
		b.t.Errorf("%s: a screenshot of %d bytes is probably blank", name, len(shot))
	}
	if *shots != "" {
		writePNG(b.t, filepath.Join(*shots, name+".png"), shot)
	}
	if *update && slices.Contains(inDocs, name) {
		writePNG(b.t, filepath.Join("../../../exporter/pictures", name+".png"), shot)
	}
}

// writePNG saves a screenshot as a small paletted PNG.
func writePNG(t *testing.T, path string, shot []byte) {
	t.Helper()
	whole, err := png.Decode(bytes.NewReader(shot))
	if err != nil {
		t.Fatal(err)
	}
	var small bytes.Buffer
	encoder := png.Encoder{CompressionLevel: png.BestCompression}
	if err := encoder.Encode(&small, paletted(whole)); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(path, small.Bytes(), 0o644); err != nil {
		t.Fatal(err)
	}
}

// paletted reduces an image to its 256 most frequent colours. Only antialiased edges use more.
func paletted(whole image.Image) image.Image {
	used := map[color.Color]int{}
	area := whole.Bounds()
	for y := area.Min.Y; y < area.Max.Y; y++ {
		for x := area.Min.X; x < area.Max.X; x++ {
			used[whole.At(x, y)]++
		}
	}
	colours := slices.SortedFunc(maps.Keys(used), func(a, b color.Color) int {
		return cmp.Or(cmp.Compare(used[b], used[a]), cmp.Compare(rgbKey(a), rgbKey(b)))
	})
	out := image.NewPaletted(area, colours[:min(256, len(colours))])
	draw.Draw(out, area, whole, area.Min, draw.Src)
	return out
}

// rgbKey breaks ties between colours, which makes the file reproducible.
func rgbKey(c color.Color) uint64 {
	r, g, b, _ := c.RGBA()
	return uint64(r)<<32 | uint64(g)<<16 | uint64(b)
}
