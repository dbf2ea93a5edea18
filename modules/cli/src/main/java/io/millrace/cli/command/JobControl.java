package io.millrace.cli.command;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;

/// Tells a command that a person has typed from a command of a script that has a terminal.
///
/// An interactive shell runs each command in a new process group, and makes that the terminal's foreground group.
/// A command of a script stays in the group of the script, and a command of `ssh -t` leads the session.
final class JobControl {

    /// The command line of a shell without a script and without `-c`. `sudo`, the init process of a container and
    /// a script with `set -m` also make foreground groups.
    private static final Pattern INTERACTIVE_SHELL =
            Pattern.compile("[^\0]*sh[-.0-9]*\0(--(rcfile|init-file)\0[^\0]*\0|[-+][^\0]*\0|\0)*+");

    private JobControl() {}

    /// Whether this process is the foreground job of an interactive shell; false in doubt.
    ///
    /// @param proc where Linux describes its processes
    static boolean isTypedCommand(Path proc) {
        try {
            var self = Status.read(proc.resolve("self"));
            if (self.id() != self.group() || self.group() != self.foregroundGroup()) return false;
            var parent = proc.resolve(Long.toString(self.parent()));
            return Status.read(parent).session() == self.session()
                    && INTERACTIVE_SHELL.matcher(text(parent, "cmdline")).matches();
        } catch (IOException _) {
            // The system has no /proc, or the parent is hidden or outside of the container.
            return false;
        }
    }

    private static String text(Path process, String file) throws IOException {
        return Files.readString(process.resolve(file), StandardCharsets.ISO_8859_1);
    }

    private record Status(long id, long parent, long group, long session, long foregroundGroup) {

        /// The file is `id (name) state parent group session terminal foreground ...`. A name has any characters.
        static Status read(Path process) throws IOException {
            var fields = text(process, "stat").replaceFirst("(?s) \\(.*\\)", "").split(" ", -1);
            if (fields.length < 7) throw new IOException(process + " is not described as on Linux");
            return new Status(
                    Long.parseLong(fields[0]),
                    Long.parseLong(fields[2]),
                    Long.parseLong(fields[3]),
                    Long.parseLong(fields[4]),
                    Long.parseLong(fields[6]));
        }
    }
}
