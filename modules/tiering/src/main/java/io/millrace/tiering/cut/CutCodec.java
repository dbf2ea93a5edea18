package io.millrace.tiering.cut;

import io.millrace.log.producer.LastDelivery;
import io.millrace.log.producer.TransactionPosition;
import io.millrace.metadata.image.RemoteLogCodec;
import io.millrace.metadata.image.ValueCodecs;
import io.millrace.metadata.layout.FieldReader;
import io.millrace.metadata.layout.FieldWriter;
import io.millrace.model.PartitionId;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Encodes the requests and results of a cut. Backups have some of these values too, so their layout never
/// changes.
public final class CutCodec {

    private static final int HOLD = 1;
    private static final int SAMPLE = 2;
    private static final int RELEASE = 3;

    private CutCodec() {}

    public static byte[] encode(CutRequest request) {
        var out = new FieldWriter();
        switch (request) {
            case CutRequest.Hold(long id) -> {
                out.number(HOLD);
                out.number(id);
            }
            case CutRequest.Sample(var settledEnds, var settledStarts) -> {
                out.number(SAMPLE);
                writeByPartition(settledEnds, out::number, out);
                writeByPartition(settledStarts, out::number, out);
            }
            case CutRequest.Release(long id) -> {
                out.number(RELEASE);
                out.number(id);
            }
        }
        return out.toBytes();
    }

    public static byte[] encode(HeldCommits held) {
        var out = new FieldWriter();
        out.list(held.coordinators(), index -> out.number(index));
        out.list(held.unfinished(), out::number);
        return out.toBytes();
    }

    public static byte[] encode(CutSample sample) {
        var out = new FieldWriter();
        writeByPartition(
                sample.partitions(),
                partition -> {
                    out.flag(partition.isCopying());
                    out.number(partition.plainEnd());
                    write(partition.position(), out);
                    out.list(partition.producers(), out::number);
                    write(partition.delivery(), out);
                },
                out);
        out.map(sample.delayLogs(), index -> out.number(index), offsets -> RemoteLogCodec.write(offsets, out));
        out.list(sample.groupCoordinators(), index -> out.number(index));
        out.map(sample.committers(), out::text, producers -> out.list(producers, out::number));
        return out.toBytes();
    }

    public static byte[] encode(boolean hasLasted) {
        var out = new FieldWriter();
        out.flag(hasLasted);
        return out.toBytes();
    }

    public static CutRequest request(FieldReader in) {
        int type = in.number();
        return switch (type) {
            case HOLD -> new CutRequest.Hold(in.longNumber());
            case SAMPLE -> new CutRequest.Sample(byPartition(in, in::longNumber), byPartition(in, in::longNumber));
            case RELEASE -> new CutRequest.Release(in.longNumber());
            default -> throw new IllegalArgumentException("unknown step of a cut: " + type);
        };
    }

    public static HeldCommits held(FieldReader in) {
        return new HeldCommits(in.list(in::number), in.list(in::longNumber));
    }

    public static CutSample sample(FieldReader in) {
        return new CutSample(
                byPartition(
                        in,
                        () -> new CutSample.OfPartition(
                                in.flag(), in.longNumber(), position(in), in.list(in::longNumber), delivery(in))),
                in.map(in::number, () -> RemoteLogCodec.offsets(in)),
                in.list(in::number),
                in.map(in::text, () -> in.list(in::longNumber)));
    }

    public static void write(TransactionPosition position, FieldWriter out) {
        out.number(position.end());
        out.number(position.stableEnd());
        out.number(position.markerEnd());
        out.number(position.committedEnd());
        out.map(position.open(), out::number, out::number);
    }

    public static void write(@Nullable LastDelivery delivery, FieldWriter out) {
        out.optional(delivery, known -> {
            out.number(known.producerId());
            out.number(known.lastSequence());
            out.number(known.endOffset());
        });
    }

    public static <V> void writeByPartition(Map<PartitionId, V> values, Consumer<V> writer, FieldWriter out) {
        out.list(values.entrySet(), entry -> {
            ValueCodecs.write(entry.getKey(), out);
            writer.accept(entry.getValue());
        });
    }

    public static TransactionPosition position(FieldReader in) {
        return new TransactionPosition(
                in.longNumber(),
                in.longNumber(),
                in.longNumber(),
                in.longNumber(),
                in.map(in::longNumber, in::longNumber));
    }

    public static @Nullable LastDelivery delivery(FieldReader in) {
        return in.optional(() -> new LastDelivery(in.longNumber(), in.number(), in.longNumber()));
    }

    public static <V> Map<PartitionId, V> byPartition(FieldReader in, Supplier<V> reader) {
        var values = new LinkedHashMap<PartitionId, V>();
        for (int left = in.count(); left > 0; left--) values.put(ValueCodecs.partitionId(in), reader.get());
        return values;
    }
}
