package io.millrace.acceptance;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.stream.Collectors.joining;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.stream.Stream;

/// The result of a command that a shell script ran with the launcher on a pseudo-terminal, as under `ssh -t`.
///
/// @param hasAsked whether it stopped at a question, where an unattended script would hang
/// @param lines    standard output and standard error, as the terminal shows them
record TerminalRun(int exitCode, boolean hasAsked, List<String> lines) {

    private static final String PROMPT = "[y/N]";

    /// Runs a command with the cluster at `bootstrap`. A question gets a yes, so that the state is the same
    /// afterwards whether it was asked or not. Nothing else is typed: any other wait for input ends in a timeout.
    ///
    /// @param directory for the script and the log of the terminal
    static TerminalRun at(String bootstrap, Path directory, List<String> arguments) throws IOException {
        var line = Stream.concat(Stream.of(Millrace.launcher().toString()), arguments.stream())
                .map(word -> "'" + word.replace("'", "'\\''") + "'")
                .collect(joining(" "));
        Files.writeString(directory.resolve("deploy.sh"), line + "\nexit $?\n");
        var screen = Files.writeString(directory.resolve("screen"), "");
        var environment = new HashMap<>(new Millrace().environment());
        environment.put("MILLRACE_BOOTSTRAP", bootstrap);
        environment.put("XDG_STATE_HOME", directory.resolve("state").toString());
        environment.put("SHELL", "/bin/sh");
        var command = List.of(Programs.find("script", "bsdutils"), "-qefc", "sh deploy.sh", screen.toString());
        try (var terminal = ChildProcess.start(line, directory, command, environment)) {
            Await.until("the end of " + line + ", or a question", () -> !terminal.isAlive() || showsPrompt(screen));
            boolean hasAsked = showsPrompt(screen);
            if (hasAsked) terminal.writeLine("y");
            return new TerminalRun(terminal.awaitExit(Await.DEFAULT_TIMEOUT), hasAsked, terminal.lines());
        }
    }

    /// A prompt ends no line, so the lines of the process do not have it yet. The log may end within a character.
    private static boolean showsPrompt(Path screen) throws IOException {
        return Files.readString(screen, ISO_8859_1).contains(PROMPT);
    }
}
