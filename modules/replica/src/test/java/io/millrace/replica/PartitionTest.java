package io.millrace.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.log.EpochEnd;
import io.millrace.metadata.image.MetadataRecord;
import io.millrace.metadata.image.MetadataRecord.DiskQuotaExceeded;
import io.millrace.metadata.image.MetadataRecord.PartitionChanged;
import io.millrace.metadata.image.MetadataRecord.QuotaSet;
import io.millrace.metadata.image.PartitionState;
import io.millrace.metadata.image.QuotaEntity;
import io.millrace.model.OffsetRange;
import io.millrace.model.Promise;
import io.millrace.model.record.OneTimeProducers;
import io.millrace.model.record.RecordBatch;
import io.millrace.replica.append.AppendOptions;
import io.millrace.replica.append.AppendResult;
import io.millrace.replica.append.AppendResult.Appended;
import io.millrace.replica.append.AppendResult.Refused;
import io.millrace.replica.append.TransactionEnd;
import io.millrace.replica.append.TransactionVerifier;
import io.millrace.replica.read.ReadContext;
import io.millrace.replica.read.ReadResult;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

class PartitionTest extends ReplicaTest {

    private static final short ALL = -1;

    private Promise<AppendResult> append(Partition partition, ByteBuffer bytes, int acks) {
        return partition.append(bytes, (short) acks, fixture.release(bytes));
    }

    private static void assertRefused(Errors code, Promise<AppendResult> result) {
        assertEquals(code, assertInstanceOf(Refused.class, result.value()).code());
    }

    private static OffsetRange offsets(Promise<AppendResult> result) {
        return assertInstanceOf(Appended.class, result.value()).offsets();
    }

    @Test
    void theBatchesOfOneLoopIterationAreWrittenTogetherAndAnsweredAtItsEnd() throws IOException {
        var partition = fixture.orders();
        var one = append(partition, fixture.batch(), 1);
        var all = append(partition, fixture.batch(), ALL);
        var none = append(partition, fixture.batch(), 0);

        assertEquals(new OffsetRange(6, 9), offsets(none), "acks=0 does not wait");
        assertFalse(one.isDone() || all.isDone(), "nothing is written yet");
        assertEquals(0, fixture.disk.logWrites);
        assertEquals(0, fixture.released);
        assertEquals(9, partition.logEndOffset());
        assertEquals(0, partition.highWatermark());

        fixture.loop.endIteration();
        assertEquals(1, fixture.disk.logWrites);
        assertEquals(3, fixture.released);
        assertEquals(new OffsetRange(0, 3), offsets(one));
        assertEquals(new OffsetRange(3, 6), offsets(all));
        assertEquals(new Appended(new OffsetRange(0, 3), -1, 0), one.value());
        assertEquals(9, partition.highWatermark());
        assertEquals(
                List.of(0L, 3L, 6L),
                ReplicaFixture.read(partition, 0).stream()
                        .map(RecordBatch::baseOffset)
                        .toList());
    }

    @Test
    void consumersNeverSeeUncommittedRecords() throws IOException {
        var partition = fixture.orders();
        append(partition, fixture.batch(), 0);
        fixture.loop.endIteration();
        append(partition, fixture.batch(), 0);

        assertEquals(1, ReplicaFixture.read(partition, 0).size());
        var atEnd = assertInstanceOf(ReadResult.Records.class, partition.read(3, 100, -1, true));
        assertNull(atEnd.slice());
        assertEquals(3, atEnd.highWatermark());
        assertInstanceOf(ReadResult.Records.class, partition.read(6, 100, -1, true), "an offset that exists");
        var beyond = new ReadResult.Refused(Errors.OFFSET_OUT_OF_RANGE, 3, 0);
        assertEquals(beyond, partition.read(7, 100, -1, true));

        fixture.loop.endIteration();
        assertEquals(2, ReplicaFixture.read(partition, 0).size());
    }

