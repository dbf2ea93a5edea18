package io.millrace.acceptance;

import io.millrace.acceptance.client.ConsumeProgram;
import io.millrace.acceptance.client.ProduceProgram;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// A release of kafka-clients. Runs a program of `acceptance.client` with it.
enum JavaClient {
    V2_1("2.1.1"),
    V2_8("2.8.2"),
    V3_9("3.9.1"),
    V4_4("4.4.0");

    /// The programs that start often. With the newest release, they run in this JVM.
    private static final Map<String, ProgramThread.Program> IN_THREADS =
            Map.of("ProduceProgram", ProduceProgram::run, "ConsumeProgram", ConsumeProgram::run);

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
        var arguments = arguments(bootstrap, settings);
        var main = this == V4_4 ? IN_THREADS.get(program) : null;
        if (main == null) return start(program, arguments);
        return new ChildProcess(this + " " + program, new ProgramThread(main, arguments));
    }

    /// Starts a program in a JVM of its own, so that the test can kill it.
    ChildProcess startProcess(String program, BrokerProcess broker, Map<String, String> settings) {
        return start(program, arguments(broker.bootstrap(), settings));
    }

    private static List<String> arguments(String bootstrap, Map<String, String> settings) {
        var arguments = new ArrayList<>(List.of("bootstrap=" + bootstrap));
        settings.forEach((name, value) -> arguments.add(name + "=" + value));
        return arguments;
    }

    ChildProcess start(String program, List<String> arguments) {
        var command = JavaHome.quickJava("-Xmx192m");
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
