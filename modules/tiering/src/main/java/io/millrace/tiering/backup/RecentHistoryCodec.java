package io.millrace.tiering.backup;

import io.millrace.metadata.image.RemoteLogCodec;
import io.millrace.metadata.image.ValueCodecs;
import io.millrace.metadata.layout.FieldReader;
import io.millrace.metadata.layout.FieldWriter;
import io.millrace.tiering.cut.CommitSet;
import io.millrace.tiering.cut.CutCodec;
import io.millrace.tiering.cut.CutHistory;
import io.millrace.tiering.cut.OffsetTimeline;
import io.millrace.tiering.delay.DelayLogCopy;
import io.millrace.tiering.delay.RestoredTarget;
import java.util.LinkedHashSet;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/// The layout of a [RecentHistory] in a backup.
final class RecentHistoryCodec {

    private RecentHistoryCodec() {}

    static void write(RecentHistory history, FieldWriter out) {
        write(history.cuts(), out);
        CutCodec.writeByPartition(
                history.timelines(), timeline -> out.list(timeline.points(), point -> write(point, out)), out);
        out.map(history.delayLogs(), index -> out.number(index), copy -> write(copy, out));
        CutCodec.writeByPartition(history.targets(), target -> write(target, out), out);
        out.list(history.staleParts(), out::text);
    }

    private static void write(CutHistory cuts, FieldWriter out) {
        CutCodec.writeByPartition(cuts.positions(), position -> CutCodec.write(position, out), out);
        out.list(cuts.untiered(), partition -> ValueCodecs.write(partition, out));
        out.map(cuts.delayLogEnds(), index -> out.number(index), out::number);
        out.list(cuts.intervals(), interval -> {
            out.number(interval.fromMs());
            out.number(interval.toMs());
            out.list(interval.sets(), set -> write(set, out));
        });
        out.number(cuts.gaps().sinceMs());
        out.number(cuts.gaps().forcedMs());
    }

    private static void write(CommitSet set, FieldWriter out) {
        out.list(set.producers(), out::number);
        CutCodec.writeByPartition(
                set.partitions(),
                change -> {
                    CutCodec.write(change.before(), out);
                    CutCodec.write(change.after(), out);
                    out.map(change.delayLogEnds(), index -> out.number(index), out::number);
                },
                out);
        out.map(
                new TreeMap<>(set.groups()),
                out::text,
                offsets -> out.list(offsets, offset -> {
                    ValueCodecs.write(offset.partition(), out);
                    out.number(offset.offset());
                    out.text(offset.metadata());
                }));
        CutCodec.writeByPartition(set.inputs(), offsets -> RemoteLogCodec.write(offsets, out), out);
        out.flag(set.isSealed());
    }

    private static void write(OffsetTimeline.Point point, FieldWriter out) {
        out.number(point.wallMs());
        out.number(point.end());
        CutCodec.write(point.delivery(), out);
    }

    private static void write(DelayLogCopy copy, FieldWriter out) {
        out.list(copy.parts(), part -> {
            out.text(part.key());
            RemoteLogCodec.write(part.offsets(), out);
            out.number(part.sizeBytes());
            out.number(part.crc());
            out.number(part.retiredMs());
        });
        out.flag(copy.isCurrent());
    }

    private static void write(RestoredTarget target, FieldWriter out) {
        CutCodec.write(target.delivery(), out);
        out.number(target.completeMs());
        out.optional(target.undoneFrom(), ends -> out.map(ends, index -> out.number(index), out::number));
    }

    static RecentHistory read(FieldReader in) {
        return new RecentHistory(
                cuts(in),
                CutCodec.byPartition(in, () -> new OffsetTimeline(in.list(() -> point(in)))),
                in.map(in::number, () -> new DelayLogCopy(in.list(() -> part(in)), in.flag())),
                CutCodec.byPartition(
                        in,
                        () -> new RestoredTarget(CutCodec.delivery(in), in.longNumber(), in.optional(() -> ends(in)))),
                in.list(in::text));
    }

    private static CutHistory cuts(FieldReader in) {
        return new CutHistory(
                CutCodec.byPartition(in, () -> CutCodec.position(in)),
                new LinkedHashSet<>(in.list(() -> ValueCodecs.partitionId(in))),
                ends(in),
                in.list(() -> new CutHistory.Interval(in.longNumber(), in.longNumber(), in.list(() -> set(in)))),
                new CutHistory.Gaps(in.longNumber(), in.longNumber()));
    }

    private static CommitSet set(FieldReader in) {
        return new CommitSet(
                new TreeSet<>(in.list(in::longNumber)),
                CutCodec.byPartition(
                        in, () -> new CommitSet.Change(CutCodec.position(in), CutCodec.position(in), ends(in))),
                in.map(
                        in::text,
                        () -> in.list(
                                () -> new CommitSet.Offset(ValueCodecs.partitionId(in), in.longNumber(), in.text()))),
                CutCodec.byPartition(in, () -> RemoteLogCodec.offsets(in)),
                in.flag());
    }

    private static OffsetTimeline.Point point(FieldReader in) {
        return new OffsetTimeline.Point(in.longNumber(), in.longNumber(), CutCodec.delivery(in));
    }

    private static DelayLogCopy.Part part(FieldReader in) {
        return new DelayLogCopy.Part(in.text(), RemoteLogCodec.offsets(in), in.number(), in.number(), in.longNumber());
    }

    private static SortedMap<Integer, Long> ends(FieldReader in) {
        return in.map(in::number, in::longNumber);
    }
}