    @Test
    void aFollowedTopicTakesNeitherRecordsNorMarkersNorDeletions() throws IOException {
        var partition = fixture.orders();
        fixture.change(new MetadataRecord.TopicFollowed(partition.id().topicId()));

        assertRefused(Errors.POLICY_VIOLATION, append(partition, fixture.batch(), ALL));
        var ended = partition.endTransaction(new TransactionEnd(5, (short) 0, 0, false, 1), 1_000);

        assertEquals(0, partition.logEndOffset());
        assertEquals(Errors.NONE, ended.value());
        assertFalse(partition.deletions().areAllowed());
    }

    @Test
    void aTopicAboveItsDiskQuotaTakesNoNewRecords() throws IOException {
        var partition = fixture.orders();
        fixture.change(new QuotaSet(QuotaEntity.ofTopicPrefix("ord"), "disk_bytes", 1000));
        var original = append(partition, fixture.producerBatch(5, 0), ALL);
        fixture.loop.endIteration();

        fixture.change(new DiskQuotaExceeded("ord", true), new DiskQuotaExceeded("other", true));
        var refused = assertInstanceOf(
                Refused.class,
                append(partition, fixture.producerBatch(5, 3), ALL).value());
        assertEquals(Errors.POLICY_VIOLATION, refused.code());
        assertTrue(refused.reason().contains("that begin with ord take more than their disk quota of 1000 bytes"));
        assertEquals(
                original.value(),
                append(partition, fixture.producerBatch(5, 0), ALL).value(),
                "it was stored");

        fixture.change(new DiskQuotaExceeded("ord", false));
        var accepted = append(partition, fixture.producerBatch(5, 3), ALL);
        fixture.loop.endIteration();
        assertEquals(new OffsetRange(3, 6), offsets(accepted));
    }

    @Test
    void aBatchForAnotherLogEndIsRefused() throws IOException {
        var partition = fixture.orders();
        assertRefused(Errors.OFFSET_OUT_OF_RANGE, appendAt(partition, 3));
        var first = appendAt(partition, 0);
        assertRefused(Errors.OFFSET_OUT_OF_RANGE, appendAt(partition, 0));
        var second = appendAt(partition, 3);
        fixture.loop.endIteration();
        assertEquals(new OffsetRange(0, 3), offsets(first));
        assertEquals(new OffsetRange(3, 6), offsets(second));
        assertEquals(4, fixture.released);
    }

    private Promise<AppendResult> appendAt(Partition partition, long logEnd) {
        var bytes = fixture.batch();
        var options = new AppendOptions(ALL, 1_000, TransactionVerifier.NONE, logEnd);
        return partition.append(bytes, options, fixture.release(bytes));
    }

    @Test
    void aDuplicateBatchWaitsForItsOriginalAndGetsItsOffsets() throws IOException {
        var partition = fixture.orders();
        append(partition, fixture.batch(), 0);
        var original = append(partition, fixture.producerBatch(77, 0), ALL);
        var repeated = append(partition, fixture.producerBatch(77, 0), ALL);
        assertEquals(1, fixture.released, "the bytes of the duplicate are not needed");
        assertFalse(repeated.isDone(), "the original is not committed yet");

        fixture.loop.endIteration();
        assertEquals(new OffsetRange(3, 6), offsets(original));
        assertEquals(original.value(), repeated.value());
        assertEquals(
                original.value(),
                append(partition, fixture.producerBatch(77, 0), ALL).value());
        assertEquals(6, partition.logEndOffset());
        assertEquals(2, ReplicaFixture.read(partition, 0).size());
        assertRefused(Errors.OUT_OF_ORDER_SEQUENCE_NUMBER, append(partition, fixture.producerBatch(77, 9), ALL));
        assertEquals(5, fixture.released);
        assertEquals(77, partition.producers().getFirst().producerId());
    }

