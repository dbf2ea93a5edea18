package io.millrace.model;

import java.util.HexFormat;
import java.util.regex.Pattern;

/// Makes names, and other text that users have chosen, safe to print and to paste. A group, a user or a client id can
/// have any characters, which must control neither the terminal nor the shell of an operator.
public final class NameText {

    /// Stands in a suggested command for a name that cannot be typed there.
    private static final String PLACEHOLDER = "NAME";

    /// What a shell takes as it is.
    private static final Pattern PLAIN_WORD = Pattern.compile("[A-Za-z0-9_.:@%+=/,-]+");

    /// Persian words and emoji need these two format characters, which have no effect on the text around them.
    private static final char NON_JOINER = 0x200c;

    private static final char JOINER = 0x200d;

    private NameText() {}

    /// The text as one line without characters that control a terminal, reverse the text or are invisible. Each of
    /// them is written as its code, in the syntax of JSON. So a JSON document on one line keeps its meaning.
    public static String printable(String text) {
        int first = 0;
        while (first < text.length() && isPrintable(text.charAt(first))) first++;
        if (first == text.length()) return text;
        var line = new StringBuilder().append(text, 0, first);
        for (int i = first; i < text.length(); i++) {
            char c = text.charAt(i);
            if (isPrintable(c)) line.append(c);
            else line.append("\\u").append(HexFormat.of().toHexDigits(c));
        }
        return line.toString();
    }

    /// The beginning of [#printable], with at most `maxChars` code points.
    public static String printable(String text, int maxChars) {
        return beginning(printable(beginning(text, maxChars)), maxChars);
    }

    /// The name as one word of a command that is suggested for a POSIX shell, or `NAME` unless [#isTypable].
    public static String shellWord(String name) {
        if (!isTypable(name)) return PLACEHOLDER;
        return PLAIN_WORD.matcher(name).matches() ? name : "'" + name.replace("'", "'\\''") + "'";
    }

    /// Whether a name can stand in a suggested command. Even in quotes, the command line takes `-x` for an option
    /// and `@x` for a file with arguments. A name that is not printed as it is would be pasted as another name.
    public static boolean isTypable(String name) {
        return !name.startsWith("-") && !name.startsWith("@") && printable(name).equals(name);
    }

    private static boolean isPrintable(char c) {
        return switch (Character.getType(c)) {
            case Character.CONTROL, Character.LINE_SEPARATOR, Character.PARAGRAPH_SEPARATOR -> false;
            case Character.FORMAT -> c == NON_JOINER || c == JOINER;
            default -> true;
        };
    }

    private static String beginning(String text, int maxChars) {
        return text.length() <= maxChars || text.codePointCount(0, text.length()) <= maxChars
                ? text
                : text.substring(0, text.offsetByCodePoints(0, maxChars));
    }
}
