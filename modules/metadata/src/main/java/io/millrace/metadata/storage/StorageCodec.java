package io.millrace.metadata.storage;

import io.millrace.metadata.image.FieldReader;
import io.millrace.metadata.image.FieldWriter;
import io.millrace.metadata.image.RemoteLogCodec;
import io.millrace.metadata.image.VersionedMessage;
import io.millrace.model.storage.PartitionStorage;
import io.millrace.model.storage.PartitionStorage.Tiering;
import io.millrace.model.storage.StorageAnswer;
import io.millrace.model.storage.StorageFinding;
import io.millrace.model.storage.StorageFinding.Kind;
import io.millrace.model.storage.StorageQuery;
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
        return QUERY.decode(bytes, (type, in) -> switch (type) {
            case 1 -> new StorageQuery.Status();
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

    private static void numbers(FieldWriter out, long... values) {
        for (long value : values) out.number(value);
    }
}
