package io.millrace.client.link;

import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.common.security.JaasContext;

/// Reads the options of the login module in `sasl.jaas.config`. The module itself is never loaded.
public final class JaasOptions {

    public static final String SETTING = "sasl.jaas.config";

    private JaasOptions() {}

    /// @param jaas may be empty
    /// @throws IllegalArgumentException with a message that does not quote the text
    public static Map<String, String> parse(String jaas) {
        var options = new TreeMap<String, String>();
        if (jaas.isBlank()) return options;
        try {
            JaasContext.loadClientContext(Map.of(SETTING, new Password(jaas)))
                    .configurationEntries()
                    .getFirst()
                    .getOptions()
                    .forEach((name, value) -> options.put(name, String.valueOf(value)));
        } catch (IllegalArgumentException | KafkaException _) { // the parser's message may quote the password
            throw new IllegalArgumentException(
                    SETTING + " is invalid; its form is: MODULE required username=\"NAME\" password=\"SECRET\";");
        }
        return options;
    }
}
