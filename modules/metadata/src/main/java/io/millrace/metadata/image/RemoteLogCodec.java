package io.millrace.metadata.image;

import io.millrace.metadata.layout.FieldReader;
import io.millrace.metadata.layout.FieldWriter;
import io.millrace.metadata.layout.UnreadableRecordException;
import io.millrace.model.OffsetRange;

/// Encodes the parts of the [RemoteLogs], for the metadata log, for commands and for manifests.
public final class RemoteLogCodec {

    private RemoteLogCodec() {}

    static void write(RemoteLog log, FieldWriter out) {
        out.number(log.version());
        out.number(log.startOffset());
        out.optional(log.objects(), objects -> write(objects, out));
    }

    static RemoteLog log(FieldReader in) {
        return new RemoteLog(in.longNumber(), in.longNumber(), in.optional(() -> summary(in)));
    }

    public static void write(ManifestSummary summary, FieldWriter out) {
        write(summary.manifest(), out);
        write(summary.offsets(), out);
        out.number(summary.lastEpoch());
        out.number(summary.objectCount());
        out.number(summary.bytes());
        out.number(summary.oldest().endOffset());
        out.number(summary.oldest().bytes());
        out.number(summary.oldest().appendedMs());
        out.number(summary.compaction().end());
        out.number(summary.compaction().dirtyBytes());
        out.number(summary.compaction().dirtySinceMs());
        out.number(summary.compaction().purgeMs());
    }

    public static ManifestSummary summary(FieldReader in) {
        return new ManifestSummary(
                ref(in),
                offsets(in),
                in.number(),
                in.longNumber(),
                in.longNumber(),
                new ManifestSummary.Oldest(in.longNumber(), in.longNumber(), in.longNumber()),
                new ManifestSummary.Compaction(in.longNumber(), in.longNumber(), in.longNumber(), in.longNumber()));
    }

    public static void write(OffsetRange offsets, FieldWriter out) {
        out.number(offsets.first());
        out.number(offsets.end() - offsets.first());
    }

    public static OffsetRange offsets(FieldReader in) {
        long first = in.longNumber();
        long end = first + in.longNumber();
        if (first < 0 || end < first) throw new UnreadableRecordException("invalid offsets " + first + " to " + end);
        return new OffsetRange(first, end);
    }

    public static void write(ObjectRef ref, FieldWriter out) {
        write(ref.id(), out);
        out.count(ref.sizeBytes());
        out.number(ref.crc());
    }

    public static ObjectRef ref(FieldReader in) {
        return new ObjectRef(id(in), in.unsignedNumber(), in.number());
    }

    public static void write(ObjectId id, FieldWriter out) {
        out.number(id.leaderEpoch());
        out.number(id.nonce());
    }

    public static ObjectId id(FieldReader in) {
        return new ObjectId(in.number(), in.longNumber());
    }

    public static void write(StoreClock clock, FieldWriter out) {
        out.number(clock.nowMs());
        out.number(clock.backupMs());
        out.number(clock.backupWallMs());
    }

    public static StoreClock clock(FieldReader in) {
        return new StoreClock(in.longNumber(), in.longNumber(), in.longNumber());
    }
}
