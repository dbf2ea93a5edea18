package io.millrace.client.link;

import io.millrace.model.link.SourceConfig;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;

/// The address of a source, which may be shown, and the login there, which may not.
///
/// @param from as in [io.millrace.model.link.LinkSpec#from]
public record LinkSource(String from, SourceConfig config) {

    /// The password reaches to the last `@`, so that no part of it stays in the address if it is not escaped.
    private static final Pattern AMQP = Pattern.compile(
            "(?is)(amqps?://)(?:([^:]*)(?::(.*))?@)?((?:[\\w.-]+|\\[[\\w:.%]+])(?::\\d+)?(?:[/?][^@]*)?)");
    private static final Pattern BROKER = Pattern.compile("(?:\\w+://)?([\\w.-]+|\\[[\\w:.%]+])(?::(\\d{1,5}))?");
    private static final Pattern SECURITY_SETTING =
            Pattern.compile("security\\.protocol|(ssl|sasl)\\..+|username|password");
    private static final int DEFAULT_PORT = 9092;
    private static final int MAX_PORT = 65_535;

    /// Reads a source as an operator gives it.
    ///
    /// @param from brokers, separated by commas; or the URI of RabbitMQ, which may have a user and a password
    /// @param settings of a Kafka client; only those for TLS and SASL are kept
    /// @throws IllegalArgumentException with a message that repeats neither the address nor a value
    public static LinkSource of(String from, Map<String, String> settings) {
        var security = securitySettings(settings);
        var uri = AMQP.matcher(from.strip());
        if (!uri.matches()) return new LinkSource(brokers(from), new SourceConfig(security));
        if (uri.group(2) != null) security.put("username", unescape(uri.group(2)));
        if (uri.group(3) != null) security.put("password", unescape(uri.group(3)));
        return new LinkSource(uri.group(1).toLowerCase(Locale.ROOT) + uri.group(4), new SourceConfig(security));
    }

    private static String brokers(String from) {
        var brokers = new ArrayList<String>();
        for (var part : from.split(",", -1)) {
            var broker = BROKER.matcher(part.strip());
            if (!broker.matches())
                throw new IllegalArgumentException("the source is neither HOST:PORT,... nor amqp://HOST:PORT/VHOST");
            int port = broker.group(2) == null ? DEFAULT_PORT : Integer.parseInt(broker.group(2));
            if (port < 1 || port > MAX_PORT)
                throw new IllegalArgumentException("the port of the source is not between 1 and " + MAX_PORT);
            brokers.add(broker.group(1) + ":" + port);
        }
        return String.join(",", brokers);
    }

    private static String unescape(String text) {
        try {
            return URLDecoder.decode(text.replace("+", "%2B"), StandardCharsets.UTF_8);
        } catch (IllegalArgumentException _) { // its message has a part of the password
            throw new IllegalArgumentException("write a % in the user or password of the source as %25");
        }
    }

    private static SortedMap<String, String> securitySettings(Map<String, String> settings) {
        var kept = new TreeMap<String, String>();
        settings.forEach((name, value) -> {
            if (!SECURITY_SETTING.matcher(name).matches()) return;
            if (name.endsWith(".location"))
                throw new IllegalArgumentException(
                        name
                                + " names a file, which the nodes do not read; give PEM texts in ssl.truststore.certificates, ssl.keystore.key and ssl.keystore.certificate.chain");
            kept.put(name, value.strip());
        });
        kept.computeIfPresent("security.protocol", (_, protocol) -> protocol.toUpperCase(Locale.ROOT));
        translateLogin(kept);
        var authorities = settings.get(SourceConfig.TOKEN_AUTHORITIES);
        if (authorities != null && "OAUTHBEARER".equals(kept.get("sasl.mechanism")))
            kept.put(SourceConfig.TOKEN_AUTHORITIES, authorities);
        return kept;
    }

    /// From the settings of librdkafka to those of the Java client.
    private static void translateLogin(Map<String, String> settings) {
        var mechanism = settings.remove("sasl.mechanisms");
        if (mechanism != null) settings.putIfAbsent("sasl.mechanism", mechanism);
        settings.computeIfPresent("sasl.mechanism", (_, name) -> name.toUpperCase(Locale.ROOT));
        var user = settings.remove("sasl.username");
        var password = settings.remove("sasl.password");
        if (user == null && password == null) return;
        if (user == null || password == null)
            throw new IllegalArgumentException("a login needs both sasl.username and sasl.password");
        var module = "PLAIN".equals(settings.get("sasl.mechanism")) ? "plain.Plain" : "scram.Scram";
        settings.putIfAbsent(
                "sasl.jaas.config",
                "org.apache.kafka.common.security.%sLoginModule required username=%s password=%s;"
                        .formatted(module, quote(user), quote(password)));
    }

    private static String quote(String text) {
        return '"' + text.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
    }
}
