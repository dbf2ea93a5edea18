package io.millrace.node.startup;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SettingsFileTest {

    @TempDir
    private Path temp;

    @Test
    void aFileIsReadUnchanged() throws Exception {
        var file = Files.writeString(temp.resolve("server.properties"), "a=\u00e9\n");
        assertEquals("a=\u00e9\n", SettingsFile.read(file));
    }

    /// Kafka reads its files in this encoding.
    @Test
    void aLatin1FileIsRead() throws Exception {
        var file = Files.write(temp.resolve("latin"), "broker.rack=K\u00f6ln\n".getBytes(ISO_8859_1));
        assertEquals("broker.rack=K\u00f6ln\n", SettingsFile.read(file));
    }

    @Test
    void anUnreadableFileIsNamedWithTheReason() throws Exception {
        assertRefused(" does not exist", temp.resolve("nothing"));
        assertRefused(" is a directory, not a file", temp);
        var binary = Files.write(temp.resolve("binary"), new byte[] {0, (byte) 0xff, 1});
        assertRefused(" is not text; it does not seem to be a settings file", binary);
        var large = Files.write(temp.resolve("large"), new byte[(1 << 20) + 1]);
        assertRefused(" is larger than 1 MiB; it does not seem to be a settings file", large);
    }

    private static void assertRefused(String why, Path file) {
        var refused = assertThrows(StartupException.class, () -> SettingsFile.read(file));
        assertEquals("--config: " + file + why, refused.getMessage());
        assertTrue(refused.isUsage());
    }
}
