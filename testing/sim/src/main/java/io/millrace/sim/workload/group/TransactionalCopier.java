package io.millrace.sim.workload.group;

import io.millrace.checker.Event;
import io.millrace.sim.workload.PartitionCursor;
import io.millrace.sim.workload.PartitionCursor.Entry;
import io.millrace.sim.workload.RecordWriter;
import io.millrace.sim.workload.Register.Write;
import io.millrace.sim.workload.TopicHistory.RecordPosition;
import io.millrace.sim.workload.txn.SimTransaction;
import io.millrace.sim.workload.txn.SimTransaction.Outcome;
import io.millrace.sim.workload.txn.TxnProducer;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Copies one assigned partition exactly once: each transaction writes the copies of the records it has read,
/// and commits the group's new offset. If the partition is revoked during a transaction, the transaction is
/// still completed.
final class TransactionalCopier extends GroupPartitionReader {

    private static final int MAX_PAUSE_MS = 100;
    private static final int ABORTS_ONE_IN = 10;
    private static final int CRASHES_ONE_IN = 3;

    /// The coordinator does not accept the member's id or generation.
    private static final Set<Errors> MEMBER_FENCED = Set.of(Errors.UNKNOWN_MEMBER_ID, Errors.ILLEGAL_GENERATION);

    /// The transaction was aborted by the coordinator.
    private static final Set<Errors> TRANSACTION_ENDED = Set.of(Errors.TRANSACTION_ABORTABLE, Errors.INVALID_TXN_STATE);

    /// One transaction.
    ///
    /// @param offset the group's offset if it commits
    private record CopyTransaction(SimTransaction txn, PartitionCursor cursor, long offset, Write write) {}

    private final CopyTopicWorkload workload;
    private final TxnProducer producer;
    private final String memberId;
    private final int generation;
    private @Nullable RecordWriter writer;
    private @Nullable CopyTransaction openTransaction;

    TransactionalCopier(SimGroupMember member, int partition, CopyTopicWorkload workload) {
        super(member, partition);
        this.workload = workload;
        this.memberId = member.memberId;
        this.generation = member.epoch;
        this.producer = workload.producer(member, partition);
    }

    /// Initialises the producer, which ends the open transaction of the previous owner.
    @Override
    void start() {
        var target = workload.target();
        if (isStopped()) return;
        if (target == null) {
            member.schedule(MAX_PAUSE_MS, this::start);
            return;
        }
        if (writer == null) {
            writer = new RecordWriter(member.client, target, "copier");
            writer.start(true);
        }
        producer.initialize().thenAccept(_ -> super.start());
    }

    @Override
    void readFrom(PartitionCursor from) {
        if (isStopped()) return;
        long before = from.nextOffset();
        from.poll().thenAccept(fetched -> {
            if (isStopped()) return;
            var entries = fetched.map(PartitionCursor.FetchedRecords::entries).orElse(List.of());
            for (var entry : entries)
                member.addEvent(new Event.Read(member.nowNs(), partition, entry.recordId(), entry.offset()));
            // commit the offset even if no records are left to copy: they may have been deleted
            if (from.nextOffset() == before)
                member.schedule(1 + member.client.random().nextInt(MAX_PAUSE_MS), () -> readFrom(from));
            else copy(from, entries);
        });
    }

    private void copy(PartitionCursor from, List<Entry> entries) {
        var target = workload.target();
        if (writer == null || target == null) throw new IllegalStateException("the copier has not started");
        var txn = new SimTransaction(producer);
        var current = new CopyTransaction(
                txn, from, from.nextOffset(), member.group.onCommitSent(partition, from.nextOffset(), member.nowNs()));
        openTransaction = current;
        workload.onTransactionStarted();
        if (!entries.isEmpty()) txn.addPart(writer, partition % target.partitions(), List.of(entries.size()));
        txn.write().thenAccept(isWritten -> {
            if (!isOpen(current)) return;
            if (!isWritten) {
                end(current, Errors.TRANSACTION_ABORTABLE);
                return;
            }
            var recordIds = txn.recordIds();
            for (int i = 0; i < entries.size(); i++)
                workload.copyHistory()
                        .onCopied(new RecordPosition(partition, entries.get(i).offset()), recordIds.get(i));
            commit(current);
        });
    }

    /// Whether this transaction is still open.
    private boolean isOpen(CopyTransaction transaction) {
        return openTransaction != null && openTransaction.txn == transaction.txn;
    }

    private void commit(CopyTransaction current) {
        var group = member.group;
        boolean mustBeRefused = group.mustRefuse(member, partition, memberId, generation);
        new TxnOffsetCommit(producer, member, memberId, generation, partition, current.offset)
                .commit()
                .thenAccept(code -> {
                    if (!isOpen(current)) return;
                    if (code == Errors.NONE && mustBeRefused)
                        throw group.acceptedFencedCommit(member, partition, generation);
                    end(current, code);
                });
    }

    /// @param code the outcome of the offset commit
    private void end(CopyTransaction current, Errors code) {
        boolean isOffsetCommitted = !MEMBER_FENCED.contains(code)
                && !TRANSACTION_ENDED.contains(code)
                && !producer.checkFenced(code, "TxnOffsetCommit");
        boolean commits = isOffsetCommitted && member.client.random().nextInt(ABORTS_ONE_IN) > 0;
        current.txn.end(commits).thenAccept(outcome -> {
            onEnded(current, outcome);
            if (isStopped()) return;
            if (MEMBER_FENCED.contains(code)) member.onCommitRefused(code);
            else if (outcome == Outcome.COMMITTED) readFrom(current.cursor);
            else start();
        });
    }

    private void onEnded(CopyTransaction current, Outcome outcome) {
        openTransaction = null;
        workload.onTransactionEnded();
        member.client
                .simulation()
                .trace(() -> "%s copied %d to %d: %s".formatted(member, partition, current.offset, outcome));
        switch (outcome) {
            case COMMITTED -> member.group.onCommitted(partition, current.write, current.offset, member.nowNs());
            case ABORTED -> member.group.onCommitRefused(partition, current.write);
            case UNKNOWN -> {}
        }
    }

    @Override
    void stop() {
        super.stop();
        var open = openTransaction;
        if (open != null && member.client.random().nextInt(CRASHES_ONE_IN) == 0) onEnded(open, open.txn.abandon());
    }
}
