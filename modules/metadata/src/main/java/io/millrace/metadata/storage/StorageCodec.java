package io.millrace.metadata.storage;

import io.millrace.metadata.image.RemoteLogCodec;
import io.millrace.metadata.image.ValueCodecs;
import io.millrace.metadata.layout.FieldReader;
import io.millrace.metadata.layout.FieldWriter;
import io.millrace.metadata.layout.VersionedMessage;
import io.millrace.model.metrics.DecodedSize;
import io.millrace.model.storage.PartitionStorage;
import io.millrace.model.storage.PartitionStorage.Tiering;
import io.millrace.model.storage.StorageAnswer;
import io.millrace.model.storage.StorageFinding;
import io.millrace.model.storage.StorageFinding.Kind;
import io.millrace.model.storage.StorageQuery;
import io.millrace.model.storage.UploadProgress;
import java.nio.ByteBuffer;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;

/// Encodes [StorageQuery] and [StorageAnswer]. The layout of a version never changes.
public final class StorageCodec {

    private static final VersionedMessage QUERY = new VersionedMessage("a question about the object store", 1);
    private static final VersionedMessage ANSWER = new VersionedMessage("an answer about the object store", 1);

    /// The position is the code: never reorder them.
    private static final List<Tiering> TIERINGS = List.of(Tiering.ON, Tiering.PAUSED, Tiering.OFF);
    private static final List<Kind> KINDS = List.of(Kind.MISSING, Kind.CORRUPT, Kind.ORPHANED);

    private StorageCodec() {}

    public static byte[] encode(StorageQuery query) {
        var out = new FieldWriter();
        int type = switch (query) {
            case StorageQuery.Status() -> 1;
            case StorageQuery.ListBackups() -> 4;
            case StorageQuery.Flush(long id) -> {
                out.number(id);
                yield 5;
            }
            case StorageQuery.Upload(var targets, long imageIndex) -> {
                out.list(targets, target -> {
                    ValueCodecs.write(target.partition(), out);
                    out.number(target.endOffset());
                });
                if (imageIndex == 0) yield 6;
                out.number(imageIndex);
                yield 8;
            }
            case StorageQuery.RestoreTopic restore -> {
                out.number(restore.id());
                out.text(restore.topic());
                out.text(restore.newName());
                out.optional(restore.atMs(), out::number);
                out.flag(restore.isUnadopted());
                if (!restore.hasNewOptions()) yield 7;
                out.flag(restore.merges());
                out.optional(restore.deletedSinceMs(), out::number);
                yield 9;
            }
            case StorageQuery.Erase(var topic, boolean isDryRun) -> {
                out.text(topic);
                out.flag(isDryRun);
                yield 10;
            }
            case StorageQuery.Verify(var topic, boolean isDeep, var cursor) -> {
                out.text(topic);
                out.flag(isDeep);
                out.text(cursor);
                yield 2;
            }
            case StorageQuery.Discard(var topic, boolean isDryRun, boolean includesMissing) -> {
                out.text(topic);
                out.flag(isDryRun);
                out.flag(includesMissing);
                yield 3;
            }
        };
        return QUERY.encode(type, out);
    }

    /// @throws UnreadableRecordException when the bytes are invalid, or were sent by a newer release
    public static StorageQuery decodeQuery(ByteBuffer bytes) {
        return decodeQuery(bytes, DecodedSize.UNLIMITED);
    }

    /// The same for the request of a client.
    public static StorageQuery decodeQuery(ByteBuffer bytes, DecodedSize size) {
        return QUERY.decode(bytes, size, (type, in) -> switch (type) {
            case 1 -> new StorageQuery.Status();
            case 4 -> new StorageQuery.ListBackups();
            case 5 -> new StorageQuery.Flush(in.longNumber());
            case 6, 8 ->
                new StorageQuery.Upload(
                        in.list(() -> new StorageQuery.Upload.Target(ValueCodecs.partitionId(in), in.longNumber())),
                        type == 8 ? in.longNumber() : 0);
            case 7, 9 ->
                new StorageQuery.RestoreTopic(
                        in.longNumber(),
                        in.text(),
                        in.text(),
                        in.optional(in::longNumber),
                        in.flag(),
                        type == 9 && in.flag(),
                        type == 9 ? in.optional(in::longNumber) : null);
            case 10 -> new StorageQuery.Erase(in.text(), in.flag());
            case 2 -> new StorageQuery.Verify(in.text(), in.flag(), in.text());
            case 3 -> new StorageQuery.Discard(in.text(), in.flag(), in.flag());
            default -> throw QUERY.unknownTypeError(type);
        });
    }

    public static byte[] encode(StorageAnswer answer) {
        var out = new FieldWriter();
        int type = switch (answer) {
            case StorageAnswer.NodeStatus status -> {
                write(status, out);
                yield 1;
            }
            case StorageAnswer.Verified(long objects, long bytes, var findings, var cursor) -> {
                out.number(objects);
                out.number(bytes);
                out.list(findings, finding -> write(finding, out));
                out.text(cursor);
                yield 2;
            }
            case StorageAnswer.BackupList(var owner, var points) -> {
                out.text(owner);
                out.list(points, point -> {
                    out.text(point.clusterId());
                    out.number(point.wallMs());
                });
                yield 5;
            }
            case StorageAnswer.Uploading(var partitions) -> {
                out.list(partitions, partition -> write(partition, out));
                yield 6;
            }
            case StorageAnswer.Flushed flushed -> {
                write(flushed, out);
                yield 7;
            }
            case StorageAnswer.RestoredTopic restored -> {
                write(restored, out);
                yield 8;
            }
            case StorageAnswer.Failed(var code, var reason) -> {
                out.number(code.code());
                out.text(reason);
                yield 3;
            }
            case StorageAnswer.Discarded(int partitions, long objects, long bytes, long missing) -> {
                numbers(out, partitions, objects, bytes, missing);
                yield 4;
            }
        };
        return ANSWER.encode(type, out);
    }

