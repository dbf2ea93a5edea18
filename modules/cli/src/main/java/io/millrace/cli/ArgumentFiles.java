package io.millrace.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.model.UserText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// Checks the files that arguments such as `@FILE` name. picocli replaces such an argument by the words in the file,
/// and would take a byte-order mark for a part of the first word: `--bootstrap` would become a value.
final class ArgumentFiles {

    private static final int HEAD_BYTES = 1 << 10;

    private ArgumentFiles() {}

    /// Explains the first file that picocli would misread; empty if there is none.
    static Optional<String> findUnreadable(List<String> arguments) {
        for (var argument : arguments)
            if (argument.startsWith("@") && hasOtherEncoding(argument.substring(1)))
                return Optional.of(argument + ": save this file of arguments as UTF-8 without a byte-order mark"
                        + (arguments.getFirst().equals("produce") ? "; to send it as a record, use --file" : ""));
        return Optional.empty();
    }

    private static boolean hasOtherEncoding(String name) {
        try {
            var file = Path.of(name);
            if (!Files.isRegularFile(file)) return false; // a pipe can be read only once
            try (var in = Files.newInputStream(file)) {
                var head = in.readNBytes(HEAD_BYTES);
                return new String(head, UTF_8).startsWith(UserText.MARK)
                        || UserText.wideEncoding(head).isPresent();
            }
        } catch (IOException | InvalidPathException _) {
            return false; // then picocli takes the argument as it is
        }
    }
}
