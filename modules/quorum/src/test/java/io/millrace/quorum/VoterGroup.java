package io.millrace.quorum;

import io.millrace.quorum.log.MetadataLog.Committed;
import io.millrace.quorum.log.UnusableLogException;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/// Voters that are started and stopped together, and what they must not forget.
final class VoterGroup implements AutoCloseable {

    private static final int MAX_TRIES = 200;

    /// What must survive.
    ///
    /// @param entries the acknowledged entries
    /// @param term    the term of the latest leader; no other node may lead in it
    record Acknowledged(List<String> entries, long term) {

        Acknowledged {
            entries = List.copyOf(entries);
        }
    }

    private final VotersEnvironment world;
    private final TreeMap<Integer, StartedVoter> voters = new TreeMap<>();

    /// Read by the threads of the voters.
    private volatile Acknowledged acknowledged = new Acknowledged(List.of(), 0);

    VoterGroup(VotersEnvironment world) {
        this.world = world;
    }

    Acknowledged acknowledged() {
        return acknowledged;
    }

    /// Starts voters. One that lacks a snapshot is tried again when others have started.
    void start(List<Integer> nodes) throws IOException {
        var waiting = new ArrayDeque<>(nodes);
        for (int tries = 0; !waiting.isEmpty(); tries++) {
            int node = waiting.remove();
            var reader = new RecordingReader(world);
            var voter = new StartedVoter(node, world.createLog(node), reader);
            try {
                voter.log().start(reader);
                voters.put(node, voter);
            } catch (UnusableLogException e) {
                if (!e.isTemporary() || tries > MAX_TRIES) throw e;
                waiting.add(node);
            }
        }
    }

    /// Stops all voters in order, and starts them again.
    void restart() throws IOException {
        var nodes = List.copyOf(voters.keySet());
        close();
        start(nodes);
    }

    StartedVoter leader() {
        var leading = new ArrayList<StartedVoter>();
        world.runUntil(() -> {
            leading.clear();
            voters.values().stream().filter(StartedVoter::leads).forEach(leading::add);
            return leading.size() == 1;
        });
        var leader = leading.getFirst();
        acknowledged = new Acknowledged(acknowledged.entries(), leader.term());
        return leader;
    }

    void commit(String entry) {
        for (int tries = 0; !leader().tryCommit(entry, world); tries++)
            if (tries > MAX_TRIES) throw new AssertionError(entry + " is not committed");
        var entries = new ArrayList<>(acknowledged.entries());
        entries.add(entry);
        acknowledged = new Acknowledged(entries, acknowledged.term());
    }

    /// Replaces the set of voters. The new ones must have started.
    void change(List<Integer> nodes) {
        for (int tries = 0; ; tries++) {
            var outcome = leader().log().changeVoters(nodes, world);
            world.runUntil(outcome::isDone);
            if (outcome.value() instanceof Committed) return;
            if (tries > MAX_TRIES) throw new AssertionError("cannot change the voters: " + outcome.value());
        }
    }

    @Override
    public void close() {
        stopAll();
    }

    /// Stops all voters when each one knows all committed entries. Stopped one after the other, those that are
    /// left would elect leaders, whose entries the first one lacks.
    void stopAllAtOnce() {
        do {
            world.heal();
            world.runUntil(this::haveSameCommittedIndex);
            voters.keySet().forEach(world::isolate);
        } while (!haveSameCommittedIndex());
        stopAll();
        world.heal();
    }

    private boolean haveSameCommittedIndex() {
        return voters.values().stream()
                        .mapToLong(voter -> voter.log().state().committedIndex())
                        .distinct()
                        .count()
                == 1;
    }

    /// Stops all voters in order.
    void stopAll() {
        voters.values().forEach(voter -> voter.log().close());
        voters.clear();
    }
}
