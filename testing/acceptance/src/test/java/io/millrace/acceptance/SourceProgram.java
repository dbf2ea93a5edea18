package io.millrace.acceptance;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// Runs a Java program of one source file, with a class path of its own.
///
/// @param source the only source file of the program
/// @param jars   directory of its libraries
/// @param isCompiledOnce whether it is compiled for its first start; if not, it runs as `java Name.java`
record SourceProgram(Path source, Path jars, boolean isCompiledOnce) {

    /// The directory with the classes of each program that has been compiled.
    private static final Map<SourceProgram, Path> CLASSES = new ConcurrentHashMap<>();

    /// A program below `src/test`, whose libraries the build has copied to `target`.
    static SourceProgram of(String source, String jars) {
        return new SourceProgram(Path.of("src", "test", source).toAbsolutePath(), Programs.jars(jars), true);
    }

    /// A program that starts as its users start it.
    static SourceProgram example(Path source, Path jars) {
        return new SourceProgram(source, jars, false);
    }

    ChildProcess start(List<String> arguments, Map<String, String> environment) {
        var command = JavaHome.quickJava("-Xmx256m");
        if (isCompiledOnce)
            command.addAll(
                    List.of("-cp", CLASSES.computeIfAbsent(this, SourceProgram::compile) + ":" + jars + "/*", name()));
        else command.addAll(List.of("-cp", jars + "/*", source.toString()));
        command.addAll(arguments);
        return ChildProcess.start(name(), Path.of("."), command, environment);
    }

    private String name() {
        return source.getFileName().toString().replace(".java", "");
    }

    private Path compile() {
        var classes = Path.of(System.getProperty("acceptance.target", "target"), "programs", name())
                .toAbsolutePath();
        var command = new ArrayList<>(List.of(JavaHome.javac(), "-J-XX:+UseSerialGC", "-J-XX:TieredStopAtLevel=1"));
        command.addAll(List.of("-proc:none", "-d", classes.toString(), "-cp", jars + "/*", source.toString()));
        try (var javac = ChildProcess.start("javac " + name(), Path.of("."), command)) {
            javac.awaitSuccess();
        }
        return classes;
    }
}
