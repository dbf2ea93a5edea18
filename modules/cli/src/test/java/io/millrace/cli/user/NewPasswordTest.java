package io.millrace.cli.user;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.model.UserText;
import java.io.ByteArrayInputStream;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NewPasswordTest {

    private static final String PASSWORD = " größer als acht";

    @TempDir
    private Path dir;

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void neitherAMarkNorALineEndIsPartOfThePassword(String encoding) throws Exception {
        for (var mark : List.of("", UserText.MARK))
            for (var end : List.of("", "\n", "\r\n", "\r", "\rsecond line\r")) {
                var bytes = (mark + PASSWORD + end).getBytes(Charset.forName(encoding));
                assertEquals(PASSWORD, NewPassword.readFile(Files.write(dir.resolve("password"), bytes)));
                assertEquals(PASSWORD, NewPassword.readInput(new ByteArrayInputStream(bytes)));
            }
    }
}
