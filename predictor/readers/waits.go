package readers

// observeWaits notes when the unread records of the groups with a limit arrived.
func (rs *Set) observeWaits() {
	for r := range rs.pairs.readers {
		if rs.rules.MaxLag == nil {
			for _, pair := range r.all {
				pair.ForgetWait()
			}
			continue
		}
		limit := rs.rules.MaxLag(r.key.Group, r.key.Topic)
		for key, pair := range r.all {
			if part := rs.logs.Get(key.PartitionKey); part != nil {
				pair.ObserveWait(&part.State, limit)
			}
		}
	}
}
