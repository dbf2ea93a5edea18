package io.millrace.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.log.LogCleaner;
import io.millrace.log.compaction.CleaningResult.Outcome;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.MetadataRecord.FeatureLevelSet;
import io.millrace.metadata.image.MetadataRecord.NodeRegistered;
import io.millrace.metadata.image.MetadataRecord.PartitionChanged;
import io.millrace.metadata.image.Node;
import io.millrace.metadata.image.NodeState;
import io.millrace.metadata.image.PartitionState;
import io.millrace.model.record.BatchBuilder;
import io.millrace.model.record.LogRecord;
import io.millrace.model.record.RecordReader.MalformedRecords;
import io.millrace.replica.read.ReadContext;
import io.millrace.wire.record.KafkaBatchFilter;
import io.millrace.wire.record.KafkaRecordReader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Node 1 leads a compacted partition that a follower or a directory move copies. Offset 0 has a value, and
/// offset 1 its tombstone, which expires after a second.
class HeldTombstonesTest extends ReplicationTest {

    private static final KafkaRecordReader READER = new KafkaRecordReader(1 << 20);
    private static final LogCleaner.Limits LIMITS = new LogCleaner.Limits(1 << 16, 0.9, Double.MAX_VALUE);
    private static final long STANDSTILL_MS = TimeUnit.NANOSECONDS.toMillis(PurgeHolds.MAX_STANDSTILL_NS);

    /// At one byte per second, a move pauses after this value for longer than it holds tombstones.
    private static final int VALUE_BYTES = 2_000;

    private static final byte DELETED_KEY = 0;
    private static final byte OTHER_KEY = 1;

    @Override
    ReplicaFixture newFixture() throws IOException {
        return new ReplicaFixture(dir, new FaultyDisk(), READER, new KafkaBatchFilter(READER), peers);
    }

    @BeforeEach
    void begin() {
        fixture.change(new FeatureLevelSet(ClusterLevel.FEATURE, ClusterLevel.LOG_DIRECTORIES.number()));
        fixture.orders(
                "cleanup.policy", "compact",
                "segment.ms", "1",
                "delete.retention.ms", "1000",
                "min.insync.replicas", "1");
        put(DELETED_KEY, ByteBuffer.allocate(VALUE_BYTES));
        put(DELETED_KEY, null);
    }

    @Test
    void aFollowerHoldsTheTombstoneUntilItIsFenced() throws Exception {
        setFollowerState(NodeState.ACTIVE);
        var state = new PartitionState(List.of(1, 2), List.of(1), List.of(), 1, 0, 1);
        fixture.change(new PartitionChanged(ReplicaFixture.ORDERS, 0, state));
        ReplicaFixture.release(partition().read(new ReadContext.Follower(2, 2, 0, 0), 1, 1, true));

        compactTwice();
        assertEquals(List.of(1L), offsetsOfDeletedKey());

        setFollowerState(NodeState.FENCED);
        compactTwice();
        assertEquals(List.of(), offsetsOfDeletedKey());
        assertEquals(2, partition().reader().purgePoint().end());
    }

    @Test
    void aMoveHoldsTheTombstoneAndStartsAnewIfItHasStoodStillUntilThePurge() throws Exception {
        fixture.setServerValue("replica.catchup.bytes.per.second", "1");
        var target = otherLogDir();
        assertEquals(
                Errors.NONE,
                fixture.shard.moveToLogDir(ReplicaFixture.ORDERS, 0, target).value());
        pass(20);
        assertEquals(1, fixture.shard.futureReplicas().getFirst().offsetLag(), "only the value is copied");

        compactTwice();
        assertEquals(List.of(1L), offsetsOfDeletedKey());

        pass(STANDSTILL_MS);
        compactTwice();
        assertEquals(List.of(), offsetsOfDeletedKey());

        fixture.setServerValue("replica.catchup.bytes.per.second", "0");
        pass(TimeUnit.SECONDS.toMillis(VALUE_BYTES));
        for (int i = 0; i < 20; i++) pass(100);
        assertEquals(target, partition().logDir());
        assertEquals(List.of(), offsetsOfDeletedKey());
        assertEquals(2, partition().reader().purgePoint().end(), "followers must still learn of the purge");
    }

    @Test
    void aMoveKeepsTheAgeOfTheRecords() {
        long appendedNs = partition().reader().lastAppendNs();
        pass(60_000);
        var target = otherLogDir();
        assertEquals(
                Errors.NONE,
                fixture.shard.moveToLogDir(ReplicaFixture.ORDERS, 0, target).value());
        for (int i = 0; i < 20; i++) pass(100);

        assertEquals(target, partition().logDir());
        assertEquals(appendedNs, partition().reader().lastAppendNs());
    }

    private Path otherLogDir() {
        return partition().logDir().equals(dir) ? dir.resolve(ReplicaFixture.SECOND) : dir;
    }

    private void setFollowerState(NodeState state) {
        fixture.change(new NodeRegistered(new Node(2, new Uuid(2, 2), Uuid.ONE_UUID, "", List.of(), state)));
    }

    /// Appends a record in a segment of its own.
    private void put(byte key, @Nullable ByteBuffer value) {
        pass(2);
        var record = LogRecord.of(fixture.loop.wallMs(), ByteBuffer.wrap(new byte[] {key}), value);
        partition().append(new BatchBuilder().add(record).build(), (short) 1, () -> {});
        fixture.runUntilIdle();
    }

    private void pass(long ms) {
        fixture.loop.advanceTime(ms);
        fixture.files.later();
        fixture.runUntilIdle();
    }

    /// The first compaction sets the delete horizon, and the second one comes after it.
    private void compactTwice() {
        for (int round = 0; round < 2; round++) {
            pass(1_001);
            put(OTHER_KEY, ByteBuffer.allocate(1));
            pass(1);
            var cleaner = fixture.context.logDirectories().of(partition().log()).cleaner();
            var outcome = partition().maintenance().compact(cleaner, LIMITS, fixture.context.codecs(), fixture.loop);
            for (int i = 0; i < 50 && !outcome.isDone(); i++) pass(1);
            assertEquals(Outcome.CLEANED, outcome.value());
        }
    }

    private List<Long> offsetsOfDeletedKey() throws IOException, MalformedRecords {
        var offsets = new ArrayList<Long>();
        var deleted = ByteBuffer.wrap(new byte[] {DELETED_KEY});
        for (long next = 0; next < partition().logEndOffset(); ) {
            var batch = ReplicaFixture.read(partition(), next).getFirst();
            READER.read(batch, record -> {
                if (deleted.equals(record.key())) offsets.add(record.offset());
            });
            next = batch.endOffset();
        }
        return offsets;
    }
}
