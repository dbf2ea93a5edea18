package io.millrace.metadata.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.millrace.metadata.layout.UnreadableRecordException;
import io.millrace.model.OffsetRange;
import io.millrace.model.PartitionId;
import io.millrace.model.storage.PartitionStorage;
import io.millrace.model.storage.StorageAnswer;
import io.millrace.model.storage.StorageFinding;
import io.millrace.model.storage.StorageQuery;
import io.millrace.model.storage.UploadProgress;
import java.nio.ByteBuffer;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

class StorageCodecTest {

    @Test
    void queriesAreDecodedAsEncoded() {
        for (var query : List.of(
                new StorageQuery.Status(),
                new StorageQuery.ListBackups(),
                new StorageQuery.Flush(-7),
                new StorageQuery.RestoreTopic(1, "a", "b", 2L, false),
                new StorageQuery.RestoreTopic(1, "a", "b", null, true),
                new StorageQuery.RestoreTopic(1, "a", "b", null, false, true, 3L),
                new StorageQuery.Upload(List.of(), 4),
                new StorageQuery.Upload(
                        List.of(new StorageQuery.Upload.Target(new PartitionId(new Uuid(1, 2), 3), Long.MAX_VALUE))),
                new StorageQuery.Discard("orders", true, false),
                new StorageQuery.Verify("orders", true, "listed/ä")))
            assertEquals(query, StorageCodec.decodeQuery(ByteBuffer.wrap(StorageCodec.encode(query))));
    }

    @Test
    void answersAreDecodedAsEncoded() {
        var partition = new PartitionStorage(
                "orders", 1, PartitionStorage.Tiering.PAUSED, new OffsetRange(2, 30), 4, 5, 6, 7, 8, 9);
        var answers = List.of(
                new StorageAnswer.NodeStatus(
                        1, "s3://b", true, "down", 2, new StorageAnswer.Usage(3, 4, 5, 6, 7, 8, 9), List.of(partition)),
                new StorageAnswer.Verified(
                        1, 2, List.of(new StorageFinding(StorageFinding.Kind.CORRUPT, "key", 3, "why")), "next"),
                new StorageAnswer.Discarded(1, 2, 3, 4),
                new StorageAnswer.BackupList("a", List.of(new StorageAnswer.BackupList.Point("b", 1))),
                new StorageAnswer.Uploading(
                        List.of(new UploadProgress(new PartitionId(new Uuid(1, 2), 3), 4, 5, "why"))),
                new StorageAnswer.Flushed(true, 1, 2, 3, List.of("a"), List.of("b")),
                new StorageAnswer.RestoredTopic(true, 1, 2, 3, List.of(new OffsetRange(4, 5)), List.of("a")),
                new StorageAnswer.Failed(Errors.KAFKA_STORAGE_ERROR, "why"));
        for (var answer : answers)
            assertEquals(answer, StorageCodec.decodeAnswer(ByteBuffer.wrap(StorageCodec.encode(answer))));
    }

    @Test
    void aQueryThatIsCutShortIsRefused() {
        var bytes = StorageCodec.encode(new StorageQuery.Verify("orders", true, "x"));
        for (int length = 0; length < bytes.length; length++) {
            var part = ByteBuffer.wrap(bytes, 0, length);
            assertThrows(UnreadableRecordException.class, () -> StorageCodec.decodeQuery(part));
        }
    }
}
