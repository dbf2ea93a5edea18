package io.millrace.link.connection;

import io.millrace.model.Clock;
import io.millrace.model.link.SourceConfig;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The checked settings of a [SourceConfig]. None of them makes a node read a file or load a class. Any thread.
///
/// @param tls  null without encryption
/// @param sasl null without a login
record SourceSecurity(@Nullable SourceTls tls, @Nullable SourceSasl sasl) {

    private static final String PROTOCOL = "security.protocol";

    /// @throws IllegalArgumentException if a setting is unknown, invalid, or without effect
    static SourceSecurity parse(SourceConfig config, Clock clock, LoginPolicy policy) {
        var settings = new SourceSettings(config);
        var protocol = settings.oneOf(PROTOCOL, List.of("PLAINTEXT", "SSL", "SASL_PLAINTEXT", "SASL_SSL"));
        var security = new SourceSecurity(
                protocol.endsWith("SSL") ? new SourceTls(settings) : null,
                protocol.startsWith("SASL") ? SourceSasl.parse(settings, clock, policy) : null);
        if (settings.unread().isEmpty()) return security;
        var name = settings.unread().first();
        if (name.startsWith("ssl.") && security.tls() == null)
            throw new IllegalArgumentException(name + " needs security.protocol=SSL or SASL_SSL");
        if (name.startsWith("sasl.") && security.sasl() == null)
            throw new IllegalArgumentException(name + " needs security.protocol=SASL_SSL or SASL_PLAINTEXT");
        throw new IllegalArgumentException(
                "a link does not support the setting %s; remove it".formatted(SourceText.excerpt(name)));
    }
}
