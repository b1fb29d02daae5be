// Package budget counts the running exporter's Kafka requests by API and checks them against
// limits, on kfake in virtual time and on a real broker. It counts timestamp lookups on scripted
// logs, and checks that deferring them changes no verdict.
package budget
