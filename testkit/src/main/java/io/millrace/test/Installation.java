package io.millrace.test;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedInputStream;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Objects;
import java.util.zip.ZipInputStream;

/// The distribution of this library, unpacked once into the user's cache directory.
record Installation(Path home) {

    /// The system property with another directory for installations.
    private static final String CACHE_PROPERTY = "millrace.test.cache";

    /// Unpacks the distribution if necessary. Several JVMs may do that at the same time.
    static synchronized Installation get() throws IOException {
        if (File.separatorChar != '/') throw new MillraceException("Millrace does not run on Windows: use WSL 2");
        var cache = cacheDirectory();
        var home = cache.resolve(checksum());
        if (Files.exists(home)) return new Installation(home);
        try (var workspace = new Workspace(Files.createDirectories(cache))) {
            var unpacked = workspace.directory().resolve("home");
            unpack(unpacked);
            Files.move(unpacked, home, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            if (!Files.exists(home))
                throw new MillraceException(
                        "cannot unpack into %s (-D%s=DIR names another directory)".formatted(cache, CACHE_PROPERTY), e);
        }
        return new Installation(home);
    }

    private static Path cacheDirectory() {
        var caches = System.getenv().getOrDefault("XDG_CACHE_HOME", "");
        if (caches.isEmpty()) caches = System.getProperty("user.home") + "/.cache";
        return Path.of(System.getProperty(CACHE_PROPERTY, caches + "/millrace/test"))
                .toAbsolutePath();
    }

    private static String checksum() throws IOException {
        try (var in = resource("distribution.zip.SHA-256")) {
            return new String(in.readNBytes(16), UTF_8);
        }
    }

    private static void unpack(Path directory) throws IOException {
        try (var zip = new ZipInputStream(new BufferedInputStream(resource("distribution.zip")))) {
            for (var entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                if (entry.isDirectory()) continue;
                var file = directory.resolve(entry.getName());
                Files.createDirectories(Objects.requireNonNull(file.getParent()));
                Files.copy(zip, file);
            }
        }
    }

    private static InputStream resource(String name) {
        return Objects.requireNonNull(Installation.class.getResourceAsStream(name), "millrace-test lacks " + name);
    }

    Path launcher() {
        return home.resolve("bin/millrace");
    }

    /// Where the [StartupCache] for the JDK of this test is.
    Path startupCache() {
        int jdk =
                Objects.hash(System.getProperty("java.home"), Runtime.version().toString(), processorOfCache());
        return home.resolve("node-%08x.aot".formatted(jdk));
    }

    /// The launcher keeps machine code out of the caches of JDK 25. Unless this JVM is that JDK, the nodes may run on a
    /// later one, whose cache must not move to a processor with other instructions.
    private static String processorOfCache() {
        if (Runtime.version().feature() == 25) return "";
        try (var lines = Files.lines(Path.of("/proc/cpuinfo"))) {
            return lines.filter(line -> line.matches("(flags|[Ff]eatures|isa).*"))
                    .findFirst()
                    .orElse("");
        } catch (IOException e) {
            return System.getProperty("os.arch"); // not Linux
        }
    }
}
