package clientoptions

var providers = []Row{
	{Provider, Honoured, "config.providers config.providers.*.class config.providers.*.param.allowed.paths config.providers.*.param.allowlist.pattern", "Placeholders"},
}
