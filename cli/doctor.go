package cli

import (
	"context"
	"fmt"
	"io"

	"kafka-retention-exporter/cli/doctor"
	"kafka-retention-exporter/collector/login"
	"kafka-retention-exporter/query/answers"
)

const doctorCommand = "doctor"

func (c *commandLine) doctorFlags() {
	cmd := c.app.Command(doctorCommand, "Check the connection, TLS, the login, the ACLs, what can be forecast and the state file, and say how to fix each fault. Changes nothing. Exits with 0 if no step fails, 1 if one does, and 2 on invalid settings.")
	cmd.Flag("output", "Output format: table or json.").Default("table").SetValue(oneOf(textInto(&c.query.output), "table", "json"))
	cmd.Flag("policy", "Also check what protect needs for this policy file: its state topic, its ACLs and the brokers' consent to the caps.").
		IsSetByUser(&c.protect.checked).StringVar(&c.protect.policyFile)
}

// runDoctor examines the cluster with the exporter's settings, prints the report and returns its exit code.
func runDoctor(ctx context.Context, s *settings, env login.Lookup, stdout, stderr io.Writer) (exit int, err error) {
	config, err := s.appConfig(env)
	if err != nil {
		return answers.ExitUnsure, err
	}
	examined := doctor.Config{Cluster: config.CollectorConfig(), ClockTolerance: config.ClockTolerance, User: s.user}
	examined.State = new(s.locateState(env).diagnose())
	if examined.Alerts, err = s.readAlerts(config); err != nil {
		s.warn("the required groups are not checked: %v", err)
	}
	if s.protect.checked {
		if examined.Policy, err = s.protect.readPolicy(); err != nil {
			return answers.ExitUnsure, err
		}
	}
	s.progress.show("Examining the cluster")
	report, err := doctor.Run(ctx, examined)
	if err != nil {
		return answers.ExitUnsure, err
	}
	if s.query.output == "json" {
		err = printJSON(stdout, report)
	} else {
		err = report.Table(stdout)
	}
	if err != nil {
		return answers.ExitUnsure, fmt.Errorf("print result: %w", err)
	}
	return report.Exit, nil
}
