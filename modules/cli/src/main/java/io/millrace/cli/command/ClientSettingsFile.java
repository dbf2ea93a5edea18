package io.millrace.cli.command;

import io.millrace.certificate.PemSettings;
import io.millrace.client.provider.TextDirectoryProvider;
import io.millrace.client.provider.TextFileProvider;
import io.millrace.model.UserText;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import org.apache.kafka.common.config.provider.DirectoryConfigProvider;
import org.apache.kafka.common.config.provider.FileConfigProvider;

/// Reads the properties of a Kafka client. The files that they name are read in the same way as a node reads them.
public final class ClientSettingsFile {

    private static final Map<String, String> OWN_PROVIDERS = Map.of(
            FileConfigProvider.class.getName(), TextFileProvider.class.getName(),
            DirectoryConfigProvider.class.getName(), TextDirectoryProvider.class.getName());

    private ClientSettingsFile() {}

    /// The settings for a Kafka client.
    static Map<String, String> read(Path file) throws CommandException {
        return withReadableKeys(load(file, "--command-config"), file);
    }

    /// The settings without a look at the files that they name.
    ///
    /// @param option with which the user has named the file
    public static Map<String, String> load(Path file, String option) throws CommandException {
        var properties = new Properties();
        try {
            properties.load(new StringReader(UserText.decode(Files.readAllBytes(file))));
        } catch (IOException | IllegalArgumentException e) {
            var failure = ErrorExplanation.ofFile(e, file);
            throw CommandException.usage(option + ": " + failure.getMessage(), null, e);
        }
        var settings = new HashMap<String, String>();
        for (var name : properties.stringPropertyNames()) {
            var value = properties.getProperty(name);
            boolean isProvider = name.startsWith("config.providers.") && name.endsWith(".class");
            settings.put(name, isProvider ? OWN_PROVIDERS.getOrDefault(value.strip(), value) : value);
        }
        return settings;
    }

    private static Map<String, String> withReadableKeys(Map<String, String> settings, Path file)
            throws CommandException {
        // the client replaces references such as ${file:...} later, so they are no paths or passwords yet
        boolean hasReferences = settings.entrySet().stream()
                .anyMatch(setting -> setting.getKey().startsWith("ssl.")
                        && setting.getValue().contains("${"));
        if (hasReferences && settings.containsKey("config.providers")) return settings;
        try {
            return PemSettings.normalize(settings);
        } catch (IllegalArgumentException e) {
            var protocol = settings.getOrDefault("security.protocol", "").toUpperCase(Locale.ROOT);
            if (!protocol.contains("SSL")) return settings; // only HTTPS may need them, and reports it then
            throw CommandException.failed("%s: %s".formatted(file, e.getMessage()), null, e);
        }
    }
}
