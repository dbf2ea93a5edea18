package io.millrace.dist.packaging;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.util.Comparator;
import java.util.List;
import java.util.Set;

/// A distribution that needs no installed Java: it contains a runtime, and may have start-up caches for it.
final class BundledDistribution {

    /// What a node and the commands use of the JDK, and what operators need to look into a running node.
    private static final List<String> MODULES = List.of(
            "java.base",
            "java.instrument",
            "java.logging",
            "java.management",
            "java.naming",
            "java.net.http",
            "java.security.jgss",
            "java.security.sasl",
            "java.sql",
            "java.xml",
            "jdk.httpserver",
            "jdk.jcmd",
            "jdk.jfr",
            "jdk.management",
            "jdk.management.agent",
            "jdk.naming.dns",
            "jdk.net",
            "jdk.security.auth",
            "jdk.security.jgss",
            "jdk.unsupported");

    /// What a build or earlier starts leave in a distribution, and no user needs.
    private static final Set<String> LEFT_OUT = Set.of(".built", "aot", "runtime");

    private BundledDistribution() {}

    /// Makes it from a distribution without a runtime.
    ///
    /// @param home replaced if it is there
    /// @param time of the files in the packages: start-up caches are valid only for jars with the same time
    static void create(Path distribution, Path home, FileTime time) throws IOException, InterruptedException {
        deleteAll(home);
        copy(distribution, home, time);
        // The runtime is not compressed: the packages compress its classes together, which saves 6 MB more.
        var jdk = Path.of(System.getProperty("java.home"));
        Tool.run(
                home,
                jdk.resolve("bin/jlink").toString(),
                "--add-modules",
                String.join(",", MODULES),
                "--no-header-files",
                "--no-man-pages",
                "--output",
                home.resolve("runtime").toString());
        Files.createDirectory(home.resolve("aot"));
        addCompletion(home, "bash", "completion/millrace.bash");
        addCompletion(home, "zsh", "completion/_millrace");
    }

    private static void addCompletion(Path home, String shell, String file) throws IOException, InterruptedException {
        var launcher = home.resolve("bin/millrace").toString();
        Files.createDirectories(home.resolve(file).getParent());
        Files.writeString(home.resolve(file), Tool.output("env", "MILLRACE_AOT=off", launcher, "completion", shell));
    }

    /// Adds the JVM's archive of its own classes. It saves less time than start-up caches, but is reproducible.
    static void addJdkClassArchive(Path home) throws InterruptedException {
        // the collector and the heap must not depend on the machine that builds
        Tool.run(
                home,
                home.resolve("runtime/bin/java").toString(),
                "-Xshare:dump",
                "-Xlog:disable",
                "-XX:+UseCompactObjectHeaders",
                "-XX:+UseG1GC",
                "-Xms128m",
                "-Xmx128m");
    }

    static boolean hasStartupCaches(Path home) throws IOException {
        try (var caches = Files.list(home.resolve("aot"))) {
            return caches.findAny().isPresent();
        }
    }

    static void addStartupCaches(Path home) throws IOException, InterruptedException {
        Tool.run(
                home,
                "env",
                "MILLRACE_AOT=on",
                "MILLRACE_JVM_OPTS=",
                home.resolve("bin/millrace").toString(),
                "prepare");
        deleteTrainingLogs(home.resolve("aot"));
    }

    private static void copy(Path distribution, Path home, FileTime time) throws IOException {
        Files.createDirectories(home);
        try (var files = Files.walk(distribution)) {
            for (var file : files.toList()) {
                var relative = distribution.relativize(file);
                if (relative.toString().isEmpty()
                        || LEFT_OUT.contains(relative.getName(0).toString())) continue;
                Files.copy(file, home.resolve(relative), StandardCopyOption.COPY_ATTRIBUTES);
                Files.setLastModifiedTime(home.resolve(relative), time);
            }
        }
    }

    private static void deleteTrainingLogs(Path caches) throws IOException {
        try (var files = Files.list(caches)) {
            for (var file : files.toList()) if (!file.toString().endsWith(".aot")) Files.delete(file);
        }
    }

    static void deleteAll(Path directory) throws IOException {
        if (!Files.exists(directory)) return;
        try (var files = Files.walk(directory)) {
            for (var file : files.sorted(Comparator.reverseOrder()).toList()) Files.delete(file);
        }
    }
}
