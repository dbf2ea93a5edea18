package io.millrace.cli.command;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.millrace.model.UserText;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PipedInputStream;
import java.io.PipedOutputStream;
import java.nio.charset.Charset;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class InputLinesTest {

    private static final int MAX_BYTES = 1 << 20;

    private static List<String> all(InputLines input, Charset encoding) throws CommandException, IOException {
        var lines = new ArrayList<String>();
        for (var line = input.next(MAX_BYTES); line != null; line = input.next(MAX_BYTES))
            lines.add(new String(line, encoding));
        return lines;
    }

    /// @param bytes a character for each
    private static InputStream stream(String bytes) {
        return new ByteArrayInputStream(bytes.getBytes(ISO_8859_1));
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void theLinesOfATextAreTheSameHoweverItWasSaved(String encoding) throws Exception {
        var lines = List.of("anna:Äpfel", "", "x😀y".repeat(9_000), "end");
        for (var mark : List.of("", UserText.MARK))
            for (var lineEnd : List.of("\n", "\r\n", "\r")) {
                var bytes = (mark + String.join(lineEnd, lines) + lineEnd).getBytes(Charset.forName(encoding));
                assertEquals(lines, all(InputLines.open(new ByteArrayInputStream(bytes)), UTF_8));
            }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "a\nb\r\n",
                "a\rb\n",
                "\u00ff\u00fe\n",
                "\0\0\0\0\1\2\r\nb\r\n",
                "a\0\n",
                "a\n\u00ef\u00bb\u00bfb\n"
            })
    void otherInputIsNotChanged(String bytes) throws Exception {
        assertEquals(
                List.of(bytes.substring(0, bytes.length() - 1).split("\n", -1)),
                all(InputLines.open(stream(bytes)), ISO_8859_1));
    }

    @Test
    void rawInputIsNeverChanged() throws Exception {
        var line = "\u00ef\u00bb\u00bfa\r";
        assertEquals(List.of(line), all(InputLines.raw(stream(line + "\n")), ISO_8859_1));
    }

    @Test
    @Timeout(60)
    void aLineIsReadBeforeTheNextOneArrives() throws Exception {
        for (var bytes : List.of("a\n".getBytes(UTF_8), (UserText.MARK + "a\r\n").getBytes(UTF_16LE))) {
            try (var writer = new PipedOutputStream()) {
                var in = new PipedInputStream(writer);
                writer.write(bytes);
                assertArrayEquals(new byte[] {'a'}, InputLines.open(in).next(MAX_BYTES));
            }
        }
    }

    @Test
    void aLineHasALimit() throws Exception {
        var lines = InputLines.open(stream("abcd\n"));
        assertThrows(CommandException.class, () -> lines.next(3));
    }
}
