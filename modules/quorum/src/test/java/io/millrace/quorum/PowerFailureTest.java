package io.millrace.quorum;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.quorum.VoterGroup.Acknowledged;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Cuts the power of all voters at once, at random moments while voters join and leave, install and take
/// snapshots, and delete entries. Then the voters continue with what was on their disks.
class PowerFailureTest {

    private static final int CUTS = Integer.getInteger("cuts", 8);
    private static final int CUTS_AT_ONCE = 4;

    @TempDir
    Path dir;

    @Test
    void votersContinueAfterAPowerFailure() throws Exception {
        var random = newRandom();
        var moments = new ArrayList<>(record(PowerFailureTest::runVoters));
        Collections.shuffle(moments, random);
        checkRestarts(moments.subList(0, Math.min(CUTS, moments.size())), random);
    }

    /// New voters may have been counted already, but not know it yet.
    @Test
    void theFirstVotersThatAreAddedTakePartInTheElection() throws Exception {
        var moments = record(voters -> {
            voters.start(List.of(1));
            voters.commit("alone");
            voters.start(List.of(2, 3));
            voters.commit("before");
            voters.change(List.of(1, 2, 3));
        });
        var changing = moments.stream()
                .filter(moment -> moment.known().entries().contains("before"))
                .toList();
        assertFalse(changing.isEmpty());
        checkRestarts(changing, newRandom());
    }

    private static Random newRandom() {
        long seed = Long.getLong("seed", System.nanoTime());
        System.out.println("seed " + seed);
        return new Random(seed);
    }

    private void checkRestarts(List<SyncedFiles.Moment<Acknowledged>> moments, Random random) throws Exception {
        var checks = new ArrayList<Callable<Void>>();
        for (int i = 0; i < moments.size(); i++) {
            var moment = moments.get(i);
            var disks = dir.resolve("cut-" + i);
            // a disk may also have a part of what was written, but not synced
            moment.restore(disks, i % 2 == 0 ? null : new Random(random.nextLong()));
            checks.add(() -> {
                checkRestart(disks, moment.known());
                return null;
            });
        }
        try (var threads = Executors.newFixedThreadPool(CUTS_AT_ONCE)) {
            for (var result : threads.invokeAll(checks)) result.get();
        }
    }

    private interface Scenario {
        void run(VoterGroup voters) throws IOException;
    }

    /// Returns what was on the disks after each sync.
    private List<SyncedFiles.Moment<Acknowledged>> record(Scenario scenario) throws IOException {
        var disks = Files.createDirectory(dir.resolve("run"));
        var loader = new SyncedFilesClassLoader();
        var thread = Thread.currentThread();
        var contextLoader = thread.getContextClassLoader();
        thread.setContextClassLoader(loader); // Ratis loads some of its classes with it
        try (var voters = new VoterGroup(new RatisVoters(disks, loader::storage));
                var files = new SyncedFiles<>(disks, voters::acknowledged)) {
            scenario.run(voters);
            return files.moments();
        } finally {
            thread.setContextClassLoader(contextLoader);
        }
    }

    private static void runVoters(VoterGroup voters) throws IOException {
        voters.start(List.of(1));
        for (int restart = 0; restart < 3; restart++) {
            voters.commit("alone " + restart);
            voters.restart(); // takes a snapshot, and deletes what is in it
        }
        voters.start(List.of(2, 3));
        voters.change(List.of(1, 2, 3));
        voters.commit("three");
        voters.restart();
        voters.commit("restarted");
        voters.start(List.of(4));
        voters.change(voters.leader().node() == 2 ? List.of(1, 2, 4) : List.of(1, 3, 4));
        voters.commit("replaced");
    }

    private static void checkRestart(Path disks, Acknowledged before) throws IOException {
        var world = new RatisVoters(disks);
        var nodes = IntStream.rangeClosed(1, 4).filter(world::hasLog).boxed().toList();
        try (var voters = new VoterGroup(world)) {
            if (nodes.isEmpty()) {
                assertEquals(List.of(), before.entries());
                return;
            }
            voters.start(nodes);
            var leader = voters.leader();
            assertTrue(leader.term() > before.term(), () -> leader + " leads in the old term " + before.term());
            var entries = new ArrayList<>(leader.reader().entries());
            entries.retainAll(before.entries());
            assertEquals(before.entries(), entries, leader::toString);
            voters.commit("after");
        }
    }
}
