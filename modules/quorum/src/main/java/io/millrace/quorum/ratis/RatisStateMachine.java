package io.millrace.quorum.ratis;

import io.millrace.model.system.Errno;
import io.millrace.quorum.log.MetadataLog;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Collection;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SnapshotManagementRequest;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.StateMachineStorage;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.statemachine.impl.SimpleStateMachineStorage;
import org.apache.ratis.statemachine.impl.SingleFileSnapshotInfo;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The state machine that Ratis drives: passes committed entries to a [MetadataLog.Reader], and stores its
/// snapshots in files.
///
/// Ratis calls it on its updater thread, one call at a time. Only leadership changes come from other threads; the
/// lock of this object keeps them in order.
final class RatisStateMachine extends BaseStateMachine {

    private static final Logger LOG = LoggerFactory.getLogger(RatisStateMachine.class);
    private static final long SNAPSHOT_TIMEOUT_MS = 30_000;

    private enum Shutdown {
        BY_OWNER,
        BY_EXCEPTION
    }

    /// Work of the updater thread that calls the reader.
    private interface Step<E extends Exception> {
        void run() throws E;
    }

    private final MetadataLog.Reader reader;
    private final RaftGroupId groupId;
    private final RaftPeerId self;
    private final RatisFileCheck fileCheck;

    /// Ratis forgets at a restart which entries after the snapshot are committed. Read by the threads of messages.
    private volatile long appliedBeforeStart = -1;

    private final SimpleStateMachineStorage storage = new SimpleStateMachineStorage();
    private volatile @Nullable RaftLog log;

    /// Whether the end of this log has been reported. It is reported once, with the first reason: when Ratis shuts
    /// down after an entry that cannot be decoded, the entry is the reason.
    private final AtomicBoolean ended = new AtomicBoolean();

    /// Whether a write or the reader has failed. Then no snapshot is written either, since it might be incomplete.
    private volatile boolean hasFailed;

    /// Who shuts Ratis down; null while nobody does. If an exception reaches the updater thread after the owner
    /// has begun to close the server, that thread spins and the owner waits for it permanently. So whichever comes
    /// first wins: after the owner has begun, Ratis gets no exception; after an exception, the owner waits for
    /// the shutdown that Ratis begins.
    private final AtomicReference<@Nullable Shutdown> shutdown = new AtomicReference<>();

    /// Whether the reader has failed during the owner's shutdown. The remaining entries are read at the next
    /// start. Accessed on the updater thread.
    private boolean skipsRemainingEntries;

    /// Whether the reader was last notified that this node leads. Guarded by the lock of this object.
    private boolean isLeading;

    /// The term of the last configuration entry. The term of each leader starts with one. Accessed on the updater
    /// thread.
    private long configuredTerm;

    /// After entries of this size a snapshot is due. Accessed on the updater thread.
    private long bytesUntilSnapshot = RatisConfig.BYTES_PER_SNAPSHOT;

    RatisStateMachine(MetadataLog.Reader reader, RaftGroupId groupId, RaftPeerId self, RatisFileCheck fileCheck) {
        this.fileCheck = fileCheck;
        this.reader = reader;
        this.groupId = groupId;
        this.self = self;
    }

    @Override
    public void initialize(RaftServer server, RaftGroupId group, RaftStorage raftStorage) throws IOException {
        getLifeCycle()
                .startAndTransition(
                        () -> {
                            super.initialize(server, group, raftStorage);
                            storage.init(raftStorage);
                            appliedBeforeStart = fileCheck.lastApplied();
                            load(storage.getLatestSnapshot());
                        },
                        IOException.class);
    }

    @Override
    public void pause() {
        getLifeCycle().transition(LifeCycle.State.PAUSING);
        getLifeCycle().transition(LifeCycle.State.PAUSED);
    }

