package io.millrace.model.link;

import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/// How to log in at the source of a link: the settings of a Kafka client for TLS and SASL. Certificates and keys
/// are PEM texts, since the nodes do not have the operator's files.
public record SourceConfig(SortedMap<String, String> values) {

    public static final SourceConfig NONE = new SourceConfig(new TreeMap<>());

    /// The setting with the content of a Kerberos keytab.
    public static final String KEYTAB = "sasl.kerberos.keytab.base64";

    /// The setting with the authorities of an OAuth token endpoint, by its name in librdkafka.
    public static final String TOKEN_AUTHORITIES = "https.ca.pem";

    public SourceConfig {
        values = Collections.unmodifiableSortedMap(new TreeMap<>(values));
    }

    /// Does not contain the values, which are secret.
    @Override
    public String toString() {
        return "SourceConfig" + values.keySet();
    }
}
