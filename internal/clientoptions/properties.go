package clientoptions

var properties = []Row{
	{Property, Honoured, "bootstrap.servers metadata.broker.list client.id security.protocol", "Cluster"},
}
