package io.millrace.acceptance;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// Finds the commands of the JDK: child processes run on the same JVM as the tests.
final class JavaHome {

    private JavaHome() {}

    static String java() {
        return Path.of(System.getProperty("java.home"), "bin", "java").toString();
    }

    /// The beginning of a command for another program than Millrace, with the options that start it fastest.
    static List<String> quickJava(String... options) {
        var command =
                new ArrayList<>(List.of(java(), "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-XX:-UsePerfData"));
        command.addAll(List.of("-XX:+UnlockDiagnosticVMOptions", "-XX:-BytecodeVerificationRemote"));
        command.addAll(List.of("--enable-native-access=ALL-UNNAMED", "--sun-misc-unsafe-memory-access=allow"));
        command.add("-Dorg.slf4j.simpleLogger.defaultLogLevel=warn");
        command.addAll(List.of(options));
        return command;
    }

    static String javac() {
        return Path.of(System.getProperty("java.home"), "bin", "javac").toString();
    }
}