    /// The first batch has gone to a former leader.
    @Test
    void aBatchCannotOvertakeTheFirstOfItsProducer() throws IOException {
        var partition = fixture.orders();
        // the partition is empty only for the first producer
        for (long id = 0; id < 2; id++) {
            var early = append(partition, fixture.producerBatch(id, 3), ALL);
            var first = append(partition, fixture.producerBatch(id, 0), ALL);
            var second = append(partition, fixture.producerBatch(id, 3), ALL);
            fixture.loop.endIteration();
            assertRefused(Errors.NOT_ENOUGH_REPLICAS, early);
            assertEquals(6 * id, offsets(first).first());
            assertEquals(6 * id + 3, offsets(second).first());
        }
    }

    /// Its state has expired, or has stayed in another cluster or a deleted topic of the same name.
    @Test
    void anUnknownProducerContinuesWithTheOldestBatchThatItRetries() throws IOException {
        var partition = fixture.orders();
        assertRefused(Errors.NOT_ENOUGH_REPLICAS, append(partition, fixture.producerBatch(7, 33), ALL));
        assertRefused(Errors.NOT_ENOUGH_REPLICAS, append(partition, fixture.producerBatch(7, 30), ALL));
        assertRefused(Errors.NOT_ENOUGH_REPLICAS, append(partition, fixture.producerBatch(7, 33), ALL));

        var first = append(partition, fixture.producerBatch(7, 30), ALL);
        var second = append(partition, fixture.producerBatch(7, 33), ALL);
        fixture.loop.endIteration();
        assertEquals(new OffsetRange(0, 3), offsets(first));
        assertEquals(new OffsetRange(3, 6), offsets(second));
    }

    @Test
    void aLateDuplicateDoesNotBlockAnUnknownProducer() throws IOException {
        var partition = fixture.orders();
        for (int sequence : List.of(3, 30, 30))
            assertRefused(Errors.NOT_ENOUGH_REPLICAS, append(partition, fixture.producerBatch(7, sequence), ALL));
        var retried = append(partition, fixture.producerBatch(7, 30), ALL);
        fixture.loop.endIteration();
        assertEquals(new OffsetRange(0, 3), offsets(retried));
    }

    @Test
    void withoutMemoryOnlyNewProducersAreRefused() throws IOException {
        var partition = fixture.orders();
        var last = append(partition, fixture.producerBatch(0, 0), ALL);
        for (long id = 1; id < 30_000 && !last.isDone(); id++) {
            if (id % 1_000 == 0) fixture.loop.endIteration();
            last = append(partition, fixture.producerBatch(id, 0), ALL);
        }
        var repeated = append(partition, fixture.producerBatch(0, 0), ALL);
        var next = append(partition, fixture.producerBatch(0, 3), ALL);
        fixture.loop.endIteration();

        assertRefused(Errors.NOT_ENOUGH_REPLICAS, last);
        assertEquals(new OffsetRange(0, 3), offsets(repeated));
        assertEquals(partition.logEndOffset(), offsets(next).end());
    }

    @Test
    void theRetryOfAProducerThatWasEvictedEarlyIsNotStoredTwice() throws IOException {
        var partition = fixture.orders();
        append(partition, fixture.producerBatch(0, 0), ALL);
        fixture.loop.endIteration();
        // as on a follower, which cannot refuse them
        var producers = partition.log().producers();
        for (long id = 1; producers.find(0) != null; id++)
            producers.onAppended(new RecordBatch(fixture.producerBatch(id, 0), 0), fixture.loop.monotonicNs());

        var retried = append(partition, fixture.producerBatch(0, 0), ALL);
        var newcomer = append(partition, fixture.producerBatch(1_000_000, 0), ALL);
        fixture.loop.endIteration();
        assertRefused(Errors.NOT_ENOUGH_REPLICAS, retried);
        assertEquals(new OffsetRange(3, 6), offsets(newcomer));
    }

    /// The node that repeats it does not know when the first attempt was.
    @Test
    void aRepeatedBatchOfAOneTimeProducerGetsItsTimestamp() throws IOException {
        var partition = fixture.orders();
        long id = OneTimeProducers.id(5);
        long firstMs = fixture.loop.wallMs();
        append(partition, fixture.producerBatch(id, 9), ALL);
        fixture.loop.endIteration();
        var repeated = append(partition, ReplicaFixture.batch(firstMs + 1_000, "k", id, 9), ALL);
        assertEquals(new Appended(new OffsetRange(0, 3), -1, 0, firstMs + 2), repeated.value());
    }

