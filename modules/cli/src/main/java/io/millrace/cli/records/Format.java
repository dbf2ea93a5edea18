package io.millrace.cli.records;

import io.millrace.cli.command.CommandException;
import io.millrace.config.SpellingSuggestion;
import java.util.List;
import java.util.Locale;

/// The format in which records are read or printed: the option `--format`.
sealed interface Format {

    List<String> NAMES = List.of("text", "json", "hex", "base64");

    /// One JSON object per line.
    record JsonLines() implements Format {}

    /// The value, and optionally the key, in one of the codecs.
    record Plain(Codec codec) implements Format {}

    /// A template with placeholders such as `%v`; see [Template].
    record Templated(Template template) implements Format {}

    /// Parses the name of a format, or a template: any text that contains a `%`.
    static Format parse(String text) throws CommandException {
        if (text.contains("%")) return new Templated(Template.parse(text));
        return switch (text.toLowerCase(Locale.ROOT)) {
            case "json" -> new JsonLines();
            case "text" -> new Plain(Codec.TEXT);
            case "hex" -> new Plain(Codec.HEX);
            case "base64" -> new Plain(Codec.BASE64);
            default ->
                throw CommandException.usage(
                        "unknown format '" + text + "'",
                        SpellingSuggestion.suggestWord(text, NAMES)
                                .map(near -> "did you mean: " + near)
                                .orElse("formats: " + String.join(", ", NAMES)
                                        + "; for produce also csv; for consume also a template with %v"));
        };
    }
}
