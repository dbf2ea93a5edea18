package io.millrace.test;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// One run of a node. Its output is appended to a file in the node's directory.
final class NodeProcess {

    private static final String READY_MESSAGE = " is ready for Kafka clients ";

    /// How the JVM marks its complaints about a start-up cache.
    private static final String CACHE_REFUSAL = "[error][aot]";

    /// Paths are relative, since these options cannot have blanks.
    private static final String JVM_OPTIONS = String.join(
            " ",
            "-ea -Djava.io.tmpdir=. -Xlog:aot*=error -XX:+UnlockDiagnosticVMOptions -XX:+IgnoreUnrecognizedVMOptions",
            // tests are too short for the optimising compiler, and for compiling in advance
            "-XX:TieredStopAtLevel=1 -XX:-AOTReplayTraining",
            // fewer page faults and collections during the start
            "-XX:ArchiveRelocationMode=0 -XX:+UseTransparentHugePages -Xms96m -Xmn64m -Xmx512m");

    static final String CACHE_FILE = "node.aot";

    private final Installation installation;
    private final Path log;
    private final int earlierLogChars;
    private final Process process;

    /// @param isTraining whether the JVM writes [#CACHE_FILE] when it ends
    NodeProcess(
            Installation installation, Workspace workspace, Path directory, List<String> options, boolean isTraining)
            throws IOException {
        this.installation = installation;
        this.log = directory.resolve("node.log");
        this.earlierLogChars = Files.exists(log) ? log().length() : 0;
        var command = new ArrayList<>(List.of("/bin/sh", installation.launcher().toString(), "start"));
        command.addAll(options);
        var builder = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
        var environment = builder.environment();
        // these are meant for the test's JVM, or for the developer's own cluster
        environment.keySet().removeAll(List.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS"));
        environment.keySet().removeIf(name -> name.startsWith("MILLRACE_") && !name.equals("MILLRACE_JDK_DIRS"));
        if (Runtime.version().feature() >= 25) environment.put("JAVA_HOME", System.getProperty("java.home"));
        environment.put("MILLRACE_AOT", "off");
        environment.put(
                "MILLRACE_JVM_OPTS",
                JVM_OPTIONS + (isTraining ? " -XX:AOTCacheOutput=" + CACHE_FILE : linkCache(directory)));
        this.process = workspace.start(builder);
    }

    /// Returns the option with which the JVM uses the cache, if there is an intact cache.
    private String linkCache(Path directory) throws IOException {
        if (!StartupCache.isIntact(installation.startupCache())) return "";
        var link = directory.resolve(CACHE_FILE);
        if (!Files.isSymbolicLink(link)) Files.createSymbolicLink(link, installation.startupCache());
        return " -XX:AOTCache=" + CACHE_FILE;
    }

    /// Waits until clients can connect. Deletes a cache that does not fit any more, as after an update of the JDK.
    void awaitReady() throws IOException {
        try {
            Polling.until("a node", () -> !process.isAlive() || currentLog().contains(READY_MESSAGE));
        } catch (MillraceException e) {
            throw new MillraceException("a node is not ready:\n" + currentLog(), e);
        }
        if (!process.isAlive()) throw new MillraceException("a node did not start:\n" + currentLog());
        if (currentLog().contains(CACHE_REFUSAL)) Files.deleteIfExists(installation.startupCache());
    }

    private String currentLog() {
        return log().substring(earlierLogChars);
    }

    /// The output of this run and of earlier runs.
    String log() {
        try {
            return new String(Files.readAllBytes(log), UTF_8);
        } catch (IOException e) {
            throw new MillraceException("cannot read the log of a node", e);
        }
    }

    boolean isAlive() {
        return process.isAlive();
    }

    /// @param name such as `STOP`
    void signal(String name) {
        if (!process.isAlive()) return;
        try {
            var kill = new ProcessBuilder("/bin/sh", "-c", "kill -s " + name + " " + process.pid()).start();
            Polling.until("the signal " + name, () -> !kill.isAlive());
        } catch (IOException e) {
            throw new MillraceException("cannot send the signal " + name, e);
        }
    }

    void awaitExit() {
        Polling.until("the end of a node", () -> !process.isAlive());
    }
}
