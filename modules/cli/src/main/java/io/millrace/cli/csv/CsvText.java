package io.millrace.cli.csv;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.cli.command.CommandException;
import io.millrace.model.UserText;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Decodes an exported table. Unlike settings, it may be in the code page of the spreadsheet's language.
final class CsvText {

    private static final Charset WESTERN = Charset.forName("windows-1252");

    /// In bytes read as ISO 8859-1: what Western text does not have. That is a word of other letters than ASCII, a
    /// character of UTF-8, a byte that Windows does not assign, or a sign within a word, which is a letter in
    /// another code page.
    private static final Pattern NOT_WESTERN = Pattern.compile(
            "[\\x80-\\xff]{4}|[\\xc2\\xc3][\\x80-\\xbf]"
                    + "|[\\x81\\x8d\\x8f\\x90\\x9d]|[a-z][\\x83\\x86-\\x8c\\x8e\\x9f\\xa1-\\xac\\xaf\\xb1\\xb3\\xb9\\xbc-\\xbf][a-z]");

    private static final String ADVICE = "export it as CSV in UTF-8, or name the encoding: --csv-encoding windows-1250";

    private CsvText() {}

    /// The text without a byte-order mark, in which lines end with `\n`.
    ///
    /// @param encoding null to recognise it
    static String decode(byte[] bytes, @Nullable Charset encoding, Consumer<String> notes) throws CommandException {
        try {
            if (encoding != null) return normalize(decodeStrictly(bytes, encoding));
            var text = UserText.decode(bytes);
            boolean isWide = new String(bytes, ISO_8859_1).indexOf(0) >= 0;
            return isWide || isUtf8(bytes) ? text : decodeWestern(bytes, text, notes);
        } catch (CharacterCodingException e) {
            throw CommandException.usage("the input is not in " + encoding, ADVICE, e);
        } catch (IOException e) {
            throw CommandException.usage(
                    "the input is not CSV: " + e.getMessage(), "export a workbook as CSV first", e);
        }
    }

    /// @param latin the bytes as ISO 8859-1
    private static String decodeWestern(byte[] bytes, String latin, Consumer<String> notes)
            throws CommandException, IOException {
        var foreign = NOT_WESTERN.matcher(latin);
        if (foreign.find()) {
            long line = latin.substring(0, foreign.end()).lines().count();
            throw CommandException.usage(
                    "line %d: the encoding is neither UTF-8 nor %s".formatted(line, WESTERN), ADVICE);
        }
        notes.accept("warning: the input is not UTF-8, and is read as %s; for another encoding, use --csv-encoding"
                .formatted(WESTERN));
        return normalize(new String(bytes, WESTERN));
    }

    private static String normalize(String text) throws IOException {
        return UserText.decode(text.getBytes(UTF_8));
    }

    private static boolean isUtf8(byte[] bytes) {
        try {
            decodeStrictly(bytes, UTF_8);
            return true;
        } catch (CharacterCodingException _) {
            return false;
        }
    }

    private static String decodeStrictly(byte[] bytes, Charset encoding) throws CharacterCodingException {
        return encoding.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
    }
}