    /// Another voter has installed a snapshot in the storage. It replaces the current state.
    @Override
    public void reinitialize() throws IOException {
        stopOnFailure(() -> load(storage.loadLatestSnapshot()), e -> String.valueOf(e.getMessage()));
        if (getLifeCycleState() == LifeCycle.State.PAUSED) {
            getLifeCycle().transition(LifeCycle.State.STARTING);
            getLifeCycle().transition(LifeCycle.State.RUNNING);
        }
    }

    /// The digest of the snapshot has been verified: by [RatisGroupFiles] at the start, and by Ratis when it
    /// received the snapshot.
    private void load(@Nullable SingleFileSnapshotInfo snapshot) throws IOException {
        if (snapshot == null) return;
        reader.loadSnapshot(
                snapshot.getIndex(), Files.readAllBytes(snapshot.getFile().getPath()));
        setLastAppliedTermIndex(snapshot.getTermIndex());
    }

    /// An entry that cannot be decoded must not be skipped: the exception makes Ratis stop.
    @Override
    public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
        var entry = transaction.getLogEntry();
        read(entry.getIndex(), () -> {
            reader.apply(
                    entry.getIndex(),
                    entry.getStateMachineLogEntry().getLogData().toByteArray());
            advance(entry.getTerm(), entry.getIndex());
        });
        bytesUntilSnapshot -= entry.getStateMachineLogEntry().getLogData().size();
        if (bytesUntilSnapshot < 0 && entry.getIndex() >= committedIndex()) {
            bytesUntilSnapshot = RatisConfig.BYTES_PER_SNAPSHOT;
            Thread.ofVirtual().name("metadata-snapshot").start(this::requestSnapshot);
        }
        return CompletableFuture.completedFuture(Message.EMPTY);
    }

    private void read(long index, Step<RuntimeException> step) {
        stopOnFailure(step, e -> "the entry at index %d cannot be read: %s".formatted(index, e.getMessage()));
    }

    /// Runs a step. If it fails, the reader gets no further entry.
    private <E extends Exception> void stopOnFailure(Step<E> step, Function<Exception, String> why) throws E {
        if (skipsRemainingEntries) return;
        try {
            step.run();
        } catch (Exception e) {
            boolean isClosing = shutdown.compareAndExchange(null, Shutdown.BY_EXCEPTION) == Shutdown.BY_OWNER;
            reportFailure(why.apply(e), false);
            if (!isClosing) throw e;
            skipsRemainingEntries = true;
            LOG.warn("the metadata log closes without applying its last entries: {}", why.apply(e));
        }
    }

    /// Ratis itself counts only entries. Not on the updater thread, since this waits for that thread.
    private void requestSnapshot() {
        try {
            getServer()
                    .join()
                    .snapshotManagement(SnapshotManagementRequest.newCreate(
                            ClientId.randomId(), self, groupId, 1, SNAPSHOT_TIMEOUT_MS, 1));
        } catch (IOException | RejectedExecutionException e) {
            if (!hasEnded()) LOG.warn("no snapshot of the metadata was taken; later changes will try again", e);
        }
    }

    /// An internal entry of Ratis is committed.
    @Override
    public void notifyTermIndexUpdated(long term, long index) {
        read(index, () -> advance(term, index));
    }

    private void advance(long term, long index) {
        updateLastAppliedTermIndex(term, index);
        if (index < committedIndex()) return;
        fileCheck.onApplied(index);
        reader.onCaughtUp();
    }

    /// The last entry that this process or its predecessor has applied; null if there is none.
    @Nullable
    TermIndex lastCommittedEntry(RaftLog raftLog) {
        var applied = getLastAppliedTermIndex();
        if (applied != null && applied.getIndex() >= appliedBeforeStart) return applied;
        var earlier = appliedBeforeStart < 0 ? null : raftLog.getTermIndex(appliedBeforeStart);
        return earlier == null ? applied : earlier;
    }

    private long committedIndex() {
        var raftLog = log;
        if (raftLog == null) {
            try {
                raftLog = getServer().join().getDivision(groupId).getRaftLog();
            } catch (IOException e) {
                throw new IllegalStateException("Ratis has no log of " + groupId, e);
            }
            log = raftLog;
        }
        return raftLog.getLastCommittedIndex();
    }

    @Override
    public StateMachineStorage getStateMachineStorage() {
        return storage;
    }

    @Override
    public long takeSnapshot() throws IOException {
        var applied = getLastAppliedTermIndex();
        if (hasFailed || applied == null || applied.getIndex() < 0) return RaftLog.INVALID_LOG_INDEX;
        var latest = storage.getLatestSnapshot();
        if (latest != null && latest.getIndex() >= applied.getIndex()) return latest.getIndex();

        var directory = Objects.requireNonNull(storage.getSnapshotFile(applied.getTerm(), applied.getIndex())
                .toPath()
                .getParent());
        var taken = new AtomicReference<byte @Nullable []>();
        stopOnFailure(() -> taken.set(reader.takeSnapshot()), e -> "no snapshot can be made: " + e.getMessage());
        var snapshot = taken.get();
        if (snapshot == null) return RaftLog.INVALID_LOG_INDEX;
        storage.updateLatestSnapshot(RatisSnapshotFile.write(directory, applied, snapshot));
        bytesUntilSnapshot = Math.max(RatisConfig.BYTES_PER_SNAPSHOT, snapshot.length / 10);
        return applied.getIndex();
    }

    @Override
    public void notifyConfigurationChanged(long term, long index, RaftConfigurationProto configuration) {
        configuredTerm = term;
        fileCheck.onVotersWritten();
    }

    /// Called when the first entry of this leader's term has been applied, and so everything before it. By then
    /// other voters may have elected a leader in a later term, and this node may know it already.
    @Override
    public void notifyLeaderReady() {
        stopOnFailure(this::beginLeading, e -> "this node cannot begin to lead: " + e.getMessage());
    }

    private void beginLeading() {
        reader.onCaughtUp();
        synchronized (this) {
            isLeading = true;
            reader.onBecameLeader(configuredTerm);
        }
        if (!isLeaderIn(configuredTerm)) loseLeadership();
    }

    private boolean isLeaderIn(long term) {
        try {
            var info = getServer().join().getDivision(groupId).getInfo();
            return info.isLeader() && info.getCurrentTerm() == term;
        } catch (IOException e) {
            throw new IllegalStateException("Ratis does not know " + groupId, e);
        }
    }

    @Override
    public void notifyLeaderChanged(RaftGroupMemberId member, RaftPeerId leader) {
        if (!leader.equals(self)) loseLeadership();
        reader.onLeaderChanged(RatisPeerNames.nodeId(leader));
    }

    @Override
    public void notifyNotLeader(Collection<TransactionContext> pending) {
        loseLeadership();
    }

    private synchronized void loseLeadership() {
        if (!isLeading) return;
        isLeading = false;
        reader.onLeadershipLost();
    }

    /// The log is being closed on purpose, so its end is not reported.
    ///
    /// @return false if Ratis has been given an exception, and so shuts down by itself
    boolean expectClose() {
        ended.set(true);
        return shutdown.compareAndExchange(null, Shutdown.BY_OWNER) != Shutdown.BY_EXCEPTION;
    }

    /// Called when Ratis shuts down. It does so by itself when this node requests votes, and the other voters
    /// respond that it is not a voter any more.
    @Override
    public void close() {
        if (ended.compareAndSet(false, true)) reader.onRemovedFromVoters();
    }

    boolean hasEnded() {
        return ended.get();
    }

    @Override
    public void notifyLogFailed(Throwable cause, @Nullable LogEntryProto entry) {
        reportFailure(RatisMetadataLog.cause(cause), isOutOfSpace(cause));
    }

    static boolean isOutOfSpace(Throwable cause) {
        return Errno.isNamedIn(cause, Errno.ENOSPC, Errno.EDQUOT);
    }

    private void reportFailure(String why, boolean isDiskFull) {
        hasFailed = true;
        if (ended.compareAndSet(false, true)) reader.onFailed(why, isDiskFull);
    }
}
