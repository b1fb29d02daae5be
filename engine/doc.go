// Package engine orders the steps of one poll. It takes a snapshot, runs the predictor, protect, the verdicts and the
// advice on it, and gives one immutable [Result]. [Engine.Step] lists the steps. The engine owns what is remembered
// between polls, and package view drops stale values from a result for the outputs.
//
// The engine has no timer and does no I/O itself: its caller supplies the clock, the timestamp lookups and the
// controller of protect. So the exporter, the commands, the backtest and the simulations all run the same code.
package engine
