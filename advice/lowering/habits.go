package lowering

import (
	"kafka-retention-exporter/advice/readers"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/verdict/objection"
	"kafka-retention-exporter/verdict/topicconfig"
)

// addHabits adds the objections that follow from the groups' past lags.
func (j *judge) addHabits() {
	for _, r := range j.Remarks {
		earlier, later := datesOfHighestLags(r)
		switch {
		case r.Outcome == readers.MayLose:
			j.Found = append(j.Found, objection.Objection{Kind: objection.HabitInDoubt, Group: r.Group, Detail: r.String()})
		case r.Outcome == readers.Loses && (r.Period > 0 || earlier == 0):
			j.Found.Add(objection.LosesBySchedule, r.Group)
		case r.Outcome == readers.Loses: // Two outages look like the pauses of two weekends, so the operator gets their dates.
			dates := readers.Day(earlier) + " and on " + readers.Day(later)
			j.Found = append(j.Found, objection.Objection{Kind: objection.RepeatedOutages, Group: r.Group, Detail: dates})
		}
	}
}

// datesOfHighestLags returns when a group had its two highest lags, by the limit that does not fit. earlier is 0 if it had one.
func datesOfHighestLags(r readers.Remark) (earlier, later model.Instant) {
	first, second := r.Time.At, r.Time.SecondAt
	if r.Key == topicconfig.RetentionBytes && r.Bytes.SecondAt != 0 {
		first, second = r.Bytes.At, r.Bytes.SecondAt
	}
	return min(first, second), max(first, second)
}
