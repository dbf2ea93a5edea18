package io.millrace.wire;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Objects;
import java.util.Properties;
import org.jspecify.annotations.Nullable;

/// Which build of Millrace a process runs. Nodes report it with [BuildInfoField].
///
/// @param version such as `0.3.0`
/// @param commit  the beginning of the id of the commit that was checked out; `unknown` if the sources were not in
///                a Git repository, and null for [#OLDER_RELEASE]
public record BuildInfo(String version, @Nullable String commit) {

    /// Stands for the releases that do not report their build.
    public static final BuildInfo OLDER_RELEASE = new BuildInfo("0.2 or older", null);

    /// The build of this process.
    public static final BuildInfo CURRENT = load();

    /// For example `0.3.0 (commit 8d61433b52)`.
    public String format() {
        return commit == null ? version : version + " (commit " + commit + ")";
    }

    private static BuildInfo load() {
        var properties = new Properties();
        try (var in = Objects.requireNonNull(BuildInfo.class.getResourceAsStream("build.properties"))) {
            properties.load(in);
        } catch (IOException e) {
            throw new UncheckedIOException("the version of this program cannot be read", e);
        }
        return new BuildInfo(properties.getProperty("version", "unknown"), properties.getProperty("commit", "unknown"));
    }
}
