package io.millrace.metadata.image;

import io.millrace.model.PartitionId;
import io.millrace.model.link.CutTransaction;
import io.millrace.model.link.LinkSpec;
import io.millrace.model.link.NamePatterns;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;

/// Values of links in which every field differs from its neighbours.
public final class LinkSamples {

    public static final Uuid ID = new Uuid(1, 2);
    public static final PartitionId PARTITION = new PartitionId(ID, 3);
    public static final LinkSpec SPEC = new LinkSpec(
            "a:1",
            new NamePatterns(List.of("t*"), List.of("u")),
            "p",
            NamePatterns.ALL,
            true,
            false,
            4,
            5,
            new TreeMap<>(Map.of("k", "v")));
    public static final Link LINK = new Link(
            ID,
            "l",
            SPEC,
            new Link.Source("c", "s"),
            Link.Mode.FORWARDING,
            false,
            new Link.Promotion(6, 7, true, "r"),
            new TreeMap<>());

    public static final Mirror.Origin ORIGIN = new Mirror.Origin("t", new Uuid(3, 4), List.of("c"), 2);
    public static final MirrorPartition.Fork FORK =
            new MirrorPartition.Fork(9, List.of(new CutTransaction(1, 2)), 10, 11, 12);
    public static final MirrorPartition STATE = new MirrorPartition(
            true, 3, new MirrorPartition.Stop(MirrorPartition.Stop.Kind.DIVERGED, 4, "r"), FORK, false);
    public static final Export EXPORT = new Export(new Uuid(3, 4), "c", 2, Export.Fence.MOVED, List.of(5L));

    private LinkSamples() {}
}
