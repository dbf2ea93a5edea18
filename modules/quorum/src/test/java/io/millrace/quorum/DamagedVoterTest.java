package io.millrace.quorum;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.quorum.log.UnusableLogException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Damaged files of some voters, while others have the same changes.
class DamagedVoterTest {

    @TempDir
    Path dir;

    /// Two of three voters cannot use their snapshots, and have deleted the entries before them.
    @Test
    void theThirdVoterSendsItsSnapshot() throws IOException {
        try (var voters = new VoterGroup(new RatisVoters(dir))) {
            voters.start(List.of(1));
            for (int restart = 0; restart < 3; restart++) {
                voters.commit("alone " + restart);
                voters.restart(); // takes a snapshot, and deletes what is in it
            }
            voters.start(List.of(2, 3));
            voters.change(List.of(1, 2, 3));
            voters.commit("three");
            voters.stopAllAtOnce();
            for (int node : List.of(2, 3)) assertNotEquals(0, deleteDigests(dir.resolve("node-" + node)));

            voters.start(List.of(2, 3, 1));
            voters.commit("after");
            assertEquals(
                    voters.acknowledged().entries(), voters.leader().reader().entries());
        }
    }

    /// It must not forget what it has acknowledged, so it cannot begin a new log. But the node can do without
    /// voting.
    @Test
    void aVoterWithADamagedLogDoesNotVote() throws IOException {
        try (var voters = new VoterGroup(new RatisVoters(dir))) {
            voters.start(List.of(1));
            voters.start(List.of(2, 3));
            voters.change(List.of(1, 2, 3));
            voters.commit("three");
            voters.stopAll();
            damageLog(dir.resolve("node-3"));

            var refused = assertThrows(UnusableLogException.class, () -> voters.start(List.of(3)));
            assertFalse(refused.isTemporary());
            var message = String.valueOf(refused.getMessage());
            assertTrue(message.contains("millrace node remove 3"), message);
            voters.start(List.of(1, 2));
            voters.commit("two");
        }
    }

    private static void damageLog(Path node) throws IOException {
        try (var files = Files.walk(node)) {
            var segment = files.filter(file -> file.toString().contains("log_"))
                    .findFirst()
                    .orElseThrow();
            byte[] bytes = Files.readAllBytes(segment);
            bytes[20] ^= 1; // in the first entry
            Files.write(segment, bytes);
        }
    }

    private static int deleteDigests(Path node) throws IOException {
        try (var files = Files.walk(node)) {
            var digests = files.filter(file -> file.toString().endsWith(".md5")).toList();
            for (var digest : digests) Files.delete(digest);
            return digests.size();
        }
    }

    /// It would go on without the last changes, such as a longer retention.
    @Test
    void theOnlyVoterNoticesThatItsLastSegmentIsGone() throws IOException {
        try (var voters = new VoterGroup(new RatisVoters(dir))) {
            voters.start(List.of(1));
            voters.commit("alone");
            voters.stopAll();
            try (var files = Files.walk(dir)) {
                // a process that is killed takes no snapshot
                for (var file : files.filter(path -> path.toString().matches(".*/(log_inprogress|snapshot)[^/]*"))
                        .toList()) Files.delete(file);
            }
            var message = String.valueOf(assertThrows(IOException.class, () -> voters.start(List.of(1)))
                    .getMessage());
            assertTrue(message.contains("log_inprogress_0 is missing"), message);
        }
    }
}
