package io.millrace.tiering.restore;

import io.millrace.coordinator.sharestate.OffsetSet;
import io.millrace.coordinator.sharestate.Progress;
import io.millrace.coordinator.sharestate.ShareState;
import io.millrace.coordinator.sharestate.StateBatch;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.Topic;
import io.millrace.model.DeletedUnread;
import io.millrace.model.PartitionId;
import io.millrace.tiering.backup.GroupOffsets;
import io.millrace.tiering.backup.RunningGroups;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.Uuid;

/// Computes where groups continue in a restored topic, from their offsets in the topics of its [Lineage].
///
/// Invariant: a share group skips no job of a topic that it was reading, and repeats no finished job. For consumer
/// groups, see [ConsumerPositions].
final class GroupMerge {

    /// @param topic a topic or a view
    private record Reader(String group, boolean isShareGroup, String topic) {}

    /// @param groups       also the running groups that get no offsets
    /// @param running      the consumer groups that may have members
    /// @param awaitsResets whether some of these members will apply their reset policy
    record Merged(List<GroupOffsets> groups, List<String> running, boolean awaitsResets) {}

    private final List<TopicPart> parts;
    private final List<List<Piece>> layout;
    private final RestoreWarnings warnings;

    /// By the partitions of the topics that had the records.
    private final Map<Reader, Map<PartitionId, GroupOffsets.Entry>> offsets = new LinkedHashMap<>();

    GroupMerge(List<TopicPart> parts, List<List<Piece>> layout, RestoreWarnings warnings) {
        this.parts = parts;
        this.layout = layout;
        this.warnings = warnings;
        for (var part : parts) {
            for (var group : part.readers()) {
                for (var entry : group.offsets()) {
                    var name = part.image()
                            .readableTopic(entry.partition().topicId())
                            .orElseThrow()
                            .name();
                    offsets.computeIfAbsent(
                                    new Reader(group.group(), group.isShareGroup(), name), _ -> new LinkedHashMap<>())
                            .put(
                                    new PartitionId(
                                            part.topic().id(), entry.partition().index()),
                                    entry);
                }
            }
        }
    }

    /// @param image   has the restored topic `target`, and its views
    /// @param members the groups that subscribe to these now
    Merged into(ClusterImage image, Uuid target, List<RunningGroups.Reader> members) {
        var running = addRunningGroups(image, members);
        var groups = new ArrayList<GroupOffsets>();
        boolean awaitsResets = false;
        for (var each : offsets.entrySet()) {
            var reader = each.getKey();
            var id = image.readableTopic(reader.topic())
                    .map(Topic::id)
                    .filter(found -> image.sourceId(found).equals(target));
            if (id.isEmpty()) continue;
            var doubts = new GroupDoubts(reader.group(), reader.topic());
            boolean isRunning = running.contains(reader.group());
            var entries = reader.isShareGroup()
                    ? shareStates(reader.group(), id.get(), each.getValue(), image)
                    : new ConsumerPositions(reader.group(), each.getValue(), isRunning, image, doubts)
                            .in(id.get(), layout);
            doubts.report(warnings);
            awaitsResets |= isRunning && doubts.has(GroupDoubts.Kind.NO_OFFSET);
            groups.add(new GroupOffsets(reader.group(), reader.isShareGroup(), entries));
        }
        for (var reader : offsets.keySet()) if (reader.isShareGroup()) running.remove(reader.group());
        return new Merged(groups, List.copyOf(running), awaitsResets);
    }

    /// No backup has the groups that never commit. Some clients drop a missing topic from their subscription, so
    /// the groups that had members at a deletion count as running too.
    ///
    /// @return their names
    private Set<String> addRunningGroups(ClusterImage image, List<RunningGroups.Reader> members) {
        var last = parts.getLast();
        var running = new TreeSet<String>();
        for (var member : members) {
            var group = member.group();
            running.add(group.group());
            offsets.putIfAbsent(
                    new Reader(
                            group.group(), group.isShareGroup(), member.topic().name()),
                    Map.of());
        }
        for (var part : parts) running.addAll(part.runningGroups(image));
        var known = offsets.keySet().stream().map(Reader::group).toList();
        for (var group : running)
            if (!known.contains(group))
                offsets.put(new Reader(group, false, last.topic().name()), Map.of());
        return running;
    }

    private List<GroupOffsets.Entry> shareStates(
            String group, Uuid topic, Map<PartitionId, GroupOffsets.Entry> known, ClusterImage image) {
        var entries = new ArrayList<GroupOffsets.Entry>();
        if (known.isEmpty()) return entries;
        var topics =
                known.keySet().stream().map(PartitionId::topicId).distinct().toList();
        for (int index = 0; index < layout.size(); index++) {
            var all = layout.get(index);
            var pieces = all.stream()
                    .dropWhile(piece -> !topics.contains(piece.part().topic().id())
                            && !piece.part().runningGroups(image).contains(group))
                    .toList();
            var partition = new PartitionId(topic, index);
            if (pieces.size() < all.size())
                warnings.add("group %s began in the later topic, so it continues after the restored records"
                        .formatted(group));
            var last = all.getLast();
            // without a later topic, the settings of the group still decide where it begins
            if (all.size() == 1
                    && !pieces.isEmpty()
                    && !known.containsKey(last.log().stored().partition())
                    && last.log().remote().hasRecords()) continue;
            entries.add(
                    pieces.isEmpty()
                            ? new GroupOffsets.Entry(partition, last.shift() + last.end(), "")
                            : new GroupOffsets.Entry(partition, shareState(pieces, known)));
        }
        return entries;
    }

    /// Jobs that were deleted unfinished are still to do, and so are those that were skipped at the start of a
    /// later piece.
    private static ShareState shareState(List<Piece> pieces, Map<PartitionId, GroupOffsets.Entry> known) {
        long first = pieces.getFirst().shift();
        long skippedEnd = first;
        var finished = OffsetSet.EMPTY;
        var lost = DeletedUnread.NONE;
        var batches = new ArrayList<StateBatch>();
        for (int i = 0; i < pieces.size(); i++) {
            var piece = pieces.get(i);
            var entry = known.get(piece.log().stored().partition());
            var state = entry == null ? ShareState.initial(0, 0, 0) : entry.shareState();
            long skipped = state.progress().skippedEnd();
            if (i == 0) skippedEnd += skipped;
            if (piece.shift() == 0) lost = state.progress().deleted().before(piece.start());

            var missed = OffsetSet.EMPTY.with(0, i == 0 ? 0 : skipped);
            for (var range : state.progress().deleted().ranges()) missed = missed.with(range.first(), range.end());
            var done = state.progress().finished().with(0, piece.start());
            for (var range : missed.absent(0, state.startOffset())) done = done.with(range.first(), range.end());
            for (var range : done.ranges())
                finished = finished.with(range.first() + piece.shift(), range.end() + piece.shift());
            for (var batch : state.batches())
                batches.add(batch.at(
                        batch.offsets().first() + piece.shift(), batch.offsets().end() + piece.shift()));
        }
        return ShareState.initial(0, 0, first)
                .after(0, finished.nextAbsent(first), 0, batches, new Progress(finished, skippedEnd, lost))
                .counted();
    }
}
