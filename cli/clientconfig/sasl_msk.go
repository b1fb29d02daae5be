package clientconfig

import "kafka-retention-exporter/collector/login"

const (
	mskPackage = "software.amazon.msk.auth.iam."
	mskHandler = mskPackage + "IAMClientCallbackHandler"
	mskOAuth   = mskPackage + "IAMOAuthBearerLoginCallbackHandler"
)

func readMSK(jaas *options) login.AWS {
	a := login.AWS{
		Profile:            jaas.get("awsProfileName"),
		RoleARN:            jaas.get("awsRoleArn"),
		NoDefaultProviders: !jaas.boolean("awsAddDefaultProviders", true),
	}
	if a.NoDefaultProviders && a.Profile+a.RoleARN == "" {
		jaas.fail("awsAddDefaultProviders", "false leaves no credentials; add awsProfileName or awsRoleArn")
	}
	const keyID, secretKey = "awsRoleAccessKeyId", "awsRoleSecretAccessKey"
	a.AccessKeyID, a.SecretAccessKey = jaas.get(keyID), jaas.get(secretKey)
	switch {
	case (a.AccessKeyID == "") != (a.SecretAccessKey == ""):
		jaas.fail(keyID, "must be given together with "+secretKey)
	case a.AccessKeyID != "" && a.RoleARN == "":
		jaas.fail(keyID, "only serves to assume a role; add awsRoleArn, or set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY")
	case a.AccessKeyID != "" && a.Profile != "":
		jaas.fail(keyID, "cannot be combined with awsProfileName; keep one of them")
	case a.AccessKeyID != "":
		a.SessionToken = jaas.get("awsRoleSessionToken")
	}
	if a.RoleARN != "" {
		a.SessionName, a.ExternalID, a.STSRegion = jaas.get("awsRoleSessionName"), jaas.get("awsRoleExternalId"), jaas.get("awsStsRegion")
	}
	return a
}

func mskWarnings(a login.AWS) []string {
	if a.Profile == "" || a.RoleARN == "" {
		return nil
	}
	return []string{"the login is awsRoleArn, assumed with awsProfileName; AWS' Java library logs in as the profile instead. For that, remove awsRoleArn"}
}
