package io.millrace.cli.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JobControlTest {

    /// The command is process 30. Its parent is process 20, in session 10.
    @ParameterizedTest
    @CsvSource(textBlock = """
            # typed, group, session, foreground group, command line of the parent
            true,  30, 10, 30, -bash
            true,  30, 10, 30, /usr/bin/zsh -l
            true,  30, 10, 30, bash --init-file /opt/editor/shell.sh
            false, 30, 10, 20, bash
            false, 20, 10, 20, sh
            false, 30, 30, 30, bash
            false, 30, 10, 30, bash -m deploy.sh
            false, 30, 10, 30, bash -ic deploy
            false, 30, 10, 30, sudo millrace
            false, 30, 10, 30, supervisor
            """)
    void onlyTheForegroundJobOfAnInteractiveShellIsTyped(
            boolean isTyped, int group, int session, int foreground, String parent, @TempDir Path proc)
            throws IOException {
        var self = Files.createDirectory(proc.resolve("self"));
        Files.writeString(
                self.resolve("stat"), "30 (java) S 20 %d %d 34816 %d 0".formatted(group, session, foreground));
        var shell = Files.createDirectory(proc.resolve("20"));
        Files.writeString(shell.resolve("stat"), "20 (a) (b c) S 10 20 10 34816 30 0");
        Files.writeString(shell.resolve("cmdline"), parent.replace(' ', '\0') + '\0');

        assertEquals(isTyped, JobControl.isTypedCommand(proc));
    }

    @Test
    void withoutProcNothingIsTyped(@TempDir Path empty) {
        assertFalse(JobControl.isTypedCommand(empty));
    }
}
