// Package connection is the folder of what every Kafka client of this program needs. Its packages take addresses,
// certificates and login settings, and give a franz-go client, the cause of a failed connection, and the list of ACLs.
// They do not decide which requests are sent, and parse no flags.
package connection
