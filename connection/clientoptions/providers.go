package clientoptions

// A provider is named by its class. Its row applies once a placeholder uses it.
var providers = []Row{
	{Provider, Honoured, "config.providers config.providers.*.class config.providers.*.param.allowed.paths config.providers.*.param.allowlist.pattern", "Placeholders"},
	{Provider, Honoured, `org.apache.kafka.common.config.provider.FileConfigProvider org.apache.kafka.common.config.provider.DirectoryConfigProvider
		org.apache.kafka.common.config.provider.EnvVarConfigProvider io.strimzi.kafka.EnvVarConfigProvider`, "Providers"},

	{Provider, Refused, "io.strimzi.kafka.KubernetesSecretConfigProvider io.strimzi.kafka.KubernetesConfigMapConfigProvider",
		"mount the Secret or ConfigMap, and use Kafka's DirectoryConfigProvider"},
	{Provider, Refused, "com.amazonaws.kafka.config.providers.*",
		"put the value from AWS into a file or variable, and use Kafka's DirectoryConfigProvider or EnvVarConfigProvider"},

	{Provider, Ignored, "config.providers.*.param.*", "not a parameter of a provider in use"},
}
