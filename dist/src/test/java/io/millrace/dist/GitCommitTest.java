package io.millrace.dist;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class GitCommitTest {

    private static final String FIRST = "a".repeat(40);
    private static final String SECOND = "b".repeat(40);

    @TempDir
    private Path folder;

    @Test
    void theFileOfABranchIsNewerThanItsPackedReference() throws IOException {
        write("clone/.git/HEAD", "ref: refs/heads/main");
        write(
                "clone/.git/packed-refs",
                "# pack-refs with: peeled\n%s refs/heads/main-old\n%s refs/heads/main".formatted(SECOND, FIRST));
        assertEquals("aaaaaaaaaa", commitOf("clone"));
        write("clone/.git/refs/heads/main", SECOND);
        assertEquals("bbbbbbbbbb", commitOf("clone"));
    }

    @Test
    void aWorktreeHasItsOwnHeadAndTheBranchesOfItsRepository() throws IOException {
        write("clone/.git/HEAD", FIRST);
        write("clone/.git/refs/heads/topic", SECOND);
        write("clone/.git/worktrees/tree/HEAD", "ref: refs/heads/topic");
        write("clone/.git/worktrees/tree/commondir", "../..");
        write("tree/.git", "gitdir: ../clone/.git/worktrees/tree");
        assertEquals("aaaaaaaaaa", commitOf("clone"));
        assertEquals("bbbbbbbbbb", commitOf("tree"));
    }

    @Test
    void withoutACommitOfTheCheckoutItIsUnknown() throws IOException {
        write(".git/HEAD", FIRST);
        write("unpacked/pom.xml", "");
        write("empty/.git/HEAD", "ref: refs/heads/main");
        write("copied/.git", "gitdir: ../missing");
        write("damaged/.git/HEAD", "abc");
        for (var checkout : List.of("unpacked", "empty", "copied", "damaged"))
            assertEquals("unknown", commitOf(checkout), checkout);
    }

    private String commitOf(String checkout) throws IOException {
        return GitCommit.of(folder.resolve(checkout));
    }

    private void write(String name, String line) throws IOException {
        var file = folder.resolve(name);
        Files.createDirectories(file.getParent());
        Files.writeString(file, line + "\n");
    }
}
