package io.millrace.tiering.restore;

import io.millrace.metadata.image.Deletion;
import java.time.Instant;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Gatherers;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// What the operator must know about a [TopicRestore]. Belongs to one event loop.
final class RestoreWarnings {

    private static final Logger LOG = LoggerFactory.getLogger(RestoreWarnings.class);

    /// Further warnings are only logged.
    private static final int MAX_WARNINGS = 1_000;

    private static final int GROUPS_PER_WARNING = 50;

    private final String topic;
    private final Set<String> warnings = new LinkedHashSet<>();

    RestoreWarnings(String topic) {
        this.topic = topic;
    }

    /// @param warning without a capital letter or a full stop
    void add(String warning) {
        if (warnings.contains(warning)) return;
        LOG.warn("restore of topic {}: {}", topic, warning);
        if (warnings.size() < MAX_WARNINGS) warnings.add(warning);
    }

    void add(RestoredLog log, String warning) {
        add("partition %d: %s".formatted(log.stored().partition().index(), warning));
    }

    /// No backup has a deleted topic.
    void onMissingTopic(Deletion deletion) {
        var saved = deletion.saved();
        long records = saved.ends().values().stream().mapToLong(Long::longValue).sum();
        add("the topic that was deleted at %s%s is in no backup: %s"
                .formatted(
                        Instant.ofEpochMilli(saved.wallMs()),
                        saved.ends().isEmpty() ? "" : " with up to %d records".formatted(records),
                        saved.problem().isEmpty() ? "its backups have expired, or it was erased" : saved.problem()));
    }

    /// Compares what comes back of a deleted topic with what it had.
    ///
    /// @param saved null if the deletion is not recorded
    /// @return whether it is known that no record is missing at the end
    boolean compare(TopicPart part, Deletion.@Nullable Saved saved) {
        if (saved == null || !saved.problem().isEmpty())
            add("the topic was not saved completely before its deletion%s. Groups continue as in the backup of %s"
                    .formatted(
                            saved == null ? "" : ", because " + saved.problem(),
                            Instant.ofEpochMilli(part.source().backup().wallMs())));

        boolean isWhole = true;
        for (var log : part.logs()) {
            long end = log.remote().endOffset();
            var wanted = saved == null
                    ? null
                    : saved.ends().get(log.stored().partition().index());
            if (wanted == null) add(log, "it is unknown whether records from offset %d on are lost".formatted(end));
            else if (wanted > end)
                add(
                        log,
                        "the %d records at the offsets %d to %d are lost: they were not uploaded"
                                .formatted(wanted - end, end, wanted - 1));
            isWhole &= wanted != null && wanted <= end;
        }
        return isWhole;
    }

    /// Only an application knows what it does when it gets partitions.
    void onRejoin(List<String> groups) {
        groups.stream()
                .gather(Gatherers.windowFixed(GROUPS_PER_WARNING))
                .forEach(some -> add("running groups get their partitions anew, so an application that seeks at"
                        + " assignment does so again: " + String.join(", ", some)));
    }

    /// They are not imported: their subjects may have other versions by now, and permissions of their own.
    void onMissingSchemas(List<String> missing, int node) {
        missing.forEach(schema -> LOG.warn("this cluster lacks a schema of the backup: {}", schema));
        if (!missing.isEmpty())
            add(
                    "this cluster lacks %d of the schemas in the backup, which the records may need. The log of node %d has them; import them with their ids"
                            .formatted(missing.size(), node));
    }

    List<String> all() {
        return List.copyOf(warnings);
    }
}
