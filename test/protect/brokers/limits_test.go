package brokers

// Scenarios in which the policy or the disk ends the protection.

func groupNeverReturns(s *stage) {
	s.policy.maxDuration = 120
	orders := s.createTopic("orders", byTime)
	controller, billing := s.beginAndStop(orders)
	end := orders.awaitRaise().at() + s.policy.maxDuration
	s.sleepUntil(end - 3) // the extension began with the decision, shortly before the raise
	if len(orders.restores()) > 0 || orders.start() > billing.next() {
		s.t.Fatal("the protection ended before max_duration")
	}
	intact := s.now()
	s.sleepUntil(end)
	controller.awaitPolls(2)
	if len(orders.restores()) != 1 {
		s.t.Error("no restore within two polls of max_duration")
	}

	s.sleep(2 * afterwards)
	orders.wantRestoredOnce()
	s.wantFiring(pageBy, intact, orders.lossPage())
	s.wantAlertBy(intact, orders.failingPage("ending", "max_duration"))
	s.awaitAlert(orders.failingPage("ended", "max_duration"))
	s.awaitAlert(match{name: "RecordsLost", severity: "critical"})
	billing.wantLoss()
}

func capIsReached(s *stage) {
	s.policy.capFactor = 2
	orders := s.createTopic("orders", byTime)
	_, billing := s.beginAndStop(orders)
	loss := billing.awaitLoss(185)
	orders.wantChanges(2, 0)
	s.wantFiring(pageBy, loss, orders.lossPage())
	s.wantAlertBy(loss, orders.failingPage("cap", "cap"))
	s.sleep(10)
	billing.wantLoss()
	orders.awaitRestoreAfterDoubt()
}

// The disk has no room until both topics need a step. The earlier floor belongs to the later name.
func diskFitsOne(s *stage) {
	// A log takes about 1 MB under the original retention, and 1.47 MB after a step.
	const room = 2_800_000
	clicks, orders := s.createTopic("clicks", byTime), s.createTopic("orders", byTime)
	s.disk.setRoom(0)
	s.begin()
	late, early := clicks.consume("reports"), orders.consume("billing")
	s.sleepUntil(stopsAt)
	early.leave()
	s.sleepUntil(stopsAt + 4)
	late.leave()
	s.sleepUntil(86)
	orders.wantChanges(0, 0)
	s.disk.setRoom(room)

	loss := late.awaitLoss(95)
	s.sleepUntil(120)
	orders.wantChanges(1, 0)
	clicks.wantChanges(0, 0)
	s.wantFiring(pageBy, loss, clicks.failingPage("disk_space", "min_free"))
	s.wantAlertBy(loss, clicks.lossPage())
	early.join()
	early.wantSaved()
	late.wantLoss()
}

// Ending the larger extension frees enough space.
func freeSpaceFalls(s *stage) {
	small, large := s.createTopic("clicks", byTime), s.createTopic("orders", byTime)
	large.rate.Store(3 * normalRate)
	controller := s.begin()
	spared, losing := small.consume("reports"), large.consume("billing")
	s.sleepUntil(stopsAt)
	spared.leave()
	losing.leave()
	s.sleepUntil(125)
	small.wantChanges(2, 0)
	large.wantChanges(2, 0)

	s.disk.setFree(minFree/2 - 50_000)
	controller.awaitPolls(2)
	large.wantChanges(2, 1)
	s.awaitAlert(large.failingPage("ended", "disk space"))
	s.sleepUntil(145)
	small.wantChanges(2, 0)
	large.wantRestoredOnce()
	spared.join()
	spared.wantSaved()
	losing.wantLoss()
}
