package clientoptions

// Names leave out realms: the kdc of a realm is realms.kdc.
var krb5 = []Row{
	{Krb5, Honoured, "libdefaults.default_realm libdefaults.canonicalize", "The user's principal"},
	{Krb5, Honoured, "realms.kdc libdefaults.dns_lookup_kdc libdefaults.dns_fallback libdefaults.udp_preference_limit", "KDCs"},
	{Krb5, Honoured, "domain_realm.* libdefaults.dns_canonicalize_hostname libdefaults.rdns libdefaults.qualify_shortname", "The brokers' principals"},
	{Krb5, Honoured, "libdefaults.permitted_enctypes libdefaults.default_tkt_enctypes libdefaults.default_tgs_enctypes", "Encryption types"},
	{Krb5, Honoured, `libdefaults.ticket_lifetime libdefaults.renew_lifetime libdefaults.forwardable libdefaults.proxiable
		libdefaults.noaddresses libdefaults.extra_addresses libdefaults.kdc_default_options libdefaults.clockskew`, "Tickets"},
	{Krb5, Honoured, "realms.disable_encrypted_timestamp plugins.clpreauth.disable plugins.clpreauth.enable_only", "Preauthentication"},

	{Krb5, Ignored, "capaths.* libdefaults.dns_lookup_realm libdefaults.realm_try_domains", "the KDCs' referrals lead to a broker's realm"},
	{Krb5, Ignored, "libdefaults.dns_uri_lookup realms.sitename realms.primary_kdc realms.master_kdc realms.http_anchors", "KDCs come from kdc or SRV records"},
	{Krb5, Ignored, "libdefaults.allow_weak_crypto", "weak encryption types are never used"},
	{Krb5, Ignored, "libdefaults.pkinit_* realms.pkinit_* libdefaults.spake_preauth_groups libdefaults.preferred_preauth_types", "the principal logs in with its keytab or password, by encrypted timestamp"},
	{Krb5, Ignored, "libdefaults.default_keytab_name libdefaults.default_client_keytab_name", "a keytab must be named"},
	{Krb5, Ignored, "libdefaults.default_ccache_name libdefaults.ccache_type libdefaults.kcm_*", "tickets stay in memory"},
	{Krb5, Ignored, "libdefaults.enforce_ok_as_delegate libdefaults.client_aware_channel_bindings", "Kafka uses neither delegation nor channel bindings"},
	{Krb5, Ignored, "libdefaults.kdc_timesync libdefaults.request_timeout libdefaults.kdc_timeout libdefaults.max_retries libdefaults.err_fmt libdefaults.plugin_base_dir", "tuning of other libraries"},
	{Krb5, Ignored, `libdefaults.allow_des3 libdefaults.allow_rc4 libdefaults.default_rcache_name libdefaults.ignore_acceptor_hostname libdefaults.k5login_*
		libdefaults.verify_ap_req_nofail realms.admin_server realms.kpasswd_server realms.auth_to_local* realms.default_domain realms.v4_*
		appdefaults.* logging.* plugins.*`, "for servers and other programs"},
}
