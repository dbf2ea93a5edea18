package io.millrace.tiering.restore;

import io.millrace.coordinator.sharestate.OffsetSet;
import io.millrace.coordinator.sharestate.Progress;
import io.millrace.coordinator.sharestate.ShareState;
import io.millrace.coordinator.sharestate.StateBatch;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.Topic;
import io.millrace.metadata.image.UndoImage;
import io.millrace.model.DeletedUnread;
import io.millrace.model.PartitionId;
import io.millrace.tiering.backup.GroupOffsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;

/// Computes where groups continue in a restored topic, from their offsets in the topics of its [Lineage].
///
/// Invariant: a group skips no record of a topic that it was reading. A share group also repeats no finished job.
/// A consumer group has one offset in a partition, so it repeats the later pieces if it had not finished a piece.
final class GroupMerge {

    /// @param topic a topic or a view
    private record Reader(String group, boolean isShareGroup, String topic) {}

    private final List<List<Piece>> layout;
    private final RestoreWarnings warnings;

    /// By the partitions of the topics that had the records.
    private final Map<Reader, Map<PartitionId, GroupOffsets.Entry>> offsets = new LinkedHashMap<>();

    GroupMerge(List<TopicPart> parts, List<List<Piece>> layout, RestoreWarnings warnings) {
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

    /// @param image has the restored topic `target`, and its views
    List<GroupOffsets> into(ClusterImage image, Uuid target) {
        var groups = new ArrayList<GroupOffsets>();
        offsets.forEach((reader, known) -> {
            var id = image.readableTopic(reader.topic())
                    .map(Topic::id)
                    .filter(found -> image.sourceId(found).equals(target));
            if (id.isEmpty()) return;
            var topics =
                    known.keySet().stream().map(PartitionId::topicId).distinct().toList();
            var entries = new ArrayList<GroupOffsets.Entry>();
            for (int index = 0; index < layout.size(); index++) {
                var pieces = layout.get(index).stream()
                        .dropWhile(piece ->
                                !topics.contains(piece.part().topic().id()) && !hadMembers(reader, piece, image))
                        .toList();
                var partition = new PartitionId(id.get(), index);
                if (pieces.size() < layout.get(index).size())
                    warnings.add("group %s began in the later topic, so it continues after the restored records"
                            .formatted(reader.group()));
                var last = layout.get(index).getLast();
                // without a later topic, the client still decides where to begin
                if (layout.get(index).size() == 1
                        && !pieces.isEmpty()
                        && !known.containsKey(last.log().stored().partition())
                        && last.log().remote().hasRecords()) continue;
                if (pieces.isEmpty()) entries.add(new GroupOffsets.Entry(partition, last.shift() + last.end(), ""));
                else
                    entries.add(
                            reader.isShareGroup()
                                    ? new GroupOffsets.Entry(partition, shareState(pieces, known))
                                    : position(reader, partition, pieces, known, image));
            }
            groups.add(new GroupOffsets(reader.group(), reader.isShareGroup(), entries));
        });
        return groups;
    }

    private static boolean hadMembers(Reader reader, Piece piece, ClusterImage image) {
        return UndoImage.lastDeletion(image, piece.part().topic().id())
                .filter(deletion -> deletion.saved().readers().contains(reader.group()))
                .isPresent();
    }

    private GroupOffsets.Entry position(
            Reader reader,
            PartitionId partition,
            List<Piece> pieces,
            Map<PartitionId, GroupOffsets.Entry> known,
            ClusterImage image) {
        var metadata = "";
        long position = 0;
        boolean isBehind = false;
        for (var piece : pieces) {
            var entry = known.get(piece.log().stored().partition());
            long offset = entry == null || (piece.shift() > 0 && piece.part().wasBeyondEnd(reader.group(), entry))
                    ? piece.start()
                    : entry.offset();
            if (isBehind && offset > piece.start())
                warnings.add(
                        "group %s had not committed all records of the deleted topic. It reads them now, and then those of the later topic again"
                                .formatted(reader.group()));
            if (isBehind) continue;
            if (entry != null) metadata = entry.metadata();
            position = piece.shift() + offset;
            isBehind = offset < piece.dataEnd() && piece.log().remote().hasRecords();
            if (isBehind && hadMembers(reader, piece, image))
                warnings.add("group %s was running, and may repeat the records that it had not committed yet"
                        .formatted(reader.group()));
        }

        return new GroupOffsets.Entry(partition, position, metadata);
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
