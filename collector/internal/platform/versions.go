package platform

import (
	"regexp"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/kversion"

	"kafka-retention-exporter/model"
)

// Feature is a capability that needs a minimum version of one API.
type Feature struct {
	api        kmsg.Key
	minVersion int16
}

// The features that the collector checks for, with the Apache Kafka release that added each.
var (
	LogDirs                = Feature{kmsg.DescribeLogDirs, 0}           // 1.0
	BatchedOffsetFetch     = Feature{kmsg.OffsetFetch, 8}               // 3.0
	BatchedFindCoordinator = Feature{kmsg.FindCoordinator, 4}           // 3.0
	logDirsErrorCode       = Feature{kmsg.DescribeLogDirs, 3}           // 3.2
	LocalLogStart          = Feature{kmsg.ListOffsets, 8}               // 3.5
	ShareGroupOffsets      = Feature{kmsg.DescribeShareGroupOffsets, 0} // 4.1
	StreamsGroupDescribe   = Feature{kmsg.StreamsGroupDescribe, 0}      // 4.2
)

// Versions holds a broker's API versions. The zero value means unknown.
type Versions struct{ apis *kversion.Versions }

// NewVersions converts an ApiVersions response.
func NewVersions(response *kmsg.ApiVersionsResponse) Versions {
	return Versions{kversion.FromApiVersionsResponse(response)}
}

// Supports reports whether the broker has a feature. A broker with unknown versions is assumed to have all.
func (v Versions) Supports(f Feature) bool {
	if v.apis == nil {
		return true
	}
	newest, ok := v.apis.LookupMaxKeyVersion(f.api.Int16())
	return ok && newest >= f.minVersion
}

// releaseGuess matches kversion's "v4.3", and "at least v4.4" for a release newer than it knows. Its other
// guesses ("between ...", "unknown custom version ...") are not Apache releases.
var releaseGuess = regexp.MustCompile(`^(?:at least )?v(\d+\.\d+)$`)

// Release returns the Apache Kafka release with these API versions, such as "4.4", or "" if none matches.
func (v Versions) Release() string {
	if v.apis == nil {
		return ""
	}
	if match := releaseGuess.FindStringSubmatch(v.apis.VersionGuess()); match != nil {
		return match[1]
	}
	return ""
}

// GroupKind classifies a ListGroups entry. Brokers before 3.8 return no group type; they have only classic
// groups and, in 3.7, early KIP-848 groups that can be read the same way.
func GroupKind(groupType, protocolType string) model.GroupKind {
	kinds := []model.GroupKind{model.KindClassic, model.KindConsumer, model.KindShare, model.KindStreams}
	for _, k := range kinds {
		if strings.EqualFold(groupType, k.String()) {
			return k
		}
	}
	if protocolType == model.KindShare.String() {
		return model.KindShare
	}
	return model.KindClassic
}