    /// A producer that waits for an old leader sends later batches to the new one, and repeats the first ones at
    /// last.
    @Test
    void aBatchThatIsRepeatedLateIsAppendedOnce() throws IOException {
        var partition = fixture.orders();
        for (int i = 0; i < 8; i++) append(partition, fixture.producerBatch(77, 3 * i), ALL);
        long end = partition.logEndOffset();
        var repeated = append(partition, fixture.producerBatch(77, 0), ALL);
        assertFalse(repeated.isDone(), "the original is not committed yet");

        fixture.loop.endIteration();
        assertRefused(Errors.DUPLICATE_SEQUENCE_NUMBER, repeated);
        assertEquals(end, partition.logEndOffset());
    }

    @Test
    void invalidBatchesAreRefusedAndReleased() throws IOException {
        var partition = fixture.orders("max.message.bytes", "100", "cleanup.policy", "compact");
        assertEquals(false, partition.deletions().areAllowed());
        assertRefused(Errors.MESSAGE_TOO_LARGE, append(partition, ReplicaFixture.batch(5, "a".repeat(60), -1, -1), 1));
        assertRefused(Errors.INVALID_RECORD, append(partition, ReplicaFixture.batch(5, null, -1, -1), 1));
        var broken = fixture.batch();
        broken.put(broken.limit() - 1, (byte) 0x7f);
        assertRefused(Errors.CORRUPT_MESSAGE, append(partition, broken, 1));
        var two = ByteBuffer.allocate(1000)
                .put(fixture.batch())
                .put(fixture.batch())
                .flip();
        assertRefused(Errors.INVALID_RECORD, append(partition, two, 1));
        var late = ReplicaFixture.batch(fixture.loop.wallMs() + 3_700_000, "k", -1, -1);
        assertRefused(Errors.INVALID_TIMESTAMP, append(partition, late, 1));
        assertEquals(5, fixture.released);
        assertEquals(0, partition.logEndOffset());

        append(partition, fixture.batch(), 1);
        fixture.loop.endIteration();
        assertEquals(1, ReplicaFixture.read(partition, 0).size());
    }

    @Test
    void logAppendTimeIsStamped() throws IOException {
        var partition = fixture.orders("message.timestamp.type", "LogAppendTime");
        long thenMs = fixture.loop.wallMs();
        var first = append(partition, ReplicaFixture.batch(5, "k", 77, 0), 1);
        fixture.loop.endIteration();
        fixture.loop.advanceTime(1_000);
        var repeated = append(partition, ReplicaFixture.batch(5, "k", 77, 0), 1);

        assertEquals(new Appended(new OffsetRange(0, 3), thenMs, 0), first.value());
        assertEquals(first.value(), repeated.value());
        var batch = ReplicaFixture.read(partition, 0).getFirst();
        assertTrue(batch.isLogAppendTime());
        assertEquals(thenMs, batch.maxTimestampMs());
        assertEquals(
                OptionalLong.of(thenMs), partition.offsetSearch().batchTime(1).find());
    }

    @Test
    void aTopicWithItsOwnCompressionTypeRecompresses() throws IOException {
        var partition = fixture.orders("compression.type", "zstd");
        var result = append(partition, fixture.batch(), 1);
        fixture.loop.endIteration();
        assertEquals(new OffsetRange(0, 1), offsets(result));
        assertEquals(4, ReplicaFixture.read(partition, 0).getFirst().codec());
        assertEquals(1, fixture.released);
    }

    @Test
    void tooFewReplicasInSyncRefuseOnlyAcksAll() {
        var partition = fixture.orders("min.insync.replicas", "2");
        fixture.addReplicaOutOfSync();
        assertRefused(Errors.NOT_ENOUGH_REPLICAS, append(partition, fixture.batch(), ALL));
        assertEquals(Errors.NOT_ENOUGH_REPLICAS, partition.checkAppend(ALL));
        assertEquals(Errors.NONE, partition.checkAppend((short) 1));
        var one = append(partition, fixture.batch(), 1);
        fixture.loop.endIteration();
        assertEquals(new OffsetRange(0, 3), offsets(one));
        assertEquals(2, fixture.released);
    }

