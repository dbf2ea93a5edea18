package io.millrace.link.connection;

import io.millrace.model.NameText;
import org.jspecify.annotations.Nullable;

/// Prepares the texts of a source for logs and terminals.
public final class SourceText {

    private static final int MAX_CHARS = 300;

    private SourceText() {}

    /// The beginning of a text, on one line and without control characters.
    public static String excerpt(@Nullable String text) {
        if (text == null) return "no reason given";
        var start = text.length() > MAX_CHARS ? text.substring(0, MAX_CHARS) + "..." : text;
        return NameText.printable(start);
    }
}
