// Package verdict decides who warns or pages. It takes the forecasts of a poll and the operator's settings, and gives a
// Verdict for each group and topic: its alerts, their severity, the time left, the cause and the steps to take. No
// other package decides those. A verdict is data; package wording turns it into the sentences and commands of a
// message, and package alertconfig reads the thresholds and the overrides file. The verdict has no clock, sends no
// request and makes no forecast.
//
// A pair is one group on one partition. An alert pages if its severity is critical. [Judge.Evaluate] is the entry
// point, and decide.go has the order of the steps. Each step is a type that reads the group's situation:
//
//   - A riskFinder lists the risks of each pair as conditions. Package unread and exemptions.go say which pairs count.
//   - The thresholds give a condition its severity. size.go has those for retention.bytes.
//   - The pager decides whether a condition pages, from the operator's word, an open page (ending.go) and doubtTable.
//   - The lifecycle decides when an alert starts and ends. keep.go says whether it stays while an input is missing.
//   - A diagnosis finds the cause, and an alertPlanner the steps against it. With the threat, these are the [Decision].
//   - completePlans then asks package plan about each group with an alert, and gives each topic in need its one raise.
//   - An incidentFolder folds the alerts of a group on several topics into those that Prometheus gets; see [Incident].
//
// A [Planner] adds the causes of the alerts to the plan of a group, when someone asks for it.
package verdict