    /// Settings of a large cluster are also used on a single node.
    @Test
    void aMinimumAboveTheNumberOfReplicasCountsAsThatNumber() {
        var partition = fixture.orders("min.insync.replicas", "3");
        assertEquals(Errors.NONE, partition.checkAppend(ALL));
        var all = append(partition, fixture.batch(), ALL);
        fixture.loop.endIteration();
        assertEquals(new OffsetRange(0, 3), offsets(all));
    }

    @Test
    void listenersAreNotifiedOnceOfNewRecordsOrAChange() {
        var partition = fixture.orders();
        var notified = new ArrayList<String>();
        Runnable quiet = () -> notified.add("quiet");
        partition.addListener(() -> notified.add("first"));
        partition.addListener(quiet);
        partition.removeListener(quiet);
        append(partition, fixture.batch(), 0);
        assertEquals(List.of(), notified);
        fixture.loop.endIteration();
        append(partition, fixture.batch(), 0);
        fixture.loop.endIteration();
        assertEquals(List.of("first"), notified);

        partition.addListener(() -> notified.add("epoch"));
        follow(new PartitionState(List.of(1), List.of(1), List.of(), 1, 1, 1));
        assertEquals(List.of("first", "epoch"), notified);
    }

    private void follow(PartitionState state) {
        fixture.change(new PartitionChanged(ReplicaFixture.ORDERS, 0, state));
    }

    @Test
    void readsWithAnotherLeaderEpochAreRefused() {
        var partition = fixture.orders();
        follow(new PartitionState(List.of(1), List.of(1), List.of(), 1, 4, 1));
        assertEquals(Errors.NONE, partition.checkLeaderEpoch(-1));
        assertEquals(Errors.NONE, partition.checkLeaderEpoch(4));
        assertEquals(Errors.FENCED_LEADER_EPOCH, partition.checkLeaderEpoch(3));
        assertEquals(Errors.UNKNOWN_LEADER_EPOCH, partition.checkLeaderEpoch(5));
        assertEquals(new ReadResult.Refused(Errors.FENCED_LEADER_EPOCH, -1, -1), partition.read(0, 9, 3, true));
        assertEquals(new ReadResult.Refused(Errors.UNKNOWN_LEADER_EPOCH, -1, -1), partition.read(0, 9, 5, true));
    }

    /// KIP-320: the consumer seeks to where the logs were still the same.
    @Test
    void aConsumerLearnsWhereTheLogDivergesFromWhatItHasRead() {
        var partition = fixture.orders();
        append(partition, fixture.batch(), 1);
        fixture.loop.endIteration();
        follow(new PartitionState(List.of(1), List.of(1), List.of(), 1, 5, 1));
        append(partition, fixture.batch(), 1);
        fixture.loop.endIteration();

        assertInstanceOf(ReadResult.Records.class, readAfter(partition, 0, 3));
        assertInstanceOf(ReadResult.Records.class, readAfter(partition, 5, 6));
        var epochZeroEnds = new ReadResult.Diverged(new EpochEnd(0, 3), 6, 0);
        assertEquals(epochZeroEnds, readAfter(partition, 0, 4), "records of epoch 0 that were truncated");
        assertEquals(epochZeroEnds, readAfter(partition, 3, 4), "records of an epoch that is not in the log");
        assertEquals(new ReadResult.Refused(Errors.OFFSET_OUT_OF_RANGE, 6, 0), readAfter(partition, 7, 4));
    }

    /// @param lastEpoch the epoch of the last record that the consumer has read
    private static ReadResult readAfter(Partition partition, int lastEpoch, long offset) {
        var result = partition.read(new ReadContext.Consumer(-1, lastEpoch, false), offset, 1 << 20, true);
        ReplicaFixture.release(result);
        return result;
    }

