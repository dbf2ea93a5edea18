package io.millrace.sim.host;

import io.millrace.quorum.log.FirstElection;
import io.millrace.quorum.log.MetadataLog;
import io.millrace.quorum.log.RaftTransport;
import io.millrace.quorum.log.VoterStorage;
import java.time.Duration;
import java.util.List;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/// The Raft state that a voter keeps across restarts: term, log end, voter set and latest snapshot. Entries before
/// the snapshot are deleted.
///
/// It also survives the loss of the host's disk. A real node that has lost its disk returns with a new id, and
/// votes only after it was added to the voters. A simulated node keeps its id, so it must not forget the terms it
/// has voted in.
public final class SimVoterStorage {

    /// After a restart, at most this many entries are replayed.
    private static final int ENTRIES_PER_SNAPSHOT = 10;

    private boolean hasLog;
    private long term;
    private long endIndex;
    private long appliedIndex;

    /// Null for the first branch of the site.
    private @Nullable RaftBranch branch;

    private List<Integer> voters = List.of();
    private long snapshotIndex;
    private byte[] snapshot = new byte[0];

    /// Of the voter of [SimRaft.Snapshot#of].
    public static SimVoterStorage ofNewLog() {
        var storage = new SimVoterStorage();
        storage.hasLog = true;
        storage.term = 1;
        storage.endIndex = 1;
        storage.voters = List.of(1);
        return storage;
    }

    public SimVoterStorage copy() {
        var copy = new SimVoterStorage();
        copy.installSnapshot(this);
        copy.hasLog = hasLog;
        copy.term = term;
        copy.branch = branch;
        copy.appliedIndex = appliedIndex;
        copy.endIndex = endIndex;
        return copy;
    }

    /// The latest term that this voter knows.
    long term() {
        return term;
    }

    void setTerm(long term) {
        this.term = term;
    }

    /// The index of the last entry in its log, committed or not.
    long endIndex() {
        return endIndex;
    }

    public boolean isEmpty() {
        return endIndex == 0;
    }

    /// The last entry that it has known to be committed.
    long appliedIndex() {
        return appliedIndex;
    }

    void markCommitted(long index) {
        appliedIndex = Math.max(appliedIndex, index);
    }

    @Nullable
    RaftBranch branch() {
        return branch;
    }

    /// Truncates the log after `commonIndex`, and continues it with the entries of another branch.
    void moveTo(RaftBranch other, long commonIndex) {
        branch = other;
        endIndex = Math.min(endIndex, commonIndex);
    }

    void extendTo(long index) {
        endIndex = Math.max(endIndex, index);
    }

    /// The voter set, as far as this voter knows it.
    public List<Integer> voters() {
        return voters;
    }

    void setVoters(List<Integer> voters) {
        this.voters = voters;
    }

    long snapshotIndex() {
        return snapshotIndex;
    }

    byte[] snapshot() {
        return snapshot.clone();
    }

    /// The reader has applied everything up to `index`. Takes a snapshot if there are enough entries since the
    /// last.
    void onApplied(long index, MetadataLog.Reader reader) {
        if (index - snapshotIndex >= ENTRIES_PER_SNAPSHOT) storeSnapshot(index, reader);
    }

    void storeSnapshot(long index, MetadataLog.Reader reader) {
        if (index == snapshotIndex) return;
        snapshot = reader.takeSnapshot();
        snapshotIndex = index;
    }

    /// Installs the snapshot of another voter.
    void installSnapshot(SimVoterStorage other) {
        snapshot = other.snapshot;
        snapshotIndex = other.snapshotIndex;
        voters = other.voters;
        extendTo(snapshotIndex);
        markCommitted(snapshotIndex);
    }

    /// This storage as a process uses it, with the file threads of the process.
    ///
    /// @param restartWait for absent voters
    /// @param messages    sends an empty Raft message to a node, through the product
    public VoterStorage openFor(SimRaft raft, HostProcess process, Duration restartWait, IntConsumer messages) {
        return new VoterStorage() {
            @Override
            public boolean hasLog() {
                return hasLog;
            }

            @Override
            public boolean hasSpace() {
                return !process.host().isFull();
            }

            @Override
            public MetadataLog createLog(boolean createsCluster, RaftTransport transport) {
                hasLog = true;
                return new SimMetadataLog(
                        raft, process, SimVoterStorage.this, createsCluster, new FirstElection(restartWait), messages);
            }

            @Override
            public void deleteLog() {
                hasLog = false;
                term = 0;
                endIndex = 0;
                appliedIndex = 0;
                voters = List.of();
                snapshotIndex = 0;
                snapshot = new byte[0];
            }

            @Override
            public void setLogAside() {
                deleteLog();
                hasLog = true;
                branch = new RaftBranch();
            }

            @Override
            public void execute(Runnable work) {
                process.fileIoExecutor().runOnVoterThread(work);
            }

            @Override
            public void close() {}
        };
    }
}
