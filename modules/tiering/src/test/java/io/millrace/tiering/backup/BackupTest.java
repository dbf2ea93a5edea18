package io.millrace.tiering.backup;

import static io.millrace.tiering.backup.BackedUpCluster.group;
import static io.millrace.tiering.backup.BackedUpCluster.schema;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.millrace.coordinator.sharestate.DeliveryState;
import io.millrace.coordinator.sharestate.OffsetSet;
import io.millrace.coordinator.sharestate.Progress;
import io.millrace.coordinator.sharestate.ShareState;
import io.millrace.coordinator.sharestate.StateBatch;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.ManifestSummary;
import io.millrace.metadata.image.MetadataRecord;
import io.millrace.metadata.image.ObjectId;
import io.millrace.metadata.image.ObjectRef;
import io.millrace.metadata.image.RemoteLog;
import io.millrace.metadata.image.TopicView;
import io.millrace.model.OffsetRange;
import io.millrace.model.PartitionId;
import io.millrace.model.Result;
import io.millrace.model.filter.HeaderFilter;
import io.millrace.model.record.LogRecord;
import io.millrace.tiering.backup.BackupCodec.Decoded;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.zip.CRC32C;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BackupTest {

    private final BackedUpCluster cluster = new BackedUpCluster("c");

    private Backup backup(GroupOffsets... groups) {
        var withHeader = new LogRecord(-1, 9, UTF_8.encode("k"), null, List.of(new LogRecord.Header("h", null)));
        return new Backup(
                cluster.image(),
                5,
                6,
                List.of(groups),
                new SchemaRecords(BackedUpCluster.SCHEMAS, 2, List.of(schema("a", "1"), withHeader)),
                cluster.topicDefaults());
    }

    private static Decoded decode(byte[] bytes) {
        return BackupCodec.decode(ByteBuffer.wrap(bytes));
    }

    @Test
    void aBackupIsReadAsItWasWritten() throws IOException {
        var written = backup(
                new GroupOffsets("größe", false, List.of(new GroupOffsets.Entry(BackedUpCluster.ORDERS, 4, "note"))),
                group("share", 1));

        var read = ((Decoded.Valid) decode(BackupCodec.encode(written))).backup();

        assertEquals(written.image().records(), read.image().records());
        assertEquals(
                written,
                new Backup(
                        written.image(),
                        read.wallMs(),
                        read.intervalMs(),
                        read.groups(),
                        read.schemas(),
                        read.topicDefaults()));
    }

    @Test
    void finishedJobsAndDeliveryCountsOfAQueueAreReadBack() throws IOException {
        var retried = new StateBatch(new OffsetRange(0, 1), DeliveryState.AVAILABLE, 2);
        var state = new ShareState(0, 0, 0, 3, List.of(retried), new Progress(OffsetSet.EMPTY.with(1, 4), 0));
        var queue = new GroupOffsets("mails", true, List.of(new GroupOffsets.Entry(BackedUpCluster.ORDERS, state)));

        var read = ((Decoded.Valid) decode(BackupCodec.encode(backup(queue).withRecent(RecentHistory.EMPTY)))).backup();

        assertEquals(List.of(queue), read.groups());
    }

    @Test
    void eachChangedByteAndEachMissingEndIsDamage() throws IOException {
        var bytes = BackupCodec.encode(backup(group("billing", 4)));
        for (int i = 0; i < bytes.length; i++) {
            var changed = bytes.clone();
            changed[i] ^= 2;
            assertInstanceOf(Decoded.Damaged.class, decode(changed), "byte " + i);
            assertInstanceOf(Decoded.Damaged.class, decode(Arrays.copyOf(bytes, i)), i + " bytes");
        }
    }

    @Test
    void aNewerFormatOrFeatureLevelIsNotDamage() throws IOException {
        var bytes = ByteBuffer.wrap(BackupCodec.encode(backup())).putInt(8, 5);
        var crc = new CRC32C();
        crc.update(bytes.slice(8, bytes.limit() - 8));
        assertEquals(
                new Decoded.Newer(),
                decode(bytes.putInt(4, (int) crc.getValue()).array()));

        cluster.apply(
                new MetadataRecord.FeatureLevelSet(ClusterLevel.FEATURE, (short) (ClusterLevel.NEWEST.number() + 1)));
        assertEquals(new Decoded.Newer(), decode(BackupCodec.encode(backup())));
    }

    @Test
    void noRestoredOffsetIsBeyondTheEndOfItsPartition() {
        var view = new TopicView(
                "eu",
                new Uuid(2, 2),
                BackedUpCluster.ORDERS.topicId(),
                ((HeaderFilter.Result.Valid) HeaderFilter.parse("a = 'b'")).filter());
        cluster.apply(
                new MetadataRecord.ViewCreated(view),
                new MetadataRecord.RemoteLogSet(BackedUpCluster.ORDERS, new RemoteLog(1, 10, null)));

        var restored = backup(
                        group("behind", 4),
                        group("share-ahead", 11),
                        at("of-view", view.id(), 12),
                        at("of-deleted", new Uuid(3, 3), 1),
                        at("not-tiered", BackedUpCluster.SCHEMAS, 2))
                .restoredGroups();

        assertEquals(
                List.of(
                        group("behind", 4),
                        group("share-ahead", 10),
                        at("of-view", view.id(), 10),
                        at("not-tiered", BackedUpCluster.SCHEMAS, 0)),
                restored);
    }

    /// The store has these offsets of `orders`.
    private void upload(long first, long end) {
        var objects = new ManifestSummary(
                new ObjectRef(new ObjectId(0, 1), 9, 9),
                new OffsetRange(first, end),
                0,
                1,
                1,
                new ManifestSummary.Oldest(end, 1, 1),
                new ManifestSummary.Compaction(0, 1, 1, 1));
        cluster.apply(new MetadataRecord.RemoteLogSet(BackedUpCluster.ORDERS, new RemoteLog(1, first, objects)));
    }

    @ParameterizedTest
    @CsvSource({"0, 0", "2, 0", "5, 5", "12, 10"})
    void whatAShareGroupHasSkippedComesBackAsFarAsTheRecordsDo(long skippedEnd, long expected) throws IOException {
        upload(2, 10);
        cluster.offsets.put("share", 15L);
        cluster.skippedEnd = skippedEnd;
        var group = GroupCollection.collect(cluster, List.of()).value().groups().getFirst();
        var read = ((Decoded.Valid) decode(BackupCodec.encode(backup(group)))).backup();
        var restored = new BackedUpCluster("new");

        assertEquals(
                Map.of(), GroupRestore.write(restored, read.restoredGroups()).value());

        assertEquals(expected, restored.skippedEnd);
    }

    /// Done are the offsets before 4, and 6, 7 and 9.
    @ParameterizedTest
    @CsvSource({"3, ''", "4, ''", "6, ''", "7, 2.1", "9, 2.2", "10, 2.2.1.1"})
    void noOffsetBeyondTheRestoredEndCountsAsRedriven(long end, String expected) {
        upload(0, end);
        var offsets = List.of(new GroupOffsets.Entry(BackedUpCluster.ORDERS, 4, "2.2.1.1"));

        var restored = backup(
                        new GroupOffsets("orders.redrive", false, offsets), new GroupOffsets("other", false, offsets))
                .restoredGroups();

        assertEquals(
                List.of(expected, "2.2.1.1"),
                restored.stream()
                        .map(group -> group.offsets().getFirst().metadata())
                        .toList());
    }

    @Test
    void aBackupOfTheFirstFormatIsRead() {
        var bytes = Base64.getDecoder()
                .decode("TVJCSxrUQssAAAABeAFjYmNkZGRiTObiYWJPyszJycxLZ2BkgAAEzcHAWpyRWJTKiBCCKWGDKkamAFDgBZ8=");

        var read = ((Decoded.Valid) decode(bytes)).backup();

        var allSkipped = new GroupOffsets.Entry(BackedUpCluster.ORDERS, 3, "", 3);
        assertEquals(List.of(group("billing", 4), new GroupOffsets("share", true, List.of(allSkipped))), read.groups());
        assertNull(read.topicDefaults());
    }

    private static GroupOffsets at(String group, Uuid topic, long offset) {
        return new GroupOffsets(group, false, List.of(new GroupOffsets.Entry(new PartitionId(topic, 0), offset, "")));
    }

    @Test
    void onlyTheSchemasThatDifferAreWritten() {
        cluster.schemaLog.addAll(List.of(schema("same", "1"), schema("changed", "1"), schema("gone", "1")));
        var large = schema("large", "x".repeat(300_000));
        var wanted = new SchemaRecords(
                BackedUpCluster.SCHEMAS, 9, List.of(schema("same", "1"), large, schema("changed", "2")));
        var log = new SchemaLog(cluster, FileThread.CALLER);

        for (int repetition = 0; repetition < 2; repetition++)
            assertEquals(Result.of(true), log.write(wanted).result().value());

        assertEquals(
                List.of(schema("gone", null), large, schema("changed", "2")),
                cluster.schemaLog.subList(3, cluster.schemaLog.size()));
    }
}
