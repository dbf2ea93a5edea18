package io.millrace.cli.link;

import io.millrace.certificate.InlineKeys;
import io.millrace.cli.command.ClientSettingsFile;
import io.millrace.cli.command.CommandException;
import io.millrace.cli.command.ErrorExplanation;
import io.millrace.client.link.JaasOptions;
import io.millrace.model.link.SourceConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;

/// Reads the file of `--source-config`. The nodes do not have the operator's files or environment, so the result
/// refers to neither.
final class SourceSettingsFile {

    private static final String OPTION = "--source-config";

    /// A larger file is refused. A key takes about 100 bytes.
    private static final int MAX_KEYTAB_BYTES = 16 << 10;

    private SourceSettingsFile() {}

    static Map<String, String> read(Path file) throws CommandException {
        var settings = ClientSettingsFile.load(file, OPTION);
        try {
            var directory = file.toAbsolutePath().resolveSibling("");
            var inline = new HashMap<>(InlineKeys.of(resolveReferences(settings), directory));
            var mechanism = inline.getOrDefault("sasl.mechanism", inline.getOrDefault("sasl.mechanisms", "GSSAPI"))
                    .strip();
            if (mechanism.equalsIgnoreCase("GSSAPI")) inlineKeytab(inline, directory);
            if (mechanism.equalsIgnoreCase("OAUTHBEARER")) inlineTokenAuthorities(inline, directory);
            return inline;
        } catch (IllegalArgumentException | KafkaException e) {
            throw CommandException.usage(OPTION + ": " + ErrorExplanation.messageOf(e), null, e);
        }
    }

    private static void inlineKeytab(Map<String, String> settings, Path directory) {
        var location = settings.getOrDefault(
                "sasl.kerberos.keytab", jaasOptions(settings).get("keyTab"));
        if (location == null) return;
        var named = Path.of(location.strip().replaceFirst("(?i)^file:", ""));
        var file = Files.exists(named) ? named : directory.resolve(named);
        try (var in = Files.newInputStream(file)) {
            var keytab = in.readNBytes(MAX_KEYTAB_BYTES);
            if (in.read() >= 0)
                throw new IllegalArgumentException(
                        file + " is too large: export a keytab with only the link's principal");
            settings.put(SourceConfig.KEYTAB, Base64.getEncoder().encodeToString(keytab));
        } catch (IOException _) {
            throw new IllegalArgumentException(
                    "the keytab %s cannot be read; check its path and its owner".formatted(file));
        }
    }

    /// The trust store for the token endpoint, as Strimzi or librdkafka names it.
    private static void inlineTokenAuthorities(Map<String, String> settings, Path directory) {
        var store = new HashMap<String, String>();
        jaasOptions(settings).forEach((name, value) -> {
            if (name.startsWith("oauth.ssl.truststore.")) store.put(name.substring("oauth.".length()), value);
        });
        var location = settings.getOrDefault("https.ca.location", "").strip();
        if (!location.equals("probe")) store.put("ssl.ca.location", location); // "probe" means the system's authorities
        var authorities = InlineKeys.of(store, directory).get("ssl.truststore.certificates");
        if (authorities != null) settings.putIfAbsent(SourceConfig.TOKEN_AUTHORITIES, authorities);
    }

    private static Map<String, String> jaasOptions(Map<String, String> settings) {
        return JaasOptions.parse(settings.getOrDefault(JaasOptions.SETTING, ""));
    }

    /// Replaces references such as `${env:PASSWORD}`.
    private static Map<String, String> resolveReferences(Map<String, String> settings) {
        return new AbstractConfig(new ConfigDef(), settings, false).originalsStrings();
    }
}
