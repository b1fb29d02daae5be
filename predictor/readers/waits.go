package readers

// observeWaits notes when the unread records of the groups with a limit arrived.
func (rs *Set) observeWaits() {
	for reader, r := range rs.pairs.readers {
		if rs.rules.MaxLag == nil {
			for _, pair := range r.all {
				pair.ForgetWait()
			}
			continue
		}
		limit := rs.rules.MaxLag(reader.Group, reader.Topic)
		for partition, pair := range r.all {
			if part := rs.logs.Get(reader.Pair(partition).PartitionKey); part != nil {
				pair.ObserveWait(&part.State, limit)
			}
		}
	}
}
