package io.millrace.metadata.image;

import io.millrace.metadata.image.MetadataRecord.ExportsSet;
import io.millrace.metadata.image.MetadataRecord.LinkRecord;
import io.millrace.metadata.image.MetadataRecord.LinkRemoved;
import io.millrace.metadata.image.MetadataRecord.LinkSet;
import io.millrace.metadata.image.MetadataRecord.MirrorPartitionSet;
import io.millrace.metadata.image.MetadataRecord.MirrorSet;
import io.millrace.metadata.image.MetadataRecord.SharedProducerIdsUsed;
import io.millrace.metadata.image.MirrorPartition.Fork;
import io.millrace.metadata.image.MirrorPartition.Stop;
import io.millrace.metadata.layout.FieldReader;
import io.millrace.metadata.layout.FieldWriter;
import io.millrace.model.link.MirrorState;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;

/// Encodes and decodes the metadata records of links, and the values that commands share with them.
public final class LinkRecordCodec {

    public static final List<MirrorState> STATES = List.of(MirrorState.values());
    public static final List<Export.Fence> FENCES = List.of(Export.Fence.values());

    private static final List<Link.Mode> MODES = List.of(Link.Mode.values());
    private static final List<Stop.Kind> STOPS = List.of(Stop.Kind.values());

    private LinkRecordCodec() {}

    /// Returns the record's type id.
    static int writeBody(LinkRecord record, FieldWriter out) {
        return switch (record) {
            case LinkSet(var link) -> {
                write(link, out);
                yield 35;
            }
            case LinkRemoved(var id) -> {
                out.uuid(id);
                yield 36;
            }
            case MirrorSet(var topic, var mirror) -> {
                out.uuid(topic);
                out.optional(mirror, present -> write(present, out));
                yield 37;
            }
            case MirrorPartitionSet(var id, var state) -> {
                ValueCodecs.write(id, out);
                write(state, out);
                yield 38;
            }
            case ExportsSet(var topic, var exports) -> {
                out.uuid(topic);
                out.list(exports, export -> write(export, out));
                yield 39;
            }
            case SharedProducerIdsUsed(long end) -> {
                out.number(end);
                yield 40;
            }
        };
    }

    static LinkRecord readBody(int type, FieldReader in) {
        return switch (type) {
            case 35 -> new LinkSet(link(in));
            case 36 -> new LinkRemoved(in.uuid());
            case 37 -> new MirrorSet(in.uuid(), in.optional(() -> mirror(in)));
            case 38 -> new MirrorPartitionSet(ValueCodecs.partitionId(in), partition(in));
            case 39 -> new ExportsSet(in.uuid(), in.list(() -> export(in)));
            case 40 -> new SharedProducerIdsUsed(in.longNumber());
            default -> throw new IllegalArgumentException(type + " is not the type of a link record");
        };
    }

    public static void write(Link link, FieldWriter out) {
        out.uuid(link.id());
        out.text(link.name());
        LinkValueCodecs.writeSpec(out, link.spec());
        out.text(link.source().clusterId());
        out.text(link.source().sealedConfig());
        out.choice(link.mode(), MODES);
        out.flag(link.isPaused());
        out.number(link.promotion().attempt());
        out.number(link.promotion().timeoutMs());
        out.flag(link.promotion().endsLink());
        out.text(link.promotion().rollbackReason());
        writeStarts(link.starts(), out);
    }

    /// Must be the last field. It is left out if it is empty, as it is below [ClusterLevel#COMPLETE_CUTOVERS].
    public static void writeStarts(SortedMap<String, Link.Start> starts, FieldWriter out) {
        if (starts.isEmpty()) return;
        out.map(starts, out::text, start -> {
            out.uuid(start.topicId());
            out.list(start.offsets(), out::number);
        });
    }

    public static SortedMap<String, Link.Start> starts(FieldReader in) {
        return in.isAtEnd()
                ? Collections.emptySortedMap()
                : in.map(in::text, () -> new Link.Start(in.uuid(), in.list(in::longNumber)));
    }

    public static Link link(FieldReader in) {
        return new Link(
                in.uuid(),
                in.text(),
                LinkValueCodecs.readSpec(in),
                new Link.Source(in.text(), in.text()),
                in.choice(MODES),
                in.flag(),
                new Link.Promotion(in.longNumber(), in.longNumber(), in.flag(), in.text()),
                starts(in));
    }

    public static void write(Mirror mirror, FieldWriter out) {
        out.uuid(mirror.link());
        write(mirror.origin(), out);
        out.choice(mirror.state(), STATES);
        out.text(mirror.savedTopic());
    }

    public static Mirror mirror(FieldReader in) {
        return new Mirror(in.uuid(), origin(in), in.choice(STATES), in.text());
    }

    public static void write(Mirror.Origin origin, FieldWriter out) {
        out.text(origin.topic());
        out.uuid(origin.topicId());
        out.list(origin.clusters(), out::text);
        out.number(origin.generation());
    }

    public static Mirror.Origin origin(FieldReader in) {
        return new Mirror.Origin(in.text(), in.uuid(), in.list(in::text), in.number());
    }

    public static void write(MirrorPartition partition, FieldWriter out) {
        out.flag(partition.acceptsGap());
        out.number(partition.currentAtMs());
        out.optional(partition.stop(), stop -> {
            out.choice(stop.kind(), STOPS);
            out.number(stop.offset());
            out.text(stop.reason());
        });
        out.optional(partition.fork(), fork -> write(fork, out));
        out.flag(partition.isComplete());
    }

    public static MirrorPartition partition(FieldReader in) {
        return new MirrorPartition(
                in.flag(),
                in.longNumber(),
                in.optional(() -> new Stop(in.choice(STOPS), in.longNumber(), in.text())),
                in.optional(() -> fork(in)),
                in.flag());
    }

    public static void write(Fork fork, FieldWriter out) {
        out.number(fork.offset());
        out.list(fork.transactions(), transaction -> LinkValueCodecs.writeTransaction(out, transaction));
        out.number(fork.sourceEnd());
        out.number(fork.contactMs());
        out.number(fork.delayedEnd());
    }

    public static Fork fork(FieldReader in) {
        return new Fork(
                in.longNumber(),
                in.list(() -> LinkValueCodecs.readTransaction(in)),
                in.longNumber(),
                in.longNumber(),
                in.longNumber());
    }

    public static void write(Export export, FieldWriter out) {
        out.uuid(export.link());
        out.text(export.cluster());
        out.number(export.attempt());
        out.choice(export.fence(), FENCES);
        out.list(export.copiedEnds(), out::number);
    }

    public static Export export(FieldReader in) {
        return new Export(in.uuid(), in.text(), in.longNumber(), in.choice(FENCES), in.list(in::longNumber));
    }
}
