package io.millrace.link.check;

import io.millrace.link.cluster.PartitionAddress;
import io.millrace.link.cluster.PartitionRequests;
import io.millrace.link.cluster.SourceCluster;
import io.millrace.link.sync.SourceSnapshot;
import io.millrace.link.sync.TopicPlan;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.Link;
import io.millrace.metadata.image.MirrorPartition;
import io.millrace.model.PartitionId;
import io.millrace.model.Promise;
import io.millrace.model.Task;
import io.millrace.model.link.Difference;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/// Reads the first batches of the partitions that a link has not begun to copy. That shows old message formats, and
/// topics that the link's user may describe but not read.
public final class FirstBatches {

    /// A batch can have a megabyte. Each topic gets its turn before any topic gets a second.
    private static final int MAX_READS = 256;

    /// @param offset where the copy begins, unless the log starts later
    private record Start(String mirror, PartitionAddress address, long offset) {}

    private FirstBatches() {}

    public static Promise<List<Difference>> check(
            SourceCluster source, Link link, TopicPlan plan, SourceSnapshot snapshot, ClusterImage image) {
        var starts = new ArrayList<Start>();
        for (var topic : plan.topics()) {
            var mirror = topic.mirror();
            boolean isCompacted = topic.settings().isCompacted();
            for (var address :
                    snapshot.metadata().find(topic.origin()).orElseThrow().partitions())
                if (mirror == null
                        || image.links()
                                .partition(new PartitionId(mirror.id(), address.index()))
                                .equals(MirrorPartition.NEW))
                    starts.add(new Start(
                            topic.name(),
                            address,
                            isCompacted ? 0 : link.startOffset(address.topic(), address.topicId(), address.index())));
        }
        var checks = starts.stream()
                .sorted(Comparator.comparingInt(start -> start.address().index()))
                .limit(MAX_READS)
                .toList();
        var unread = starts.size() <= MAX_READS
                ? List.<Difference>of()
                : List.of(new Difference(
                        Difference.Kind.UNKNOWN,
                        "",
                        "the first records of %d partitions were not read".formatted(starts.size() - MAX_READS),
                        "check again when the link is copying them"));
        var read = Task.flatCollect(
                checks,
                start -> LinkCheck.orUnknown("the records of " + start.mirror(), check(source, start))
                        .asTask());
        return LinkCheck.all(List.of(LinkCheck.orUnknown("the records", read), Promise.completed(unread)));
    }

    private static Task<List<Difference>> check(SourceCluster source, Start start) {
        var found = PartitionRequests.offset(source, start.address(), PartitionRequests.EARLIEST)
                .then(earliest ->
                        PartitionRequests.problemAt(source, start.address(), Math.max(earliest, start.offset())));
        return found.map(
                problem -> problem.isEmpty()
                        ? List.of()
                        : List.of(
                                new Difference(
                                        Difference.Kind.TOPIC,
                                        start.mirror(),
                                        "the first batch of %s cannot be copied: %s"
                                                .formatted(start.address().topic(), problem),
                                        "set message.format.version to 0.11.0 or later at the source, and leave the older records out with --start; or exclude the topic, and move it with MirrorMaker 2")));
    }
}
