package io.millrace.metadata.link;

import static io.millrace.metadata.image.LinkValueCodecs.readLag;
import static io.millrace.metadata.image.LinkValueCodecs.readSpec;
import static io.millrace.metadata.image.LinkValueCodecs.readTransaction;
import static io.millrace.metadata.image.LinkValueCodecs.readTrouble;
import static io.millrace.metadata.image.LinkValueCodecs.writeLag;
import static io.millrace.metadata.image.LinkValueCodecs.writeSpec;
import static io.millrace.metadata.image.LinkValueCodecs.writeTransaction;
import static io.millrace.metadata.image.LinkValueCodecs.writeTrouble;

import io.millrace.metadata.layout.FieldReader;
import io.millrace.metadata.layout.FieldWriter;
import io.millrace.model.link.LinkStatus;
import io.millrace.model.link.MirrorState;
import io.millrace.model.link.MirrorStatus;
import io.millrace.model.link.PartitionStatus;
import java.util.List;

/// Encodes the status of a link and of its partitions. A state is sent as its position, so new states are added at
/// the end of their enum.
public final class LinkStatusCodec {

    private static final List<LinkStatus.State> LINK_STATES = List.of(LinkStatus.State.values());
    private static final List<MirrorState> MIRROR_STATES = List.of(MirrorState.values());
    private static final List<PartitionStatus.State> PARTITION_STATES = List.of(PartitionStatus.State.values());

    private LinkStatusCodec() {}

    static void writeLink(FieldWriter out, LinkStatus link) {
        out.text(link.name());
        writeSpec(out, link.spec());
        out.text(link.sourceClusterId());
        out.choice(link.state(), LINK_STATES);
        out.optional(link.lag(), lag -> writeLag(out, lag));
        out.text(link.progress());
        out.list(link.troubles(), trouble -> writeTrouble(out, trouble));
        out.list(link.mirrors(), mirror -> writeMirror(out, mirror));
    }

    static LinkStatus readLink(FieldReader in) {
        return new LinkStatus(
                in.text(),
                readSpec(in),
                in.text(),
                in.choice(LINK_STATES),
                in.optional(() -> readLag(in)),
                in.text(),
                in.list(() -> readTrouble(in)),
                in.list(() -> readMirror(in)));
    }

    private static void writeMirror(FieldWriter out, MirrorStatus mirror) {
        out.text(mirror.topic());
        out.text(mirror.sourceTopic());
        out.choice(mirror.state(), MIRROR_STATES);
        out.text(mirror.savedTopic());
        out.list(mirror.partitions(), partition -> writePartition(out, partition));
    }

    private static MirrorStatus readMirror(FieldReader in) {
        return new MirrorStatus(
                in.text(), in.text(), in.choice(MIRROR_STATES), in.text(), in.list(() -> readPartition(in)));
    }

    public static void writePartition(FieldWriter out, PartitionStatus partition) {
        out.choice(partition.state(), PARTITION_STATES);
        out.number(partition.copiedEnd());
        out.number(partition.sourceEnd());
        out.number(partition.lastContactMs());
        out.optional(partition.lag(), lag -> writeLag(out, lag));
        out.optional(partition.trouble(), trouble -> writeTrouble(out, trouble));
        out.list(partition.abortedTransactions(), transaction -> writeTransaction(out, transaction));
    }

    public static PartitionStatus readPartition(FieldReader in) {
        return new PartitionStatus(
                in.choice(PARTITION_STATES),
                in.longNumber(),
                in.longNumber(),
                in.longNumber(),
                in.optional(() -> readLag(in)),
                in.optional(() -> readTrouble(in)),
                in.list(() -> readTransaction(in)));
    }
}
