package io.millrace.lint;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/// A program that has run.
///
/// @param output standard output and standard error
record Program(int exitCode, String output) {

    /// Runs a program to its end.
    static Program run(ProcessBuilder program) throws IOException, InterruptedException {
        var process = program.redirectErrorStream(true).start();
        process.getOutputStream().close();
        var output = new String(process.getInputStream().readAllBytes(), UTF_8);
        return new Program(process.waitFor(), output);
    }

    static Program run(Path directory, List<String> command) throws IOException, InterruptedException {
        return run(new ProcessBuilder(command).directory(directory.toFile()));
    }

    /// The output of git, which must succeed.
    static String git(Path checkout, String arguments) throws IOException, InterruptedException {
        var git = run(checkout, List.of(("git " + arguments).split(" ", -1)));
        if (git.exitCode != 0) throw new IOException("git " + arguments + ": " + git.output);
        return git.output;
    }

    static void commitAll(Path checkout) throws IOException, InterruptedException {
        git(checkout, "add --all");
        git(checkout, "-c user.name=test -c user.email=test@example.com commit --no-gpg-sign --allow-empty -m test");
    }
}
