package io.millrace.dist.packaging;

import io.millrace.dist.BuildException;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.List;
import java.util.zip.GZIPOutputStream;

/// Builds all packages from a distribution: `mvn -Ppackages package`.
public final class Packages {

    private Packages() {}

    /// Progress goes to standard output. Exits with 1 if a package cannot be built.
    ///
    /// @param arguments the module `dist`, the distribution, the directory for the packages, and the version; then,
    ///     for a [Release], the time of its commit in seconds since 1970
    public static void main(String[] arguments) throws IOException, InterruptedException {
        var module = Path.of(arguments[0]);
        var distribution = Path.of(arguments[1]);
        var directory = Path.of(arguments[2]).toAbsolutePath();
        var version = arguments[3];
        try {
            if (arguments.length == 4) build(module, distribution, directory, version);
            else
                new Release(version, FileTime.from(Instant.ofEpochSecond(Long.parseLong(arguments[4]))))
                        .write(module, distribution, directory);
        } catch (BuildException e) {
            System.err.println("[ERROR] " + e.getMessage());
            System.exit(1);
        }
    }

    /// Builds packages with start-up caches.
    ///
    /// @param module       the module `dist`, with the templates of the packages
    /// @param distribution without a Java runtime
    /// @param directory    for the packages
    public static void build(Path module, Path distribution, Path directory, String version)
            throws IOException, InterruptedException {
        var home = directory.resolve("millrace-" + version);
        var time = FileTime.from(Instant.ofEpochSecond(Instant.now().getEpochSecond()));
        BundledDistribution.create(distribution, home, time);
        BundledDistribution.addStartupCaches(home);
        write(module, home, directory, version, time);
    }

    /// Writes the packages that contain Java.
    ///
    /// @param home the distribution with its runtime
    /// @return the Debian packages of which the image has files
    static List<DebianLibraries.Source> write(Path module, Path home, Path directory, String version, FileTime time)
            throws IOException, InterruptedException {
        var name = "millrace-" + version;
        archive(
                home,
                name,
                time,
                directory.resolve("%s-linux-%s.tar.gz"
                        .formatted(name, Architecture.current().imageName())));
        report(new DebianPackage(home, module.resolve("src/main/packaging/debian"), time).write(directory, version));
        var work = Files.createTempDirectory(directory, "image");
        try {
            report(new ContainerImage(home, module.resolve("src/main/packaging/image"), work, time)
                    .write(directory, version));
            return DebianLibraries.sources(work);
        } finally {
            BundledDistribution.deleteAll(work);
        }
    }

    /// Writes a compressed archive that has `source` as the directory `name`.
    static void archive(Path source, String name, FileTime time, Path archive) throws IOException {
        var files = new PackageFiles(time);
        files.copy(source, name);
        try (var out = new GZIPOutputStream(new BufferedOutputStream(Files.newOutputStream(archive)))) {
            files.writeTar(out, "");
        }
        report(archive);
    }

    private static void report(Path file) throws IOException {
        System.out.println("%s: %d MB".formatted(file, Files.size(file) / 1_000_000));
    }
}
