// Package internal is the folder of small helpers: input reads values and text files, human formats quantities and
// quotes names, namematch finds the patterns that match a name, memo keeps results, and jsonstream handles long JSON
// lists. Apart from the units of package model, they know nothing of the product.
package internal
