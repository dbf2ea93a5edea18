package io.millrace.acceptance;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// Runs a Java program from its source file, with a class path of its own.
///
/// @param source the only source file of the program
/// @param jars   directory of its libraries
record SourceProgram(Path source, Path jars) {

    /// A program below `src/test`, whose libraries the build has copied to `target`.
    static SourceProgram of(String source, String jars) {
        return new SourceProgram(Path.of("src", "test", source).toAbsolutePath(), Programs.jars(jars));
    }

    ChildProcess start(List<String> arguments, Map<String, String> environment) {
        var command = new ArrayList<>(List.of(JavaHome.java(), "-Xmx256m", "-XX:+UseSerialGC"));
        command.addAll(List.of("-XX:TieredStopAtLevel=1", "--enable-native-access=ALL-UNNAMED"));
        command.addAll(
                List.of("--sun-misc-unsafe-memory-access=allow", "-Dorg.slf4j.simpleLogger.defaultLogLevel=warn"));
        command.addAll(List.of("-cp", jars + "/*", source.toString()));
        command.addAll(arguments);
        return ChildProcess.start(source.getFileName().toString(), Path.of("."), command, environment);
    }
}
