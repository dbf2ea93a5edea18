package io.millrace.acceptance;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// A release of kafka-clients. Runs a program of `acceptance.client` with it, in a JVM of its own.
enum JavaClient {
    V2_1("2.1.1"),
    V2_8("2.8.2"),
    V3_9("3.9.1"),
    V4_4("4.4.0");

    private final String version;

    JavaClient(String version) {
        this.version = version;
    }

    @Override
    public String toString() {
        return "kafka-clients " + version;
    }

    /// Starts a program; `settings` become its `name=value` arguments.
    ChildProcess start(String program, BrokerProcess broker, Map<String, String> settings) {
        return start(program, broker.bootstrap(), settings);
    }

    ChildProcess start(String program, String bootstrap, Map<String, String> settings) {
        var arguments = new ArrayList<>(List.of("bootstrap=" + bootstrap));
        settings.forEach((name, value) -> arguments.add(name + "=" + value));
        return start(program, arguments);
    }

    ChildProcess start(String program, List<String> arguments) {
        var command =
                new ArrayList<>(List.of(JavaHome.java(), "-Xmx192m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"));
        command.addAll(List.of("--enable-native-access=ALL-UNNAMED", "--sun-misc-unsafe-memory-access=allow"));
        command.add("-Dorg.slf4j.simpleLogger.defaultLogLevel=warn");
        command.addAll(List.of("-cp", classPath(), "io.millrace.acceptance.client." + program));
        command.addAll(arguments);
        return ChildProcess.start(this + " " + program, Path.of("."), command);
    }

    /// The newest client is on the class path of the tests. Older ones have a directory of jars each.
    private String classPath() {
        if (this == V4_4) return System.getProperty("java.class.path");
        var target = Path.of(System.getProperty("acceptance.target", "target")).toAbsolutePath();
        return target.resolve("test-classes") + ":" + Programs.jars("old-clients/" + version) + "/*";
    }
}
