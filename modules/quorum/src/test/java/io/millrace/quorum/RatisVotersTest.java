package io.millrace.quorum;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.quorum.ratis.ElectionTimes;
import io.millrace.quorum.ratis.RatisConfig;
import io.millrace.quorum.ratis.RatisStorage;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The contract with three Ratis voters, and cases that depend on the timing of threads.
class RatisVotersTest extends VotersContract {

    private static final int SLOW_MS = 200;

    @TempDir
    Path dir;

    private RatisVoters voters = new RatisVoters(Path.of(""));

    @Override
    protected VotersEnvironment world() {
        voters = new RatisVoters(dir);
        return voters;
    }

    @Override
    protected int preservedEntries() {
        return RatisConfig.ENTRIES_PER_SNAPSHOT;
    }

    /// Ratis reports the start and the end of a leadership on different threads.
    @Test
    void aLeaderDeposedBeforeItsStartDoesNotLead() throws IOException {
        threeWithoutFailover();
        commit("before");
        untilAllRead(List.of("before"));
        var before = leader();
        var slow = followersOf(before).getFirst();
        voters.runUntil(() -> slow.log().state().leader() > 0);
        long committed = before.log().state().committedIndex();
        slow.reader().hold();
        slow.log().startElection();
        voters.runUntil(
                () -> slow.reader().isBlocked() && slow.log().state().leader() == slow.node() && !before.leads());
        voters.runUntil(() -> before.log().state().committedIndex() > committed);
        voters.isolate(slow.node());
        before.log().startElection();
        var next = leader();
        voters.heal();
        voters.runUntil(() -> slow.log().state().leader() == next.node());
        slow.reader().release();
        commit("after");
        untilAllRead(List.of("before", "after"));
        assertFalse(slow.leads(), slow::toString);
    }

    @Test
    void aLeaderThatItsSuccessorCannotReachStepsDown() throws IOException {
        threeWithoutFailover();
        var before = leader();
        var successor = followersOf(before).getFirst();
        voters.makeUnreachable(before.node());

        voters.runUntil(() -> {
            before.log().transferLeadership(List.of(successor.node()));
            return !before.leads();
        });
        assertEquals(successor.node(), leader().node());
    }

    /// The older disk does not know the other two voters, so it gives them no vote.
    @Test
    void aVoterFromBeforeTheVotesMovedDoesNotHoldUpTheFirstElection() throws IOException {
        try (var group = new VoterGroup(voters)) {
            group.start(List.of(1, 2, 3));
            group.change(List.of(1, 2, 3));
            group.stopAllAtOnce();
            var log = dir.resolve("node-1");
            var copy = dir.resolve("copy");
            copy(log, copy, _ -> true);
            group.start(List.of(1, 2, 3, 4, 5));
            group.change(List.of(1, 2, 3, 4, 5));
            voters.runUntil(() -> {
                var leader = group.leader();
                leader.log().transferLeadership(List.of(1));
                return leader.node() == 1;
            });
            group.change(List.of(1, 4, 5));
            group.commit("after the move");
            group.stopAll();
            Files.move(log, dir.resolve("lost"));
            Files.move(copy, log);
        }
        var times = new ElectionTimes(Duration.ofSeconds(1), Duration.ofHours(1));
        var restarted = new RatisVoters(dir, (path, cluster, node) -> new RatisStorage(path, cluster, node, times));
        try (var group = new VoterGroup(restarted)) {
            group.start(List.of(1, 4, 5));
            assertEquals(List.of(1, 4, 5), group.leader().log().state().voters());
        }
    }

