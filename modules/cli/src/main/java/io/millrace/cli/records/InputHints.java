package io.millrace.cli.records;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.cli.command.InputLines;
import io.millrace.model.UserText;
import java.io.File;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/// Recognises input of `produce` that is valid, but probably does not give the records that the user wants.
final class InputHints {

    /// Only so much of a line is looked at.
    private static final int HEAD_BYTES = 1 << 10;

    private static final Pattern FILE_NAME = Pattern.compile("@?\\S+\\.(json|jsonl|ndjson|csv|tsv|txt|xml|ya?ml|bin)");

    private InputHints() {}

    /// A warning if values are the words or the name of a file, as for curl's `@FILE`.
    ///
    /// @param typed the command line before files of arguments were read
    static Optional<String> ofValues(String topic, List<String> values, List<String> typed) {
        var argumentFile = typed.stream()
                .filter(word -> word.startsWith("@") && new File(word.substring(1)).exists())
                .reduce((_, last) -> last);
        // a file that also has the topic is meant as a file of arguments
        if (argumentFile.isPresent() && typed.contains(topic) && !typed.containsAll(values))
            return argumentFile.map(word -> "%s is a file of arguments, so each word in it is a record; %s"
                    .formatted(word, advice(word.substring(1))));
        if (values.size() != 1 || !FILE_NAME.matcher(values.getFirst()).matches()) return Optional.empty();
        var name = values.getFirst();
        if (name.startsWith("@"))
            return Optional.of("the value is the text '%s'; %s".formatted(name, advice(name.substring(1))));
        return new File(name).isFile()
                ? Optional.of("the value is the name '%s'; %s".formatted(name, advice(name)))
                : Optional.empty();
    }

    private static String advice(String file) {
        return "to send the contents as one record, use --file " + file;
    }

    /// Warns if the first of these lines, which are sent byte for byte, is from a text file of another system.
    static InputLines watchRaw(InputLines lines, Consumer<String> warnings) {
        return lines.watchWhile(line -> {
            ofLine(line).ifPresent(warnings);
            return false;
        });
    }

    /// Warns of the first line of a text file that is not UTF-8. The bytes do not tell their code page.
    static InputLines watchText(InputLines lines, Consumer<String> warnings) {
        return lines.watchWhile(line -> {
            if (Codec.utf8(line) != null) return true;
            warnings.accept("line %d is not UTF-8, and is sent as it is; save the file as UTF-8, or convert it"
                            .formatted(lines.number())
                    + " first, as with: iconv -f windows-1252 -t utf-8");
            return false;
        });
    }

    private static Optional<String> ofLine(byte[] line) {
        var head = Arrays.copyOf(line, Math.min(line.length, HEAD_BYTES));
        var wide = UserText.wideEncoding(head);
        if (wide.isPresent()) return Optional.of(textFile("is in " + wide.get()));
        var text = new String(head, UTF_8);
        if (text.chars().anyMatch(UserText::isBinary)) return Optional.empty();
        if (text.startsWith(UserText.MARK)) return Optional.of(textFile("begins with a byte-order mark"));
        boolean hasCr = text.indexOf('\r') >= 0 || (line.length > 0 && line[line.length - 1] == '\r');
        return hasCr ? Optional.of(textFile("has CR in its line ends")) : Optional.empty();
    }

    private static String textFile(String finding) {
        return "the input %s, and is sent byte for byte; to read it as text, use --text-file".formatted(finding);
    }
}