    @Test
    void batchesHaveTheLeaderEpochOfTheirAppend() throws IOException {
        var partition = fixture.orders();
        append(partition, fixture.batch(), 1);
        follow(new PartitionState(List.of(1), List.of(1), List.of(), 1, 1, 1));
        append(partition, fixture.batch(), 1);
        fixture.loop.endIteration();
        assertEquals(
                List.of(0, 1),
                ReplicaFixture.read(partition, 0).stream()
                        .map(RecordBatch::partitionLeaderEpoch)
                        .toList());
        assertEquals(0, partition.offsetSearch().epochs().epochOf(2));
        assertEquals(1, partition.offsetSearch().epochs().epochOf(3));
    }

    @Test
    void aLeaderThatIsReplacedFirstWritesItsPendingBatches() throws IOException {
        var partition = fixture.orders();
        var waiting = append(partition, fixture.batch(), ALL);
        follow(new PartitionState(List.of(1, 2), List.of(1, 2), List.of(), 2, 1, 1));
        assertTrue(waiting.isDone(), "the append does not wait for ever");
        assertEquals(1, fixture.released);
        fixture.loop.endIteration();

        assertRefused(Errors.NOT_LEADER_OR_FOLLOWER, append(partition, fixture.batch(), 1));
        assertEquals(Errors.NOT_LEADER_OR_FOLLOWER, partition.checkLeaderEpoch(-1));
        assertFalse(partition.isLeader());
        follow(new PartitionState(List.of(1, 2), List.of(1, 2), List.of(), 1, 2, 2));
        assertEquals(0, ReplicaFixture.read(partition, 0).getFirst().baseOffset(), "not the bytes of another request");
    }

    /// A producer without an id must not repeat what may be committed.
    @Test
    void aRefusalTellsWhetherTheBatchIsInTheLog() {
        var partition = fixture.orders();
        follow(new PartitionState(List.of(1, 2), List.of(1, 2), List.of(), 1, 1, 1));
        var waiting = append(partition, fixture.batch(), ALL);
        follow(new PartitionState(List.of(1, 2), List.of(1, 2), List.of(), 2, 2, 2));
        var late = append(partition, fixture.batch(), ALL);

        assertRefused(Errors.NOT_LEADER_OR_FOLLOWER, waiting);
        assertRefused(Errors.NOT_LEADER_OR_FOLLOWER, late);
        assertTrue(((Refused) waiting.value()).isAppended());
        assertFalse(((Refused) late.value()).isAppended());
    }

    @Test
    void recordsAreDeletedUpToTheHighWatermark() throws IOException {
        var partition = fixture.orders();
        for (int i = 0; i < 2; i++) append(partition, fixture.batch(), 1);
        fixture.loop.endIteration();
        append(partition, fixture.batch(), 1);

        assertEquals(Optional.empty(), partition.deletions().deleteBefore(7), "not committed yet");
        assertEquals(Optional.empty(), partition.deletions().deleteBefore(-2));
        assertEquals(Optional.of(3L), partition.deletions().deleteBefore(3));
        assertEquals(Optional.of(3L), partition.deletions().deleteBefore(1), "the start never goes back");
        assertEquals(new ReadResult.Refused(Errors.OFFSET_OUT_OF_RANGE, 6, 3), partition.read(2, 100, -1, true));
        assertEquals(Optional.of(6L), partition.deletions().deleteBefore(-1));
        var deleted = partition.deletions().whenDeletedOnReplicas(6, 60_000);
        assertFalse(deleted.isDone(), "the log start offset is not synced yet");
        fixture.runUntilIdle();
        assertEquals(Errors.NONE, deleted.value(), "there is no other replica");
        assertEquals(6, partition.logStartOffset());
        assertEquals(9, partition.highWatermark());
    }

