package clientoptions

var jaas = []Row{
	{JAAS, Honoured, "username password tokenauth", "PLAIN, SCRAM"},
}
