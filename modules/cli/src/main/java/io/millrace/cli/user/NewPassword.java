package io.millrace.cli.user;

import io.millrace.cli.command.CommandContext;
import io.millrace.cli.command.CommandException;
import io.millrace.cli.command.ErrorExplanation;
import io.millrace.cli.command.InputLines;
import io.millrace.client.security.Users;
import io.millrace.model.UserText;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The option `--password-file`, and what replaces it: a prompt, or else the first line of standard input. There
/// is no option for the password itself, because other users of the machine can see command lines.
final class NewPassword {

    private static final int MAX_LINE_BYTES = 1 << 20;

    @Option(
            names = "--password-file",
            paramLabel = "FILE",
            description =
                    "Read the password from the first line of this file. Default: ask for it, or in a script read "
                            + "it from standard input.")
    private @Nullable Path file;

    /// @throws CommandException when there is none, or it is too short
    @SuppressWarnings("SystemConsoleNull") // since Java 25 it is null again without a terminal
    String read(CommandContext context, String user) throws CommandException, IOException {
        var console = System.console();
        String password;
        if (file != null) password = readFile(file);
        else if (context.isInputTerminal() && console != null) {
            char[] typed = console.readPassword("Password for %s: ", user);
            char[] repeated = console.readPassword("The same again: ");
            if (!Arrays.equals(typed, repeated)) throw CommandException.usage("the passwords are not the same");
            password = typed == null ? "" : new String(typed);
        } else password = readInput(context.in());
        var weakness = Users.weaknessOf(password);
        if (weakness.isPresent())
            throw CommandException.usage(
                    weakness.get(), "in a script: echo \"$PASSWORD\" | millrace user ..., or --password-file FILE");
        return password;
    }

    private static String firstLine(byte[] text) throws IOException {
        return UserText.decode(text).lines().findFirst().orElse("");
    }

    static String readInput(InputStream in) throws CommandException, IOException {
        var line = InputLines.open(in).next(MAX_LINE_BYTES);
        return line == null ? "" : firstLine(line);
    }

    static String readFile(Path file) throws CommandException {
        try {
            return firstLine(Files.readAllBytes(file));
        } catch (IOException e) {
            throw ErrorExplanation.ofFile(e, file);
        }
    }
}
