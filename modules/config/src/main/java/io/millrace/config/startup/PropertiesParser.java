package io.millrace.config.startup;

import java.util.ArrayList;
import java.util.List;

/// Parses property files with the syntax of `java.util.Properties`, and keeps the line number of every entry.
///
/// Comments begin with `#` or `!`. The name ends at the first `=`, `:` or blank. A backslash at the end of a line
/// continues it. A backslash before `t`, `n`, `r`, `f`, or before `u` and four hexadecimal digits, starts an
/// escape sequence; any other backslash is dropped.
public final class PropertiesParser {

    /// An entry `name=value`.
    ///
    /// @param line         the first line of the entry, from 1
    /// @param hasSeparator whether `=` or `:` separates name and value, and not only a blank, as in prose
    public record Entry(String name, String value, int line, boolean hasSeparator) {}

    /// A line that cannot be parsed.
    public record InvalidLine(int line, String message) {}

    private final List<Entry> entries = new ArrayList<>();
    private final List<InvalidLine> invalidLines = new ArrayList<>();

    private PropertiesParser() {}

    /// Parses the content of a file.
    public static PropertiesParser parse(String text) {
        var parser = new PropertiesParser();
        var lines = (text.startsWith("\uFEFF") ? text.substring(1) : text).split("\r\n|\r|\n", -1);
        for (int i = 0; i < lines.length; i++) {
            var line = stripIndent(lines[i]);
            boolean isEmpty = line.isEmpty() || line.equals("\\");
            if (isEmpty || line.startsWith("#") || line.startsWith("!")) continue;
            int first = i;
            var logicalLine = new StringBuilder();
            while (isContinued(line) && i + 1 < lines.length) {
                logicalLine.append(line, 0, line.length() - 1);
                line = stripIndent(lines[++i]);
            }
            logicalLine.append(isContinued(line) ? line.substring(0, line.length() - 1) : line);
            if (!logicalLine.isEmpty()) parser.add(logicalLine.toString(), first + 1);
        }
        return parser;
    }

    public List<Entry> entries() {
        return List.copyOf(entries);
    }

    public List<InvalidLine> invalidLines() {
        return List.copyOf(invalidLines);
    }

    private void add(String text, int line) {
        int nameEnd = 0;
        while (nameEnd < text.length() && !isEndOfName(text.charAt(nameEnd)))
            nameEnd += text.charAt(nameEnd) == '\\' ? 2 : 1;
        nameEnd = Math.min(nameEnd, text.length());

        int valueStart = nameEnd;
        while (valueStart < text.length() && isBlank(text.charAt(valueStart))) valueStart++;
        boolean hasSeparator =
                valueStart < text.length() && (text.charAt(valueStart) == '=' || text.charAt(valueStart) == ':');
        if (hasSeparator) valueStart++;
        while (valueStart < text.length() && isBlank(text.charAt(valueStart))) valueStart++;

        try {
            var name = unescape(text.substring(0, nameEnd));
            if (name.isEmpty()) throw new IllegalArgumentException("has no name before the value");
            entries.add(new Entry(name, unescape(text.substring(valueStart)), line, hasSeparator));
        } catch (IllegalArgumentException e) {
            invalidLines.add(new InvalidLine(line, "the line " + e.getMessage()));
        }
    }

    private static String unescape(String text) {
        if (text.indexOf('\\') < 0) return text;
        var unescaped = new StringBuilder(text.length());
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c != '\\') {
                unescaped.append(c);
                continue;
            }
            if (++i == text.length()) break;
            switch (text.charAt(i)) {
                case 't' -> unescaped.append('\t');
                case 'n' -> unescaped.append('\n');
                case 'r' -> unescaped.append('\r');
                case 'f' -> unescaped.append('\f');
                case 'u' -> {
                    unescaped.append(parseUnicodeEscape(text, i + 1));
                    i += 4;
                }
                default -> unescaped.append(text.charAt(i));
            }
        }
        return unescaped.toString();
    }

    private static char parseUnicodeEscape(String text, int start) {
        var digits = text.substring(start, Math.min(start + 4, text.length()));
        if (!digits.matches("[0-9a-fA-F]{4}"))
            throw new IllegalArgumentException("has \\u without four hexadecimal digits behind it");
        return (char) Integer.parseInt(digits, 16);
    }

    /// Whether the line ends with an odd number of backslashes, so that the last one is not escaped.
    private static boolean isContinued(String line) {
        int backslashes = 0;
        while (backslashes < line.length() && line.charAt(line.length() - 1 - backslashes) == '\\') backslashes++;
        return backslashes % 2 == 1;
    }

    private static String stripIndent(String line) {
        int start = 0;
        while (start < line.length() && isBlank(line.charAt(start))) start++;
        return line.substring(start);
    }

    private static boolean isEndOfName(char c) {
        return c == '=' || c == ':' || isBlank(c);
    }

    private static boolean isBlank(char c) {
        return c == ' ' || c == '\t' || c == '\f';
    }
}
