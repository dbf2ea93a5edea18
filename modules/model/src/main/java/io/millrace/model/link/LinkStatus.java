package io.millrace.model.link;

import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A link and its mirrors at one moment.
///
/// @param sourceClusterId empty for a bridge
/// @param lag             of all mirrors that are copying, or of a bridge; null if any part of it is unknown,
///                        as that of the [#uncopiedTopics] is
/// @param progress        what a promotion or reversal waits for, why the last promotion was rolled back, or what
///                        a bridge has done; may be empty
/// @param troubles        of the link as a whole; the partitions have their own
/// @param mirrors         ordered by name
public record LinkStatus(
        String name,
        LinkSpec spec,
        String sourceClusterId,
        State state,
        @Nullable Lag lag,
        String progress,
        List<Trouble> troubles,
        List<MirrorStatus> mirrors) {

    public enum State {
        COPYING,
        FORWARDING,
        PAUSED,
        PROMOTING,
        PROMOTED,
        FAILED_OVER,
        REVERSING
    }

    public LinkStatus {
        troubles = List.copyOf(troubles);
        mirrors = List.copyOf(mirrors);
    }

    /// The selected topics and views that the link cannot copy, or only in part; sorted. Troubles say why.
    public List<String> uncopiedTopics() {
        var ofPartitions = mirrors.stream()
                .flatMap(mirror -> mirror.partitions().stream())
                .flatMap(partition -> Stream.ofNullable(partition.trouble()));
        return Stream.concat(troubles.stream(), ofPartitions)
                .flatMap(trouble -> trouble.uncopiedTopic().stream())
                .distinct()
                .sorted()
                .toList();
    }
}
