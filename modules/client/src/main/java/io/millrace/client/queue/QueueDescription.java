package io.millrace.client.queue;

import io.millrace.client.group.GroupDescription;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A queue as it is now.
///
/// @param isPaused        null if the client may not see the settings of the group
/// @param deadLetterTopic null if the queue has none, or it is unknown. It may be created with the first dead letter
/// @param workers         null if they are unknown. A node is one worker for all its clients of HTTP
/// @param partitions      of all topics that the queue reads
/// @param warnings        what the user should know of the retention of these topics, as parts of sentences
public record QueueDescription(
        String name,
        @Nullable Boolean isPaused,
        @Nullable String deadLetterTopic,
        QueueSettings settings,
        @Nullable List<GroupDescription.Member> workers,
        List<QueuePartition> partitions,
        QueueCounts counts,
        List<String> warnings) {

    /// A queue of which only the name is known.
    static QueueDescription unknown(String name) {
        var counts = QueueCounts.of(List.of(), null, null);
        return new QueueDescription(name, null, null, QueueSettings.NONE, null, List.of(), counts, List.of());
    }

    QueueDescription withDelayed(@Nullable Long delayed) {
        var newCounts = QueueCounts.of(partitions, delayed, counts.dead());
        return new QueueDescription(
                name, isPaused, deadLetterTopic, settings, workers, partitions, newCounts, warnings);
    }

    /// False if that is unknown.
    public boolean isKnownToBePaused() {
        return Boolean.TRUE.equals(isPaused);
    }

    /// The topics and views that the queue reads.
    public List<String> topics() {
        return partitions.stream().map(QueuePartition::topic).distinct().toList();
    }

    public List<QueueStall> stalls() {
        return QueueStall.of(partitions);
    }
}
