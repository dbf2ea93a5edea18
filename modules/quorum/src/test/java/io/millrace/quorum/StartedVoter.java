package io.millrace.quorum;

import io.millrace.model.Promise;
import io.millrace.quorum.log.MetadataLog;
import io.millrace.quorum.log.MetadataLog.Outcome;
import java.util.concurrent.Executor;

/// A started log with its reader.
record StartedVoter(int node, MetadataLog log, RecordingReader reader) {

    boolean leads() {
        return reader.isLeading();
    }

    /// The last term in which it was the leader.
    long term() {
        return reader.terms().getLast();
    }

    Promise<Outcome> propose(String entry, Executor loop) {
        return log.propose(MetadataLogContract.bytes(entry), loop);
    }

    @Override
    public String toString() {
        return "node %d with events %s and entries %s".formatted(node, reader.events(), reader.entries());
    }

    /// Commits an entry at this leader, unless an earlier attempt has. False if the leadership has ended.
    boolean tryCommit(String entry, VotersEnvironment world) {
        long term = term();
        if (reader.entries().contains(entry)) return true;
        var outcome = propose(entry, world);
        world.runUntil(outcome::isDone);
        if (outcome.value() instanceof MetadataLog.Committed) return true;
        world.runUntil(() -> !leads() || term() != term);
        return false;
    }
}
