package io.millrace.tiering.restore;

import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.Deletion;
import io.millrace.metadata.image.UndoImage;
import io.millrace.model.PartitionId;
import io.millrace.tiering.backup.GroupOffsets;
import io.millrace.tiering.restore.GroupDoubts.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.Uuid;

/// Decides where one consumer group continues in the partitions of a restored topic or view.
///
/// Invariant: an offset follows from the group's commits. Without a commit, its clients apply their reset policy.
/// Wherever the group may skip or repeat records, [GroupDoubts] says so.
///
/// @param commits   by the partitions of the topics that had the records
/// @param isRunning whether the group may have members now
record ConsumerPositions(
        String group,
        Map<PartitionId, GroupOffsets.Entry> commits,
        boolean isRunning,
        ClusterImage image,
        GroupDoubts doubts) {

    /// @param topic the restored topic or view
    List<GroupOffsets.Entry> in(Uuid topic, List<List<Piece>> layout) {
        // some applications commit their last record instead of the next
        boolean hadBacklog = layout.stream()
                .map(List::getFirst)
                .anyMatch(piece -> hasCommit(piece) && offsetIn(piece) + 1 < piece.dataEnd());
        var entries = new ArrayList<GroupOffsets.Entry>();
        for (int index = 0; index < layout.size(); index++)
            position(new PartitionId(topic, index), layout.get(index), hadBacklog)
                    .ifPresent(entries::add);
        return entries;
    }

    private Optional<GroupOffsets.Entry> position(PartitionId partition, List<Piece> pieces, boolean hadBacklog) {
        var first = pieces.getFirst();
        var known = pieces.stream()
                .dropWhile(piece -> !hasStartIn(piece.part(), pieces))
                .toList();
        var passed = pieces.subList(0, pieces.size() - known.size());
        boolean passesRecords = passed.stream().anyMatch(ConsumerPositions::hasRecords);
        // a group with a backlog may not have got to this partition yet
        if (known.isEmpty() || (passesRecords && hadBacklog)) {
            if (isRunning || !known.isEmpty()) doubts.add(Kind.NO_OFFSET, partition.index(), first.end());
            return Optional.empty();
        }
        if (passesRecords) doubts.add(Kind.ONLY_LATER_OFFSET, partition.index(), first.start());
        return Optional.of(firstUncommitted(partition, known));
    }

    /// A running group is at the start of a partition without records, whatever its policy. But a group that never
    /// commits would return to such an offset at every restart.
    private boolean hasStartIn(TopicPart part, List<Piece> pieces) {
        var own = pieces.stream().filter(piece -> isOf(part, piece)).toList();
        return own.stream().anyMatch(this::hasCommit)
                || (isOf(part, pieces.getFirst())
                        && !hasRecords(pieces.getFirst())
                        && isRunning
                        && hadMembers(part)
                        && !commits.isEmpty());
    }

    /// A group has one offset in a partition, so it repeats the later pieces if it had not finished a piece.
    private GroupOffsets.Entry firstUncommitted(PartitionId partition, List<Piece> pieces) {
        var metadata = "";
        long position = 0;
        long lastCommit = 0;
        boolean isBehind = false;
        for (var piece : pieces) {
            long offset = offsetIn(piece);
            if (offset > piece.start()) lastCommit = piece.shift() + offset;
            if (isBehind) continue;
            if (offset > piece.start() && !isOf(pieces.getFirst().part(), piece))
                doubtAboutStart(piece)
                        .ifPresent(doubt -> doubts.add(doubt, partition.index(), piece.shift() + piece.start()));
            var entry = commits.get(piece.log().stored().partition());
            if (entry != null) metadata = entry.metadata();
            position = piece.shift() + offset;
            isBehind = offset < piece.dataEnd() && hasRecords(piece);
        }
        var last = lastReadable(partition.topicId(), pieces);
        if (lastCommit > position) doubts.add(Kind.BEHIND, partition.index(), lastCommit);
        else if (isBehind
                && position < last.shift() + last.end()
                && pieces.stream().anyMatch(piece -> hadMembers(piece.part())))
            doubts.add(Kind.UNCOMMITTED, partition.index(), last.shift() + last.end());
        return new GroupOffsets.Entry(partition, position, metadata);
    }

    /// A view goes with its source, so nobody has read a later topic through it unless it was created again too.
    private Piece lastReadable(Uuid topic, List<Piece> pieces) {
        var view = image.view(topic);
        return pieces.reversed().stream()
                .filter(piece -> view.isEmpty()
                        || piece.part().image().readableTopic(view.get().name()).isPresent())
                .findFirst()
                .orElse(pieces.getFirst());
    }

    /// Empty if the group is known to have begun a later topic at its first record: as a running group after a
    /// later leader epoch, or with the offset that its coordinator offers for some time.
    private Optional<Kind> doubtAboutStart(Piece piece) {
        var part = piece.part();
        var ledToStart = UndoImage.lastDeletion(part.image(), part.topic().name())
                .filter(deletion -> (deletion.isRecent(part.image())
                                && deletion.saved().committers().contains(group))
                        || (deletion.saved().readers().contains(group)
                                && piece.log().highestEpoch() > deletion.leaderEpoch()));
        if (ledToStart.isEmpty()) return Optional.of(Kind.UNKNOWN_START);
        return mayHaveKeptPosition(ledToStart.get().saved(), piece)
                ? Optional.of(Kind.KEPT_POSITION)
                : Optional.empty();
    }

    /// A client that checks no epochs may have taken its old position to a leader that had not seen it before.
    private boolean mayHaveKeptPosition(Deletion.Saved deleted, Piece piece) {
        long end = deleted.ends().getOrDefault(piece.index(), 0L);
        return image.brokers().size() > 1 && deleted.readers().contains(group) && end > 0 && offsetIn(piece) >= end;
    }

    private long offsetIn(Piece piece) {
        var entry = commits.get(piece.log().stored().partition());
        return entry == null || (piece.shift() > 0 && piece.part().wasBeyondEnd(group, entry))
                ? piece.start()
                : entry.offset();
    }

    private boolean hasCommit(Piece piece) {
        return commits.containsKey(piece.log().stored().partition());
    }

    private boolean hadMembers(TopicPart part) {
        return part.runningGroups(image).contains(group);
    }

    private static boolean hasRecords(Piece piece) {
        return piece.log().remote().hasRecords();
    }

    private static boolean isOf(TopicPart part, Piece piece) {
        return piece.part().topic().id().equals(part.topic().id());
    }
}
