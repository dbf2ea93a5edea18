package io.millrace.lint;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SourcesTest {

    @Test
    void changedFilesAreThoseOfTheLastCommitAndLaterOnes(@TempDir Path checkout) throws Exception {
        Program.git(checkout, "init");
        Files.writeString(checkout.resolve(".gitignore"), "ignored");
        for (var name : List.of("old", "edited", "deleted")) Files.writeString(checkout.resolve(name), name);
        commit(checkout);
        Files.writeString(checkout.resolve("committed"), "new");
        commit(checkout);
        for (var name : List.of("edited", "ignored", "staged", "untracked"))
            Files.writeString(checkout.resolve(name), "new");
        Files.delete(checkout.resolve("deleted"));
        Program.git(checkout, "add staged");

        assertEquals(
                Stream.of("committed", "edited", "staged", "untracked")
                        .map(checkout::resolve)
                        .toList(),
                Sources.changed(checkout));
    }

    private static void commit(Path checkout) throws Exception {
        Program.git(checkout, "add --all");
        Program.git(checkout, "-c user.name=test -c user.email=test@example.com commit --no-gpg-sign -m test");
    }
}
