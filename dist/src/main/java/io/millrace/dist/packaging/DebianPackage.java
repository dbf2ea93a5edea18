package io.millrace.dist.packaging;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.zip.GZIPOutputStream;
import org.apache.commons.compress.archivers.ar.ArArchiveEntry;
import org.apache.commons.compress.archivers.ar.ArArchiveOutputStream;

/// A package for Debian, Ubuntu and their relatives. Its service runs as the user `millrace`, with data in
/// `/var/lib/millrace`, which stays when the package is removed.
final class DebianPackage {

    private static final String HOME = "usr/lib/millrace";

    /// Files that users edit: an upgrade keeps their changes.
    private static final String CONFIGURATION_FILES = """
            /etc/default/millrace
            /etc/millrace/millrace.properties
            """;

    private final Path distribution;
    private final Path templates;
    private final FileTime time;

    /// @param distribution with a Java runtime
    /// @param templates    the directory `debian`
    /// @param time         the modification time of all files
    DebianPackage(Path distribution, Path templates, FileTime time) {
        this.distribution = distribution;
        this.templates = templates;
        this.time = time;
    }

    /// Writes `millrace_VERSION_ARCHITECTURE.deb`.
    Path write(Path directory, String version) throws IOException {
        var architecture = Architecture.current().debianName();
        var files = files();
        var deb = directory.resolve("millrace_%s_%s.deb".formatted(version, architecture));
        var data = Files.createTempFile(directory, "data", ".tar.gz");
        try (var out = new ArArchiveOutputStream(Files.newOutputStream(deb))) {
            try (var compressed = new GZIPOutputStream(Files.newOutputStream(data))) {
                files.writeTar(compressed, "./");
            }
            add(out, "debian-binary", "2.0\n".getBytes(US_ASCII));
            add(out, "control.tar.gz", control(version, architecture, files.sizeBytes()));
            out.putArchiveEntry(entry("data.tar.gz", Files.size(data)));
            Files.copy(data, out);
            out.closeArchiveEntry();
        } finally {
            Files.delete(data);
        }
        return deb;
    }

    private PackageFiles files() throws IOException {
        var files = new PackageFiles(time);
        for (var name : List.of("aot", "bin", "lib", "runtime"))
            files.copy(distribution.resolve(name), HOME + "/" + name);
        files.link("usr/bin/millrace", "../lib/millrace/bin/millrace");
        files.copy(distribution.resolve("completion/millrace.bash"), "usr/share/bash-completion/completions/millrace");
        files.copy(distribution.resolve("completion/_millrace"), "usr/share/zsh/vendor-completions/_millrace");
        for (var name : List.of("CHANGELOG.md", "deploy", "docs", "examples"))
            files.copy(distribution.resolve(name), "usr/share/doc/millrace/" + name);
        files.text(
                "usr/share/doc/millrace/copyright",
                Files.readString(distribution.resolve("NOTICE")) + "\n"
                        + Files.readString(distribution.resolve("LICENSE")));
        files.copy(templates.resolve("millrace.service"), "usr/lib/systemd/system/millrace.service");
        files.copy(templates.resolve("millrace.properties"), "etc/millrace/millrace.properties");
        files.copy(templates.resolve("millrace.default"), "etc/default/millrace");
        return files;
    }

    private byte[] control(String version, String architecture, long sizeBytes) throws IOException {
        var control = new PackageFiles(time);
        control.text("control", """
                Package: millrace
                Version: %s
                Architecture: %s
                Maintainer: The Millrace developers
                Installed-Size: %d
                Depends: adduser, init-system-helpers, libc6
                Section: net
                Priority: optional
                Description: message broker that speaks Kafka's protocol
                 Unmodified Kafka clients produce and consume, with consumer groups and
                 transactions. A node is one process; several nodes form a replicated
                 cluster without any other system.
                """.formatted(version, architecture, sizeBytes / 1_024));
        control.text("conffiles", CONFIGURATION_FILES);
        for (var script : List.of("postinst", "prerm", "postrm"))
            control.program(script, Files.readString(templates.resolve(script)));
        var bytes = new ByteArrayOutputStream();
        try (var compressed = new GZIPOutputStream(bytes)) {
            control.writeTar(compressed, "./");
        }
        return bytes.toByteArray();
    }

    private void add(ArArchiveOutputStream out, String name, byte[] content) throws IOException {
        out.putArchiveEntry(entry(name, content.length));
        out.write(content);
        out.closeArchiveEntry();
    }

    private ArArchiveEntry entry(String name, long size) {
        return new ArArchiveEntry(name, size, 0, 0, 0100644, time.toMillis() / 1_000);
    }
}
