package io.millrace.wire.library;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Objects;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Chooses where snappy and zstd unpack their native libraries. By default that is the directory for temporary
/// files. On hardened machines it is mounted `noexec`, and no library can be loaded from there.
///
/// lz4 then uses its Java implementation, and gzip has no native library of its own.
public final class NativeLibraries {

    /// The system properties with which snappy-java and zstd-jni are given another directory.
    private static final List<String> DIRECTORY_PROPERTIES = List.of("org.xerial.snappy.tempdir", "ZstdTempFolder");

    private static final Logger LOG = LoggerFactory.getLogger(NativeLibraries.class);

    private NativeLibraries() {}

    /// Has the libraries unpacked in `fallback` if they cannot be loaded from the directory for temporary files.
    /// Called before the first use of a codec.
    ///
    /// @param fallback created if it is needed
    /// @return false if libraries cannot be loaded from `fallback` either
    public static boolean unpackWhereTheyCanBeLoaded(Path fallback) {
        return unpackWhereTheyCanBeLoaded(temporaryDirectory(), fallback);
    }

    static boolean unpackWhereTheyCanBeLoaded(Path temporary, Path fallback) {
        boolean isChosenByUser = DIRECTORY_PROPERTIES.stream().anyMatch(name -> System.getProperty(name) != null);
        if (isChosenByUser || allowsExecution(temporary)) return true;
        try {
            Files.createDirectories(fallback);
        } catch (IOException e) {
            LOG.debug("{} cannot be created", fallback, e);
        }
        if (!allowsExecution(fallback)) return false;
        for (var name : DIRECTORY_PROPERTIES) System.setProperty(name, fallback.toString());
        return true;
    }

    /// The directory for temporary files.
    public static Path temporaryDirectory() {
        return Path.of(Objects.requireNonNull(System.getProperty("java.io.tmpdir")));
    }

    /// Whether files in `directory` can be executed and loaded as libraries. The owner's permission to execute the
    /// file does not count on a file system that is mounted `noexec`.
    private static boolean allowsExecution(Path directory) {
        var permissions = PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------"));
        try {
            var probe = Files.createTempFile(directory, "millrace", ".probe", permissions);
            try {
                return Files.isExecutable(probe);
            } finally {
                Files.delete(probe);
            }
        } catch (IOException e) {
            LOG.debug("nothing can be unpacked in {}", directory, e);
            return false;
        }
    }
}
