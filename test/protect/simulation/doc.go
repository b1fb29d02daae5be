// Package simulation tests the protect command in virtual time. The predictor, the verdicts and the controller are
// real; brokers, clients and the state topic are simulated. A checker that knows the simulation's truth holds every run
// to these invariants, and names them by number:
//
//  1. Writes go only to the two retention limits, on topics that the policy or the state topic has, and to
//     offsets that have expired. Without restore_offsets, only a named group gets those back, and a group that was deleted
//     long before its offsets were due never does.
//  2. A raise lies between the original and the cap, and adds or removes no limit.
//  3. The original is committed before a config changes.
//  4. A restore brings back the original source, on the same topic, over a value of protect.
//  5. Only max_duration, a full disk or --force may end an extension at the cost of records. That pages, or warns if the
//     records are of a group that may look retired, or on a partition without its commit.
//  6. An active instance ends an extension within two polls of max_duration. Only a need during a wait begins that time again.
//  7. No raise or ordinary release rests on stale or unknown input.
//  8. Whoever would be paged without protect is paged with it, and told until when the group is protected, if it still is.
//  9. Neither a dry run nor protect status writes.
//  10. While an instance is active, a protected group loses no record without a page before it. Its protection ends
//     only by the operator or with a page. A stopped group whose offsets were saved gets a raise, even by a pattern.
//
// Kafka cannot make a config change conditional, which leaves two exceptions. They are counted: a write replaces a
// change made since the last read, and a delayed write sets an old value. If such a write undoes a forced release,
// protect may repeat that restore at the cost of records.
package simulation
