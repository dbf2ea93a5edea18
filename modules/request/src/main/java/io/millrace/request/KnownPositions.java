package io.millrace.request;

import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.Topic;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// The offsets that one connection has last fetched or committed. Where requests name their topic, only this
/// tells whether a consumer is still in a deleted topic of that name. Belongs to the connection's loop.
public final class KnownPositions {

    /// Beyond this, the position that was used least recently is forgotten.
    private static final int MAX_POSITIONS = 256;

    /// @param offset -1 if the group had none
    public record Position(Uuid topic, long offset) {}

    /// The name of a group can be long, and few connections serve several groups.
    private record Key(int groupHash, String topic, int partition) {}

    private final SequencedMap<Key, Position> positions = new LinkedHashMap<>();

    /// The topics that existed already when a consumer started on this connection; see [#onStart].
    private List<Uuid> earlierTopics = List.of();

    private boolean hasDroppedCommit;

    /// A consumer joins a group as a new member. Unless it has had positions, it has read no deleted topic.
    public void onStart(ClusterImage image) {
        if (!positions.isEmpty()) return;
        earlierTopics = image.remoteLogs().undo().deletions().stream()
                .filter(deletion ->
                        deletion.isRecent(image) && !deletion.saved().readers().isEmpty())
                .flatMap(deletion -> image.topic(deletion.name()).stream())
                .map(Topic::id)
                .toList();
    }

    /// Whether the consumer is known to have started after a deleted topic was created again with this id.
    public boolean hasStartedAfter(Uuid topic) {
        return earlierTopics.contains(topic);
    }

    /// Records an offset that was fetched or committed.
    public void put(String group, Topic topic, int partition, long offset) {
        positions.putLast(new Key(group.hashCode(), topic.name(), partition), new Position(topic.id(), offset));
        if (positions.size() > MAX_POSITIONS) positions.pollFirstEntry();
    }

    /// Returns true only for the first commit of the connection that is dropped, which is logged.
    public boolean markCommitDropped() {
        boolean isFirst = !hasDroppedCommit;
        hasDroppedCommit = true;
        return isFirst;
    }

    /// In any topic of this name; null if it is unknown.
    public @Nullable Position find(String group, String topic, int partition) {
        return positions.get(new Key(group.hashCode(), topic, partition));
    }
}
