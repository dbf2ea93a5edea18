package io.millrace.config;

import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/// The settings for logins with SASL, under Kafka's names. They apply to all listeners with SASL. A name with the
/// prefix `listener.name.NAME.` applies to that listener, and one with `listener.name.NAME.MECHANISM.` to that
/// mechanism there, both in lower case.
public final class SaslSettings {

    public static final String PLAIN = "PLAIN";

    /// The user of PLAIN as which the Helm chart runs commands. Its password is derived from the cluster's token.
    public static final String OPERATOR = "millrace-operator";

    public static final String OAUTHBEARER = "OAUTHBEARER";
    public static final String GSSAPI = "GSSAPI";

    /// What this release supports.
    public static final List<String> SUPPORTED_MECHANISMS =
            List.of("SCRAM-SHA-256", "SCRAM-SHA-512", PLAIN, OAUTHBEARER, GSSAPI);

    public static final ConfigKey<List<String>> MECHANISMS = ConfigKey.ofList(
                    "sasl.enabled.mechanisms", "SCRAM-SHA-256,SCRAM-SHA-512")
            .allow(
                    mechanisms -> !mechanisms.isEmpty() && SUPPORTED_MECHANISMS.containsAll(mechanisms),
                    "any of SCRAM-SHA-256, SCRAM-SHA-512, PLAIN, OAUTHBEARER and GSSAPI")
            .doc("How clients can log in on listeners with SASL. PLAIN and OAUTHBEARER send secrets, so they need TLS.")
            .differsFromKafka("GSSAPI, the default there, needs Kerberos");

    public static final ConfigKey<Duration> MAX_SESSION = ConfigKey.ofMillis("connections.max.reauth.ms", Duration.ZERO)
            .doc("After this time a client must log in again, which newer clients do automatically; 0 for never."
                    + " Tokens may expire sooner.");

    public static final ConfigKey<Boolean> SCRAM_FOR_PLAIN_USERS = ConfigKey.ofBoolean(
                    "sasl.scram.plain.users.enable", false)
            .doc(
                    "Whether the users in a listener's login module of PLAIN can also log in with SCRAM. A stored user of the"
                            + " same name comes first.");

    public static final ConfigKey<String> JWKS_URL = ConfigKey.ofString("sasl.oauthbearer.jwks.endpoint.url", "")
            .doc("Where the identity provider publishes the keys that sign its tokens: an https URL, or a file URL.");

    public static final ConfigKey<Duration> JWKS_REFRESH = ConfigKey.ofMillis(
                    "sasl.oauthbearer.jwks.endpoint.refresh.ms", Duration.ofHours(1))
            .doc("How often these keys are read again, in steps of 10 s. An unknown key is looked for sooner.");

    public static final ConfigKey<String> TOKEN_ISSUER =
            ConfigKey.ofString("sasl.oauthbearer.expected.issuer", "").doc("The issuer (`iss`) that tokens must have.");

    public static final ConfigKey<List<String>> TOKEN_AUDIENCE = ConfigKey.ofList(
                    "sasl.oauthbearer.expected.audience", "")
            .doc("The audiences (`aud`) of which a token must have one.");

    public static final ConfigKey<Boolean> ALLOW_UNVERIFIED_AUDIENCE = ConfigKey.ofBoolean(
                    "sasl.oauthbearer.allow.unverified.audience", false)
            .doc(
                    "Whether the expected audience may be left out. Then tokens that the issuer has made for other services"
                            + " are accepted too.");

    public static final ConfigKey<String> TOKEN_USER_CLAIM =
            ConfigKey.ofString("sasl.oauthbearer.sub.claim.name", "sub").doc("The claim with the name of the user.");

    public static final ConfigKey<String> TOKEN_FALLBACK_CLAIM = ConfigKey.ofString(
                    "sasl.oauthbearer.fallback.claim.name", "")
            .doc("The claim that names an application whose token lacks the claim with the name of the user."
                    + " The application is the user `app/VALUE`.");

    public static final ConfigKey<Integer> TOKEN_CLOCK_SKEW = ConfigKey.ofInt("sasl.oauthbearer.clock.skew.seconds", 30)
            .doc("By how much the clock of the identity provider may differ.");

