package io.millrace.cli.user;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class UserPasswordTest {

    @TempDir
    Path dir;

    /// Otherwise the administrator who has changed its own password cannot log in, and does not know why.
    @Test
    void theFilesWithTheOldPasswordAreNamed() throws IOException {
        var file = dir.resolve("admin.properties");
        var outdated = file + " still has the old password: change it there";
        assertEquals(outdated, UserPassword.outdatedSettings(file));
        var forLibrdkafka = Files.createFile(dir.resolve("admin.conf"));
        assertEquals(outdated + ", and in " + forLibrdkafka, UserPassword.outdatedSettings(file));
        assertEquals(
                forLibrdkafka + " still has the old password: change it there",
                UserPassword.outdatedSettings(forLibrdkafka));
    }
}
