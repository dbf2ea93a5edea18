package io.millrace.client.provider;

import io.millrace.model.UserText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.kafka.common.config.ConfigData;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.internals.AllowedPaths;
import org.apache.kafka.common.config.provider.ConfigProvider;
import org.apache.kafka.common.config.provider.DirectoryConfigProvider;

/// Provides the contents of the files in a directory, each by its name.
public final class TextDirectoryProvider implements ConfigProvider {

    private AllowedPaths allowedPaths = new AllowedPaths(null);

    @Override
    public void configure(Map<String, ?> parameters) {
        allowedPaths = new AllowedPaths((String) parameters.get(DirectoryConfigProvider.ALLOWED_PATHS_CONFIG));
    }

    @Override
    public ConfigData get(String path) {
        return read(path, _ -> true);
    }

    @Override
    public ConfigData get(String path, Set<String> keys) {
        return read(path, keys::contains);
    }

    /// The directory is listed, so that a key such as `../x` cannot lead out of it.
    private ConfigData read(String path, Predicate<String> isWanted) {
        var values = new HashMap<String, String>();
        Path directory = path.isEmpty() ? null : allowedPaths.parseUntrustedPath(path);
        if (directory == null || !Files.isDirectory(directory)) return new ConfigData(values);
        try (var files = Files.newDirectoryStream(directory)) {
            for (var file : files) {
                var name = file.getFileName().toString();
                if (isWanted.test(name) && Files.isRegularFile(file))
                    values.put(name, UserText.decode(Files.readAllBytes(file)));
            }
        } catch (IOException e) {
            throw new ConfigException("a file in %s cannot be read: %s".formatted(path, e.getMessage()));
        }
        return new ConfigData(values);
    }

    @Override
    public void close() {}
}
