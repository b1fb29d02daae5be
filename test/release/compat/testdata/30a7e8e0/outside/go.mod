module outside

go 1.26.0

require kafka-retention-exporter v0.0.0

replace kafka-retention-exporter => ../../../../../..
