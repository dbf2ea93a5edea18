package io.millrace.node.startup;

import io.millrace.model.UserText;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/// Reads the settings files that `--config` names.
public final class SettingsFile {

    private static final int MAX_BYTES = 1 << 20;

    private SettingsFile() {}

    /// Reads the whole file.
    ///
    /// @throws StartupException when it cannot be read, with the reason
    public static String read(Path file) throws StartupException {
        return read(file, "--config");
    }

    /// The same for a file that another option or a variable names.
    ///
    /// @param source what an error message begins with
    public static String read(Path file, String source) throws StartupException {
        var subject = source + ": " + file.toAbsolutePath().normalize();
        try {
            if (Files.isDirectory(file)) throw StartupException.usage(subject + " is a directory, not a file");
            if (Files.size(file) > MAX_BYTES) {
                throw StartupException.usage(subject + " is larger than 1 MiB; it does not seem to be a settings file");
            }
            return decode(Files.readAllBytes(file), subject);
        } catch (IOException e) {
            throw StartupException.usage(subject + " " + reason(e), e);
        }
    }

    private static String decode(byte[] bytes, String subject) throws StartupException {
        try {
            return UserText.decode(bytes);
        } catch (IOException e) {
            throw StartupException.usage(subject + " is not text; it does not seem to be a settings file", e);
        }
    }

    private static String reason(IOException failure) {
        return switch (failure) {
            case NoSuchFileException _ -> "does not exist";
            case AccessDeniedException _ -> "may not be read by user " + System.getProperty("user.name");
            default -> "cannot be read: " + failure.getMessage();
        };
    }
}
