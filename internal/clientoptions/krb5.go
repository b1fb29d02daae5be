package clientoptions

var krb5 = []Row{
	{Krb5, Honoured, "libdefaults.default_realm", "Realm"},
}
