package io.millrace.link.sync;

import io.millrace.coordinator.group.state.CommittedOffset;
import io.millrace.link.cluster.GroupOffset;
import io.millrace.link.cluster.GroupRequests;
import io.millrace.link.cluster.LocalCluster;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.Link;
import io.millrace.metadata.image.Topic;
import io.millrace.model.Task;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// Lets a group change between regions that copy from each other, any number of times. Its offsets in the mirrors
/// of the source flow back to their origins here, and replace the offsets that it has left behind.
///
/// If a group has committed in both regions, the offset wins that has changed since they last agreed, so a reset
/// follows too. If both have changed, or this node has not seen them agree, the higher offset wins.
///
/// Invariant: a copy of an offset never flows back, and replaces no local commit. So no offset goes in circles.
final class RegionOffsets {

    private final LocalCluster cluster;

    /// The last offsets that both regions had, by group and local partition.
    private final Map<String, Map<TopicPartition, Long>> agreed = new HashMap<>();

    RegionOffsets(LocalCluster cluster) {
        this.cluster = cluster;
    }

    /// The topics of this cluster that the source mirrors, or that both mirror from a third region, by their
    /// names at the source.
    static Map<String, Topic> sharedTopics(ClusterImage image, Link link, SourceSnapshot snapshot) {
        var shared = new TreeMap<String, Topic>();
        if (link.mode() == Link.Mode.ENDED) return shared;
        var mirrorsByOrigin = new HashMap<Uuid, Uuid>();
        image.links().mirrors().forEach((id, mirror) -> {
            if (mirror.state().isCopying() && !link.spec().prefix().isEmpty())
                mirrorsByOrigin.put(mirror.origin().topicId(), id);
        });
        mirrorsByOrigin.remove(Uuid.ZERO_UUID);
        for (var there : snapshot.metadata().topics().values()) {
            var theirs = snapshot.report().mirrors().get(there.id());
            if (theirs == null
                    || !theirs.mirror().state().isCopying()
                    || theirs.mirror().origin().isDelayLog()) continue;
            var origin = theirs.mirror().origin().topicId();
            var id = mirrorsByOrigin.getOrDefault(origin, origin);
            var own = image.links().mirror(id);
            boolean isReversed = own != null && own.link().equals(link.id());
            if (!isReversed) image.topic(id).ifPresent(topic -> shared.put(there.name(), topic));
        }
        return shared;
    }

    /// Whether the source is a region too, also while it has nothing to mirror.
    static boolean isRegion(Link link, SourceSnapshot snapshot) {
        return link.mode() != Link.Mode.ENDED
                && !link.spec().prefix().isEmpty()
                && snapshot.report().links().values().stream()
                        .anyMatch(spec -> !spec.prefix().isEmpty());
    }

    /// Stores the offsets of a consumer group. See [OffsetWriter].
    ///
    /// @param mirrored  in the mirrors of the link
    /// @param returning in the [#sharedTopics]
    Task<Boolean> commit(String group, List<GroupOffset> mirrored, List<GroupOffset> returning) {
        var offsets = Stream.concat(mirrored.stream(), returning.stream()).toList();
        boolean mayReplace = cluster.image().level().includes(ClusterLevel.COMPLETE_CUTOVERS);
        return localOffsets(group, false, offsets).then(local -> {
            var newer = new ArrayList<GroupOffset>();
            var others = new ArrayList<GroupOffset>();
            for (var offset : mirrored) if (!offset.isOwn()) others.add(offset);
            for (var offset : offsets) {
                if (!offset.isOwn()) continue;
                var here = local.get(offset.partition());
                if (mayReplace && replaces(group, offset, here)) newer.add(offset);
                else others.add(offset);
            }
            var written = OffsetWriter.commit(cluster, group, newer, CommittedOffset.MOVED_ON)
                    .then(_ -> OffsetWriter.commit(cluster, group, others, CommittedOffset.COPIED));
            return written.then(isCopied -> localOffsets(group, false, offsets).map(_ -> isCopied));
        });
    }

    /// Whether [#commit] would replace a local commit.
    Task<Boolean> wouldReplace(String group, List<GroupOffset> offsets) {
        return localOffsets(group, false, offsets)
                .map(local ->
                        offsets.stream().anyMatch(offset -> replaces(group, offset, local.get(offset.partition()))));
    }

    private boolean replaces(String group, GroupOffset there, @Nullable GroupOffset here) {
        return there.isOwn() && here != null && here.isOwn() && isNewer(group, there, here);
    }

    /// The start offsets of a share group that flow back. They do not say whether they are copies, so none may go
    /// backwards. Nor may it pass records that the group has only skipped at the source.
    Task<List<GroupOffset>> advanced(String group, List<GroupOffset> offsets) {
        return localOffsets(group, true, offsets)
                .map(local -> offsets.stream()
                        .filter(offset -> {
                            var here = local.get(offset.partition());
                            return here == null
                                    || (offset.offset() > here.offset()
                                            && offset.skippedEnd() <= here.offset()
                                            && isNewer(group, offset, here));
                        })
                        .toList());
    }

    private boolean isNewer(String group, GroupOffset there, GroupOffset here) {
        long last = agreed.getOrDefault(group, Map.of()).getOrDefault(here.partition(), -1L);
        return there.offset() != last && (here.offset() == last || there.offset() > here.offset());
    }

    /// Also notes which of them agree with the offsets of the source.
    private Task<Map<TopicPartition, GroupOffset>> localOffsets(
            String group, boolean isShareGroup, List<GroupOffset> ofSource) {
        if (ofSource.isEmpty()) return Task.of(Map.of());
        return GroupRequests.offsets(cluster, group, isShareGroup).onSuccess(local -> {
            for (var offset : ofSource) {
                var here = local.get(offset.partition());
                if (here != null && here.offset() == offset.offset())
                    agreed.computeIfAbsent(group, _ -> new HashMap<>()).put(offset.partition(), offset.offset());
            }
        });
    }

    void forget(String group) {
        agreed.remove(group);
    }
}
