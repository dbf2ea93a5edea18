package io.millrace.client.provider;

import io.millrace.model.UserText;
import java.io.IOException;
import java.io.Reader;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.kafka.common.config.provider.FileConfigProvider;

/// Provides the values of property files.
public final class TextFileProvider extends FileConfigProvider {

    @Override
    protected Reader reader(Path path) throws IOException {
        return new StringReader(UserText.decode(Files.readAllBytes(path)));
    }
}
