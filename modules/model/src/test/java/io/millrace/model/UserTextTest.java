package io.millrace.model;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.charset.Charset;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class UserTextTest {

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE", "UTF-32LE", "UTF-32BE"})
    void aTextIsTheSameHoweverItWasSaved(String encoding) throws IOException {
        for (var text : List.of("bootstrap.servers=a:1\n\nname=Jörg 😀 Ā\n", "ab", "пароль-secret\n", ""))
            for (var mark : List.of("", UserText.MARK))
                for (var lineEnd : List.of("\n", "\r\n", "\r")) {
                    var bytes = (mark + text.replace("\n", lineEnd)).getBytes(Charset.forName(encoding));
                    assertEquals(text, UserText.decode(bytes), HexFormat.of().formatHex(bytes));
                }
    }

    @Test
    void aMarkShowsTheEncodingOfATextWithoutAscii() throws IOException {
        assertEquals("пароль", UserText.decode((UserText.MARK + "пароль").getBytes(UTF_16LE)));
    }

    @Test
    void whatIsNotUtf8IsReadAsKafkaReadsIt() throws IOException {
        assertEquals("name=Jörg\n", UserText.decode("name=Jörg\r\n".getBytes(ISO_8859_1)));
        assertEquals("aö", UserText.decode(HexFormat.of().parseHex("efbbbf61f6")));
    }

    @Test
    void filesThatWereJoinedLoseAllTheirMarks() throws IOException {
        var joined = UserText.MARK + "a=1\r\n" + UserText.MARK + "b=2\r\n";
        assertEquals("a=1\nb=2\n", UserText.decode(joined.getBytes(UTF_8)));
    }

    /// A key store, zeros, UTF-16 that is cut off, and UTF-16 to which a shell has appended UTF-8.
    @ParameterizedTest
    @ValueSource(strings = {"feedfeed0000000200000001", "00000000", "fffe61006200ff", "fffe61000a00623d0a"})
    void otherBytesAreNotText(String hex) {
        assertThrows(IOException.class, () -> UserText.decode(HexFormat.of().parseHex(hex)));
    }
}