    /// @throws UnreadableRecordException when the bytes are invalid, or were sent by a newer release
    public static StorageAnswer decodeAnswer(ByteBuffer bytes) {
        return ANSWER.decode(bytes, (type, in) -> switch (type) {
            case 1 ->
                new StorageAnswer.NodeStatus(
                        in.number(),
                        in.text(),
                        in.flag(),
                        in.text(),
                        in.longNumber(),
                        usage(in),
                        in.list(() -> partition(in)));
            case 2 ->
                new StorageAnswer.Verified(
                        in.longNumber(),
                        in.longNumber(),
                        in.list(() -> new StorageFinding(in.choice(KINDS), in.text(), in.longNumber(), in.text())),
                        in.text());
            case 3 -> new StorageAnswer.Failed(Errors.forCode((short) in.number()), in.text());
            case 4 -> new StorageAnswer.Discarded(in.number(), in.longNumber(), in.longNumber(), in.longNumber());
            case 5 ->
                new StorageAnswer.BackupList(
                        in.text(), in.list(() -> new StorageAnswer.BackupList.Point(in.text(), in.longNumber())));
            case 6 ->
                new StorageAnswer.Uploading(in.list(() ->
                        new UploadProgress(ValueCodecs.partitionId(in), in.longNumber(), in.longNumber(), in.text())));
            case 7 ->
                new StorageAnswer.Flushed(
                        in.flag(),
                        in.longNumber(),
                        in.longNumber(),
                        in.longNumber(),
                        in.list(in::text),
                        in.list(in::text));
            case 8 ->
                new StorageAnswer.RestoredTopic(
                        in.flag(),
                        in.longNumber(),
                        in.longNumber(),
                        in.longNumber(),
                        in.list(() -> RemoteLogCodec.offsets(in)),
                        in.list(in::text));
            default -> throw ANSWER.unknownTypeError(type);
        });
    }

    private static void write(StorageAnswer.NodeStatus status, FieldWriter out) {
        var usage = status.usage();
        out.number(status.node());
        out.text(status.location());
        out.flag(status.isReadOnly());
        out.text(status.problem());
        out.number(status.backupWallMs());
        numbers(out, usage.uptimeMs(), usage.writes(), usage.reads(), usage.failures());
        numbers(out, usage.uploadedBytes(), usage.downloadedBytes(), usage.cacheBytes());
        out.list(status.partitions(), partition -> write(partition, out));
    }

    private static StorageAnswer.Usage usage(FieldReader in) {
        return new StorageAnswer.Usage(
                in.longNumber(),
                in.longNumber(),
                in.longNumber(),
                in.longNumber(),
                in.longNumber(),
                in.longNumber(),
                in.longNumber());
    }

    private static void write(PartitionStorage partition, FieldWriter out) {
        out.text(partition.topic());
        out.number(partition.partition());
        out.choice(partition.tiering(), TIERINGS);
        RemoteLogCodec.write(partition.offsets(), out);
        numbers(out, partition.localStart(), partition.remoteEnd(), partition.localBytes());
        numbers(out, partition.remoteBytes(), partition.objects(), partition.uploadLagMs());
    }

    private static PartitionStorage partition(FieldReader in) {
        return new PartitionStorage(
                in.text(),
                in.number(),
                in.choice(TIERINGS),
                RemoteLogCodec.offsets(in),
                in.longNumber(),
                in.longNumber(),
                in.longNumber(),
                in.longNumber(),
                in.longNumber(),
                in.longNumber());
    }

    private static void write(StorageFinding finding, FieldWriter out) {
        out.choice(finding.kind(), KINDS);
        out.text(finding.key());
        out.number(finding.sizeBytes());
        out.text(finding.detail());
    }

    private static void write(UploadProgress progress, FieldWriter out) {
        ValueCodecs.write(progress.partition(), out);
        numbers(out, progress.targetOffset(), progress.firstOffset());
        out.text(progress.problem());
    }

    private static void write(StorageAnswer.Flushed flushed, FieldWriter out) {
        out.flag(flushed.isDone());
        numbers(out, flushed.uploadedRecords(), flushed.pendingRecords(), flushed.backupWallMs());
        out.list(flushed.notTiered(), out::text);
        out.list(flushed.problems(), out::text);
    }

    private static void write(StorageAnswer.RestoredTopic restored, FieldWriter out) {
        out.flag(restored.isDone());
        numbers(out, restored.backupWallMs(), restored.copiedBytes(), restored.totalBytes());
        out.list(restored.partitions(), offsets -> RemoteLogCodec.write(offsets, out));
        out.list(restored.warnings(), out::text);
    }

    private static void numbers(FieldWriter out, long... values) {
        for (long value : values) out.number(value);
    }
}
