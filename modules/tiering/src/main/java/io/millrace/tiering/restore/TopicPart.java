package io.millrace.tiering.restore;

import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.Topic;
import io.millrace.metadata.image.UndoImage;
import io.millrace.tiering.backup.GroupOffsets;
import java.util.List;
import java.util.Objects;

/// One topic of a [Lineage], as it comes back.
///
/// @param groups with offsets that its logs reach
record TopicPart(TopicSource source, RestorePlan plan, List<GroupOffsets> groups) {

    Topic topic() {
        return source.topic();
    }

    ClusterImage image() {
        return source.backup().image();
    }

    /// The hashes of all keys in a partition equal its index modulo this number, also from before its splits.
    int modulusOf(int index) {
        var splits = topic().splits().of(index);
        return splits.isEmpty()
                ? topic().partitions().size()
                : splits.getFirst().from();
    }

    /// In the order of their partitions.
    List<RestoredLog> logs() {
        return source.partitions().stream()
                .map(id -> Objects.requireNonNull(plan.logs().get(id)))
                .toList();
    }

    /// The groups with offsets in the topic or its views, without their other offsets.
    List<GroupOffsets> readers() {
        return groups.stream()
                .map(group -> new GroupOffsets(
                        group.group(),
                        group.isShareGroup(),
                        group.offsets().stream()
                                .filter(entry -> image().sourceId(
                                                entry.partition().topicId())
                                        .equals(topic().id()))
                                .toList()))
                .filter(group -> !group.offsets().isEmpty())
                .toList();
    }

    /// The groups that had members when the topic was deleted or replaced.
    List<String> runningGroups(ClusterImage now) {
        return UndoImage.lastDeletion(now, topic().id())
                .map(deletion -> deletion.saved().readers())
                .orElse(List.of());
    }

    /// Whether a group had committed an offset that the topic never reached: its position in an earlier topic.
    boolean wasBeyondEnd(String name, GroupOffsets.Entry restored) {
        return plan.backup().groups().stream()
                .filter(group -> group.group().equals(name))
                .flatMap(group -> group.offsets().stream())
                .anyMatch(
                        entry -> entry.partition().equals(restored.partition()) && entry.offset() > restored.offset());
    }

    TopicPart withGroups(List<GroupOffsets> later) {
        return new TopicPart(source, plan, plan.backup().withGroups(later).restoredGroups());
    }
}