    /// Node 2 is like a former voter that was killed: it does not know that its entries are committed.
    @Test
    void aNewVoterMayHaveEntriesBeyondTheSnapshotOfTheLeader() throws IOException {
        try (var group = new VoterGroup(voters)) {
            group.start(List.of(1));
            group.commit("in the snapshot");
            group.restart();
            group.commit("beyond it");
            copy(dir.resolve("node-1"), dir.resolve("node-2"), name -> !name.startsWith("snapshot."));
            var reader = new RecordingReader(voters);
            try (var returned = voters.createLog(2)) {
                returned.start(reader);
                group.commit("missed");

                var _ = group.leader().log().changeVoters(List.of(1, 2), voters);

                voters.runUntil(() -> returned.hasEnded() || reader.entries().contains("missed"));
                assertEquals(List.of("in the snapshot", "beyond it", "missed"), reader.entries());
            }
        }
    }

    private static void copy(Path from, Path to, Predicate<String> isCopied) throws IOException {
        try (var files = Files.walk(from)) {
            for (var file : files.toList())
                if (isCopied.test(String.valueOf(file.getFileName())))
                    Files.copy(file, to.resolve(from.relativize(file)));
        }
    }

    /// A late response says nothing about the current state of the other voters.
    @Test
    void theAgeOfAResponseCountsFromItsRequest() throws IOException {
        threeWithoutFailover();
        var leader = leader();
        voters.delayResponses(SLOW_MS);
        voters.runUntil(() -> leader.log().state().contactAgeMs() >= SLOW_MS);
        int[] looks = {0};
        voters.runUntil(() -> {
            long heardMs = leader.log().state().contactAgeMs();
            assertTrue(heardMs >= SLOW_MS, () -> "the last contact was " + heardMs + " ms ago");
            return ++looks[0] == 20;
        });
        voters.delayResponses(0);
    }

    /// The change fails after five seconds.
    @Test
    void aSnapshotIsNotRetriedWithoutAPause() throws IOException {
        try (var group = new VoterGroup(voters)) {
            group.start(List.of(1));
            group.commit("in the snapshot");
            group.restart();

            var change = group.leader().log().changeVoters(List.of(1, 2), voters);
            voters.runUntil(change::isDone);

            int attempts = voters.undeliveredCount();
            assertTrue(attempts > 0 && attempts < 500, attempts + " attempts");
        }
    }

    /// Its successor recovers from the same files.
    @Test
    void aLogThatStopsByItselfHasReleasedItsFilesWhenItIsClosed() throws IOException {
        three();
        var leader = leader();
        var removed = followersOf(leader).getFirst();
        vote(List.of(leader.node()));
        voters.runUntil(() -> removed.log().hasEnded());

        removed.log().close();

        try (var files = Files.walk(dir.resolve("node-" + removed.node()))) {
            var lockFile =
                    files.filter(file -> file.endsWith("in_use.lock")).findAny().orElseThrow();
            try (var channel = FileChannel.open(lockFile, StandardOpenOption.WRITE)) {
                assertNotNull(channel.tryLock());
            }
        }
    }

    /// Without the backoff, each leader steps down and each election ends before the first response.
    @Test
    @Tag("full")
    void votersThatRespondLaterThanTheTimeoutKeepALeader() throws IOException {
        three();
        voters.delayResponses(1_200);
        var first = leader();
        voters.runUntil(() -> first.log().electionTimeout().toSeconds() >= 4);
        commit("slow");
        // a pause of this process adds to the delay, and may cause one more election
        assertTrue(IntStream.range(0, 3).anyMatch(attempt -> {
            long term = leader().term();
            commit("still slow " + attempt);
            return leader().term() == term;
        }));
        voters.delayResponses(0);
        commit("quick");
    }

    /// Each request and each response wakes the test. A pause of this process only starts the count anew.
    @Test
    void heartbeatsAreFrequentHoweverLongTheElectionTimeoutIs() throws IOException {
        threeWithoutFailover();
        var log = leader().log();
        int[] recentInARow = {0};
        voters.runUntil(() -> {
            recentInARow[0] = log.state().contactAgeMs() < 900 ? recentInARow[0] + 1 : 0;
            return recentInARow[0] == 40;
        });
    }
}