    public static final ConfigKey<String> KERBEROS_SERVICE = ConfigKey.ofString("sasl.kerberos.service.name", "")
            .doc("The service for which clients get Kerberos tickets. The node warns if its principal names another.");

    public static final ConfigKey<List<String>> KERBEROS_RULES = ConfigKey.ofList(
                    "sasl.kerberos.principal.to.local.rules", "DEFAULT")
            .doc(
                    "Rules that map a Kerberos principal to a user; the first that matches applies. DEFAULT takes the first"
                            + " part of a principal of the default realm.");

    public static final ConfigKey<List<String>> LINK_IAM_BROKERS = ConfigKey.ofList("link.iam.brokers", "")
            .doc(
                    "The host names of Amazon MSK at which links may log in with this node's own AWS credentials; * is any text."
                            + " At other brokers, a link needs its own keys.");

    public static final List<ConfigKey<?>> ALL = List.of(
            MECHANISMS,
            MAX_SESSION,
            SCRAM_FOR_PLAIN_USERS,
            JWKS_URL,
            JWKS_REFRESH,
            TOKEN_ISSUER,
            TOKEN_AUDIENCE,
            ALLOW_UNVERIFIED_AUDIENCE,
            TOKEN_USER_CLAIM,
            TOKEN_FALLBACK_CLAIM,
            TOKEN_CLOCK_SKEW,
            KERBEROS_SERVICE,
            KERBEROS_RULES,
            LINK_IAM_BROKERS);

    /// The login module of one mechanism, as a line of a JAAS file. Only with a prefix, as in Kafka. For PLAIN,
    /// its options `user_NAME="PASSWORD"` are users of the listener. For GSSAPI, it names the keytab.
    private static final ConfigKey<String> LOGIN_MODULE = ConfigKey.ofPassword("sasl.jaas.config");

    private static final String LISTENER_PREFIX = "listener.name.";

    private SaslSettings() {}

    /// The value for one mechanism on one listener.
    ///
    /// @param listener the listener's name, in any case
    public static <T> T get(ConfigValues values, String listener, String mechanism, ConfigKey<T> key) {
        var own = key.withName(mechanismPrefix(listener, mechanism) + key.name());
        return values.isSet(own.name()) ? values.get(own) : TlsSettings.get(values, listener, key);
    }

    /// Whether any listener has a [#TOKEN_FALLBACK_CLAIM].
    public static boolean hasFallbackClaim(ConfigValues values) {
        return values.texts().keySet().stream()
                .filter(name -> name.endsWith(TOKEN_FALLBACK_CLAIM.name()))
                .anyMatch(
                        name -> !values.get(TOKEN_FALLBACK_CLAIM.withName(name)).isEmpty());
    }

    /// The login module of PLAIN on one listener; empty if there is none.
    public static String plainLoginModule(ConfigValues values, String listener) {
        return loginModule(values, listener, PLAIN);
    }

    /// The login module of a mechanism on one listener; empty if there is none.
    public static String loginModule(ConfigValues values, String listener, String mechanism) {
        return values.get(LOGIN_MODULE.withName(mechanismPrefix(listener, mechanism) + LOGIN_MODULE.name()));
    }

    /// Whether a server setting is about logins, of one listener or of all.
    public static boolean includes(String serverSetting) {
        return ALL.stream().anyMatch(key -> key.name().equals(serverSetting))
                || ofOneListener(serverSetting).isPresent();
    }

    private static String mechanismPrefix(String listener, String mechanism) {
        return LISTENER_PREFIX + (listener + "." + mechanism + ".").toLowerCase(Locale.ROOT);
    }

    /// The definition of a setting for one listener, or for one mechanism there; empty for other names, and for
    /// login modules that have no effect here.
    static Optional<ConfigKey<?>> ofOneListener(String name) {
        if (!name.startsWith(LISTENER_PREFIX)) return Optional.empty();
        if (name.endsWith(".plain." + LOGIN_MODULE.name()) || name.endsWith(".gssapi." + LOGIN_MODULE.name()))
            return Optional.of(LOGIN_MODULE.withName(name));
        return ALL.stream()
                .filter(key ->
                        name.length() > LISTENER_PREFIX.length() + key.name().length() + 1
                                && name.endsWith("." + key.name()))
                .<ConfigKey<?>>map(key -> key.withName(name))
                .findFirst();
    }
}
