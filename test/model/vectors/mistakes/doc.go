// Package mistakes is a mutation test for the vectors in model/testdata: each deliberate error in
// the model's rules must make their replay fail. Mutants are compiled with an overlay, so the
// source tree is not modified.
package mistakes