    /// In Kafka such a deletion succeeds, because it is not synced.
    @Test
    void aDeletionWithoutTimeoutWaitsForTheSyncOfThisNode() throws IOException {
        var partition = fixture.orders("cleanup.policy", "");
        assertTrue(partition.deletions().areAllowed());
        append(partition, fixture.batch(), 1);
        fixture.loop.endIteration();
        for (int timeoutMs = -1; timeoutMs <= 0; timeoutMs++) {
            long start = partition.deletions().deleteBefore(2 + timeoutMs).orElseThrow();
            var deleted = partition.deletions().whenDeletedOnReplicas(start, timeoutMs);
            fixture.loop.endIteration();
            assertFalse(deleted.isDone());
            fixture.runUntilIdle();
            assertEquals(Errors.NONE, deleted.value());
        }
    }

    @Test
    void afterAFailedWriteNothingIsAcknowledgedAnyMore() {
        var partition = fixture.orders();
        append(partition, fixture.batch(), 1);
        fixture.loop.endIteration();
        var notified = new ArrayList<String>();
        partition.addListener(() -> notified.add("notified"));
        fixture.disk.failsWrites = true;
        var one = append(partition, fixture.batch(), 1);
        var all = append(partition, fixture.batch(), ALL);
        fixture.loop.endIteration();

        assertRefused(Errors.KAFKA_STORAGE_ERROR, one);
        assertRefused(Errors.KAFKA_STORAGE_ERROR, all);
        assertEquals(3, fixture.released);
        assertEquals(List.of("notified"), notified);
        assertEquals(3, partition.highWatermark());
        fixture.disk.failsWrites = false;
        assertRefused(Errors.KAFKA_STORAGE_ERROR, append(partition, fixture.batch(), 1));
        assertEquals(new ReadResult.Refused(Errors.KAFKA_STORAGE_ERROR, -1, -1), partition.read(0, 9, -1, true));
        assertEquals(Errors.KAFKA_STORAGE_ERROR, partition.checkAppend((short) 1));
        assertFalse(partition.isLeader());
        partition.maintenance().applyRetention();
    }

    @Test
    void aFailedReadDoesNotAffectAppends() throws IOException {
        var partition = fixture.orders("index.interval.bytes", "0");
        for (int i = 0; i < 2_000; i++) append(partition, fixture.batch(), 0);
        fixture.loop.endIteration();
        var waiting = append(partition, fixture.batch(), 1);
        fixture.disk.failsReads = true;
        assertEquals(
                new ReadResult.Refused(Errors.KAFKA_STORAGE_ERROR, -1, -1), ReplicaFixture.readNow(partition, 1, 9));
        assertFalse(waiting.isDone());
        fixture.loop.endIteration();
        assertEquals(new OffsetRange(6_000, 6_003), offsets(waiting));
        assertEquals(2_001, fixture.released);

        fixture.disk.failsReads = false;
        assertTrue(partition.isLeader());
        assertEquals(0, ReplicaFixture.read(partition, 1).getFirst().baseOffset());
    }

    /// Bytes are released as soon as a log fails, and then reused.
    @Test
    void aFailedLogNeverWritesItsPendingBatches() throws IOException {
        var partition = fixture.orders();
        append(partition, fixture.batch(), 1);
        fixture.loop.endIteration();
        append(partition, fixture.batch(), 1);
        fixture.disk.failsWrites = true;
        fixture.loop.endIteration();
        fixture.disk.failsWrites = false;
        fixture.close();

        fixture = new ReplicaFixture(dir);
        assertEquals(3, fixture.orders().logEndOffset());
    }

    @Test
    void stoppingAShardAnswersAllRequests() {
        var partition = fixture.orders();
        var waiting = append(partition, fixture.batch(), ALL);
        var notified = new ArrayList<String>();
        partition.addListener(() -> notified.add("notified"));
        fixture.shard.stop();
        assertEquals(new OffsetRange(0, 3), offsets(waiting), "it was written before");
        assertEquals(List.of("notified"), notified);
        assertRefused(Errors.KAFKA_STORAGE_ERROR, append(partition, fixture.batch(), 1));
        assertEquals(2, fixture.released);
        fixture.loop.endIteration();
    }
}
