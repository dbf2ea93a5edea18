package io.millrace.tiering.backup;

import static io.millrace.tiering.backup.BackedUpCluster.group;
import static io.millrace.tiering.backup.BackedUpCluster.schema;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.MetadataRecord;
import io.millrace.metadata.image.RemoteLog;
import io.millrace.metadata.image.TopicView;
import io.millrace.model.PartitionId;
import io.millrace.model.filter.HeaderFilter;
import io.millrace.model.record.LogRecord;
import io.millrace.store.StoreResult;
import io.millrace.tiering.backup.BackupCodec.Decoded;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32C;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

class BackupTest {

    private final BackedUpCluster cluster = new BackedUpCluster("c");

    private Backup backup(GroupOffsets... groups) {
        var withHeader = new LogRecord(-1, 9, UTF_8.encode("k"), null, List.of(new LogRecord.Header("h", null)));
        return new Backup(
                cluster.image(),
                5,
                6,
                List.of(groups),
                new SchemaRecords(BackedUpCluster.SCHEMAS, 2, List.of(schema("a", "1"), withHeader)));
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
                written, new Backup(written.image(), read.wallMs(), read.intervalMs(), read.groups(), read.schemas()));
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
        var bytes = ByteBuffer.wrap(BackupCodec.encode(backup())).putInt(8, 2);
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
            assertEquals(StoreResult.of(true), log.write(wanted).value());

        assertEquals(
                List.of(schema("gone", null), large, schema("changed", "2")),
                cluster.schemaLog.subList(3, cluster.schemaLog.size()));
    }
}
