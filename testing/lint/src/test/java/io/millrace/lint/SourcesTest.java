package io.millrace.lint;

import static java.nio.file.StandardCopyOption.COPY_ATTRIBUTES;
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
        Files.createDirectory(checkout.resolve(".ci"));
        Files.copy(Sources.CHECKOUT.resolve(".ci/changed"), checkout.resolve(".ci/changed"), COPY_ATTRIBUTES);
        for (var name : List.of("old", "edited", "deleted")) Files.writeString(checkout.resolve(name), name);
        Program.commitAll(checkout);
        Files.writeString(checkout.resolve("committed"), "new");
        Program.commitAll(checkout);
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
}
