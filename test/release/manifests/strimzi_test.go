package manifests

import meta "k8s.io/apimachinery/pkg/apis/meta/v1"

// kafkaUser has the fields of Strimzi's KafkaUser that the example uses. Strimzi publishes no Go
// types, so this one follows its documentation.
type kafkaUser struct {
	meta.TypeMeta   `json:",inline"`
	meta.ObjectMeta `json:"metadata"`
	Spec            struct {
		Authentication struct {
			Type string `json:"type"`
		} `json:"authentication"`
		Authorization struct {
			Type string `json:"type"`
			ACLs []acl  `json:"acls"`
		} `json:"authorization"`
	} `json:"spec"`
}

type acl struct {
	Resource struct {
		Type        string `json:"type"`
		Name        string `json:"name"`
		PatternType string `json:"patternType"`
	} `json:"resource"`
	Operations []string `json:"operations"`
}
