package disk

// Calls counts system calls.
type Calls struct{ Stats, Lists, Opens, Reads int64 }

// Calls returns the totals since the reader was created.
func (r *Scanner) Calls() (all Calls) {
	for _, f := range r.workers {
		all.Stats, all.Lists = all.Stats+f.calls.stats, all.Lists+f.calls.lists
		all.Opens, all.Reads = all.Opens+f.calls.opens, all.Reads+f.calls.reads
	}
	return all
}

// AlwaysUseIndex makes the reader verify every closed segment with its offset index.
func (r *Scanner) AlwaysUseIndex() *Scanner {
	for _, f := range r.workerReaders() {
		f.alwaysUseIndex = true
	}
	return r
}
