package io.millrace.quorum;

import io.millrace.model.Promise;
import io.millrace.quorum.log.MetadataLog;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/// An in-memory metadata log. Its nodes agree by sharing an [Agreement]. Everything runs on one thread, in an
/// order that follows from the calls.
public final class SimulatedMetadataLog implements MetadataLog {

    /// The committed entries, which stand for the disks of all voters. They outlive the logs that read them.
    public static final class Agreement {

        private static final int MAX_ENTRY_BYTES = 4 << 20;

        private record PendingProposal(Bytes entry, Promise<Outcome> promise, Executor loop) {}

        private final Executor executor;
        private final List<byte[]> entries = new ArrayList<>();
        private final List<SimulatedMetadataLog> logs = new ArrayList<>();
        private final ArrayDeque<PendingProposal> pendingProposals = new ArrayDeque<>();
        private final ArrayDeque<PendingProposal> voterChanges = new ArrayDeque<>();
        private @Nullable SimulatedMetadataLog leader;
        private byte[] snapshot = new byte[0];
        private long snapshotIndex;
        private long term;
        private boolean held;
        private int toLose;

        /// @param executor the executor on which readers are called
        public Agreement(Executor executor) {
            this.executor = executor;
        }

        /// Commits nothing more until [#release].
        public void hold() {
            held = true;
        }

        public void release() {
            held = false;
            commitPending();
        }

        /// Loses the next `count` proposals: their proposers are notified, and they never appear in the log.
        public void loseNext(int count) {
            toLose = count;
        }

        /// Makes `log` the leader in a new term, after everything committed so far.
        public void elect(SimulatedMetadataLog log) {
            stepDown();
            leader = log;
            long now = ++term;
            log.notifyReader(reader -> reader.onBecameLeader(now));
            for (var each : logs) each.notifyReader(reader -> reader.onLeaderChanged(log.nodeId));
        }

        /// Removes the leader; pending proposals are lost.
        public void stepDown() {
            var before = leader;
            leader = null;
            while (!pendingProposals.isEmpty()) lose(pendingProposals.poll(), "the leader changed");
            if (before != null) before.notifyReader(Reader::onLeadershipLost);
        }

        /// Appends an entry, as if the leader were on another node.
        public void append(byte[] entry) {
            entries.add(entry);
            for (var log : List.copyOf(logs)) log.readOn();
        }

        /// Replaces all entries so far by a snapshot of what `from` has read. Logs that start later begin with it.
        public void compact(SimulatedMetadataLog from) {
            snapshotIndex = from.read;
            snapshot = from.reader().takeSnapshot();
        }

        private void commitPending() {
            while (!held && !pendingProposals.isEmpty()) commitNext();
        }

        /// Commits the oldest pending proposal even while held; or loses it.
        public void commitNext() {
            var next = pendingProposals.remove();
            if (toLose > 0) {
                toLose--;
                lose(next, "lost");
            } else {
                entries.add(next.entry().bytes());
                long index = entries.size();
                while (!voterChanges.isEmpty()) lose(voterChanges.remove(), "changes of the voters are not simulated");
                next.loop().execute(() -> next.promise().complete(new Committed(index)));
                for (var log : List.copyOf(logs)) log.readOn();
            }
        }

        private static void lose(PendingProposal proposal, String why) {
            proposal.loop().execute(() -> proposal.promise().complete(new Lost(why)));
        }
    }

    /// An entry.
    private interface Bytes {
        byte[] bytes();
    }

    /// A call of the reader.
    private interface ReaderCall {
        void call(Reader reader) throws IOException;
    }

    private final Agreement agreement;
    private final int nodeId;
    private @Nullable Reader reader;
    private long read;
    private boolean closed;

    public SimulatedMetadataLog(Agreement agreement) {
        this(agreement, 1);
    }

    public SimulatedMetadataLog(Agreement agreement, int nodeId) {
        this.agreement = agreement;
        this.nodeId = nodeId;
    }

    /// The first log to start leads.
    @Override
    public void start(Reader reader) throws IOException {
        this.reader = reader;
        read = 0;
        agreement.logs.add(this);
        agreement.executor.execute(() -> {
            if (agreement.snapshotIndex > 0) {
                deliver(it -> it.loadSnapshot(agreement.snapshotIndex, agreement.snapshot));
                read = agreement.snapshotIndex;
            }
            readOn();
            if (agreement.leader == null) agreement.elect(this);
        });
    }

    private void readOn() {
        agreement.executor.execute(() -> {
            boolean hasRead = false;
            while (!closed && read < agreement.entries.size()) {
                long index = ++read;
                deliver(it -> it.apply(index, agreement.entries.get((int) index - 1)));
                hasRead = true;
            }
            if (hasRead) deliver(Reader::onCaughtUp);
        });
    }

    private void notifyReader(ReaderCall call) {
        agreement.executor.execute(() -> deliver(call));
    }

    private void deliver(ReaderCall call) {
        if (closed) return;
        try {
            call.call(reader());
        } catch (IOException | RuntimeException e) {
            closed = true;
            reader().onFailed(String.valueOf(e.getMessage()), false);
        }
    }

    private Reader reader() {
        if (reader == null) throw new IllegalStateException("the log was not started");
        return reader;
    }

    @Override
    public Promise<Outcome> propose(byte[] entry, Executor loop) {
        if (entry.length > maxEntryBytes()) throw new IllegalArgumentException("too long: " + entry.length);
        var promise = new Promise<Outcome>();
        var proposal = new Agreement.PendingProposal(() -> entry, promise, loop);
        agreement.executor.execute(() -> {
            if (closed || agreement.leader != this) {
                Agreement.lose(proposal, "not the leader");
            } else {
                agreement.pendingProposals.add(proposal);
                agreement.commitPending();
            }
        });
        return promise;
    }

    /// Every node with an open log stays a voter here. As with Ratis in the worst case, the outcome comes with the
    /// next entry.
    @Override
    public Promise<Outcome> changeVoters(List<Integer> nodes, Executor loop) {
        var outcome = new Promise<Outcome>();
        agreement.voterChanges.add(new Agreement.PendingProposal(() -> new byte[0], outcome, loop));
        return outcome;
    }

    @Override
    public void transferLeadership(List<Integer> candidates) {}

    @Override
    public void startElection() {
        agreement.executor.execute(() -> agreement.elect(this));
    }

    @Override
    public boolean hasEnded() {
        return false;
    }

    @Override
    public State state() {
        var leader = agreement.leader;
        return new State(
                leader == null ? -1 : leader.nodeId,
                agreement.term,
                agreement.entries.size(),
                agreement.logs.stream()
                        .map(log -> new VoterStatus(log.nodeId, log.read, 0))
                        .toList());
    }

    /// There are no messages between these voters.
    @Override
    public ByteBuffer handleMessage(ByteBuffer message) throws IOException {
        throw new IOException("the simulated log sends no messages");
    }

    @Override
    public int maxEntryBytes() {
        return Agreement.MAX_ENTRY_BYTES;
    }

    /// Closing the leader leaves the others without one.
    @Override
    public void close() {
        if (closed) return;
        if (agreement.leader == this) agreement.stepDown();
        closed = true;
        agreement.logs.remove(this);
    }
}
