package io.millrace.config;

import io.millrace.model.InsertionOrdered;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/// The settings for TLS, under Kafka's names. They apply to all listeners with TLS; a name with the prefix
/// `listener.name.NAME.` applies to that listener and overrides the general one.
public final class TlsSettings {

    public static final ConfigKey<String> KEYSTORE_TYPE =
            ConfigKey.ofString("ssl.keystore.type", "JKS").doc("The format of the key store: PEM, PKCS12 or JKS.");

    public static final ConfigKey<String> KEYSTORE_LOCATION = ConfigKey.ofString("ssl.keystore.location", "")
            .doc(
                    "The file with the server's private key and certificate. A changed file is loaded within 10 s, for new "
                            + "connections.");

    public static final ConfigKey<String> KEYSTORE_PASSWORD =
            ConfigKey.ofPassword("ssl.keystore.password").doc("The password of the key store; PEM files have none.");

    public static final ConfigKey<String> KEYSTORE_KEY = ConfigKey.ofPassword("ssl.keystore.key")
            .doc("The private key itself instead of a file, as PEM. Needs ssl.keystore.certificate.chain.");

    public static final ConfigKey<String> CERTIFICATE_CHAIN = ConfigKey.ofPassword("ssl.keystore.certificate.chain")
            .doc("The certificate itself instead of a file, as PEM, followed by the certificates of its issuers.");

    public static final ConfigKey<String> KEY_PASSWORD =
            ConfigKey.ofPassword("ssl.key.password").doc("The password of the private key, if it is encrypted.");

    public static final ConfigKey<String> TRUSTSTORE_TYPE =
            ConfigKey.ofString("ssl.truststore.type", "JKS").doc("The format of the trust store: PEM, PKCS12 or JKS.");

    public static final ConfigKey<String> TRUSTSTORE_LOCATION = ConfigKey.ofString("ssl.truststore.location", "")
            .doc("The file with the certificates of the authorities that issue client certificates. A changed file is "
                    + "loaded within 10 s.");

    public static final ConfigKey<String> TRUSTSTORE_PASSWORD = ConfigKey.ofPassword("ssl.truststore.password")
            .doc("The password of the trust store; PEM files have none.");

    public static final ConfigKey<String> TRUSTED_CERTIFICATES = ConfigKey.ofPassword("ssl.truststore.certificates")
            .doc("The trusted certificates themselves instead of a file, as PEM.");

    public static final ConfigKey<String> CLIENT_AUTH = ConfigKey.oneOf(
                    "ssl.client.auth", "none", "required", "requested", "none")
            .doc("Whether clients need a certificate. With `requested` they may have one, and it must be valid.");

    public static final ConfigKey<String> PRINCIPAL_RULES = ConfigKey.ofString("ssl.principal.mapping.rules", "DEFAULT")
            .doc("Who a client with a certificate is. A rule such as `RULE:^CN=(.*?),.*$/$1/L` makes the user"
                    + " out of its distinguished name; the first rule that matches applies. DEFAULT is the whole"
                    + " name.");

    public static final ConfigKey<List<String>> ENABLED_PROTOCOLS = ConfigKey.ofList(
                    "ssl.enabled.protocols", "TLSv1.2,TLSv1.3")
            .doc("The versions of TLS that clients may use.");

    public static final ConfigKey<List<String>> CIPHER_SUITES = ConfigKey.ofList("ssl.cipher.suites", "")
            .doc("The cipher suites that clients may use. If not set, the JDK's.");

    public static final ConfigKey<Boolean> ALLOW_DN_CHANGES = ConfigKey.ofBoolean("ssl.allow.dn.changes", false)
            .doc("Whether a new certificate may have another distinguished name while the server runs.");

    public static final ConfigKey<Boolean> ALLOW_SAN_CHANGES = ConfigKey.ofBoolean("ssl.allow.san.changes", false)
            .doc("Whether a new certificate may lack alternative names of the old certificate while the server runs.");

    public static final List<ConfigKey<?>> ALL = List.of(
            KEYSTORE_TYPE,
            KEYSTORE_LOCATION,
            KEYSTORE_PASSWORD,
            KEYSTORE_KEY,
            CERTIFICATE_CHAIN,
            KEY_PASSWORD,
            TRUSTSTORE_TYPE,
            TRUSTSTORE_LOCATION,
            TRUSTSTORE_PASSWORD,
            TRUSTED_CERTIFICATES,
            CLIENT_AUTH,
            PRINCIPAL_RULES,
            ENABLED_PROTOCOLS,
            CIPHER_SUITES,
            ALLOW_DN_CHANGES,
            ALLOW_SAN_CHANGES);

    private static final String LISTENER_PREFIX = "listener.name.";

    /// The name of the HTTP port in the settings that apply to one listener.
    public static final String HTTP = "HTTP";

    private TlsSettings() {}

    /// Whether a server setting is about TLS, of one listener or of all.
    public static boolean includes(String serverSetting) {
        return ALL.stream().anyMatch(key -> key.name().equals(serverSetting))
                || ofOneListener(serverSetting).isPresent();
    }

    /// Whether the HTTP port uses TLS: it has a key store of its own. The one for all listeners is not enough,
    /// because a node whose clients use TLS would otherwise refuse the monitoring that it has.
    public static boolean isHttpEncrypted(ConfigValues values) {
        return values.isSet(ownName(HTTP, KEYSTORE_LOCATION)) || values.isSet(ownName(HTTP, KEYSTORE_KEY));
    }

    /// The value for one listener.
    ///
    /// @param listener the listener's name, in any case
    public static <T> T get(ConfigValues values, String listener, ConfigKey<T> key) {
        var ownKey = key.withName(ownName(listener, key));
        return values.isSet(ownKey.name()) ? values.get(ownKey) : values.get(key);
    }

    /// The settings for one listener that are set, as text under their general names.
    public static Map<String, String> texts(ConfigValues values, String listener) {
        var texts = new HashMap<String, String>();
        for (var key : ALL) {
            var text = values.text(ownName(listener, key));
            if (text == null) text = values.text(key.name());
            if (text != null && !text.isEmpty()) texts.put(key.name(), text);
        }
        return InsertionOrdered.copyOf(texts);
    }

    /// The definition of a setting for one listener, such as `listener.name.external.ssl.client.auth`; empty for
    /// other names.
    static Optional<ConfigKey<?>> ofOneListener(String name) {
        if (!name.startsWith(LISTENER_PREFIX)) return Optional.empty();
        return ALL.stream()
                .filter(key ->
                        name.length() > LISTENER_PREFIX.length() + key.name().length() + 1
                                && name.endsWith("." + key.name()))
                .<ConfigKey<?>>map(key -> key.withName(name))
                .findFirst();
    }

    /// Whether a setting is for all listeners, or for this one.
    static boolean appliesTo(String setting, String listener) {
        return !setting.startsWith(LISTENER_PREFIX)
                || setting.startsWith(LISTENER_PREFIX + listener.toLowerCase(Locale.ROOT) + ".");
    }

    private static String ownName(String listener, ConfigKey<?> key) {
        return LISTENER_PREFIX + listener.toLowerCase(Locale.ROOT) + "." + key.name();
    }
}
