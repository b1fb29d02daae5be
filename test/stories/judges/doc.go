// Package judges compares what the exporter says in a story with what has happened in the simulated cluster.
//
// Whatever the file expects, a story fails if a floor is late, if a figure in a message or an all-clear is untrue, or if a
// missed record is not on the account. It also fails if a promised page, or that of a required group, does not come in time.
// Every consumer needs its records, whatever the exporter guesses, unless the story retires it, deletes its offsets or gives it
// required: false. A group with the generated ID of a Kafka tool needs them only while it has members.
package judges
