// Package cli is the command line. It takes flags, variables and the configuration file, runs a subcommand, and gives
// an exit code. Package clientconfig reads client.properties, package command runs check, whatif and plan once, and
// package doctor tests the connection and the ACLs. It computes no forecast or verdict, and only main imports it.
package cli
