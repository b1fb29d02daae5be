package login

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"

	awssdk "github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/config"
	"github.com/aws/aws-sdk-go-v2/credentials"
	"github.com/aws/aws-sdk-go-v2/credentials/stscreds"
	"github.com/aws/aws-sdk-go-v2/service/sts"
	"github.com/twmb/franz-go/pkg/sasl"
	"github.com/twmb/franz-go/pkg/sasl/aws"
)

// AWS holds the optional AWS_MSK_IAM settings.
type AWS struct {
	Profile string // in the shared configuration files
	// RoleARN is a role to assume. The other fields are for that request.
	RoleARN, SessionName, ExternalID, STSRegion string
	// AccessKeyID, if set, signs that request instead of the default chain.
	AccessKeyID, SecretAccessKey, SessionToken string
	// NoDefaultProviders makes a Profile without credentials an error. Otherwise those of the
	// container or instance are used.
	NoDefaultProviders bool
}

// mskIAM authenticates to Amazon MSK with AWS' default credential chain: environment,
// shared files, web identity, container, instance. The chain may use the network, so it is set up
// at the first login. It renews credentials itself. The region comes from the broker's host name or
// AWS_REGION.
func mskIAM(settings AWS) sasl.Mechanism {
	chain := &awsChain{settings: settings}
	return aws.ManagedStreamingIAM(chain.auth)
}

type awsChain struct {
	settings AWS

	mu          sync.Mutex
	credentials awssdk.CredentialsProvider // nil before the first login
}

func (c *awsChain) auth(ctx context.Context) (aws.Auth, error) {
	provider, err := c.provider(ctx)
	if err != nil {
		return aws.Auth{}, err
	}
	found, err := provider.Retrieve(ctx)
	if err != nil {
		return aws.Auth{}, fmt.Errorf("find AWS credentials: %w", err)
	}
	return aws.Auth{AccessKey: found.AccessKeyID, SecretKey: found.SecretAccessKey, SessionToken: found.SessionToken}, nil
}

func (c *awsChain) provider(ctx context.Context) (awssdk.CredentialsProvider, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.credentials != nil {
		return c.credentials, nil
	}
	cfg, err := config.LoadDefaultConfig(ctx, config.WithSharedConfigProfile(c.settings.Profile))
	if err != nil {
		return nil, fmt.Errorf("read AWS configuration: %w", err)
	}
	if c.settings.NoDefaultProviders && c.settings.Profile != "" && !slices.ContainsFunc(cfg.ConfigSources, isProfileWithCredentials) {
		return nil, fmt.Errorf("AWS profile %s has no credentials, and awsAddDefaultProviders is false", c.settings.Profile)
	}
	c.credentials = cfg.Credentials
	if c.settings.RoleARN != "" {
		c.credentials = c.settings.assumeRole(cfg)
	}
	return c.credentials, nil
}

func isProfileWithCredentials(source any) bool {
	p, ok := source.(config.SharedConfig)
	return ok && cmp.Or(p.Credentials.AccessKeyID, p.RoleARN, p.CredentialSource, p.CredentialProcess, p.SSOAccountID, p.LoginSession) != ""
}

func (a AWS) assumeRole(cfg awssdk.Config) awssdk.CredentialsProvider {
	if a.AccessKeyID != "" {
		cfg.Credentials = credentials.NewStaticCredentialsProvider(a.AccessKeyID, a.SecretAccessKey, a.SessionToken)
	}
	cfg.Region = cmp.Or(a.STSRegion, cfg.Region, "aws-global")
	return awssdk.NewCredentialsCache(stscreds.NewAssumeRoleProvider(sts.NewFromConfig(cfg), a.RoleARN, func(o *stscreds.AssumeRoleOptions) {
		// The session name is part of the principal, which must not change at reauthentication.
		o.RoleSessionName = cmp.Or(a.SessionName, "kafka-retention-exporter")
		if a.ExternalID != "" {
			o.ExternalID = &a.ExternalID
		}
	}))
}
