package io.millrace.client.queue;

import static io.millrace.model.NameText.shellWord;

import io.millrace.client.RequestSender;
import io.millrace.client.config.ClusterFeatures;
import io.millrace.config.TopicSettings;
import io.millrace.metadata.image.ClusterLevel;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// For how long the topic of a queue keeps the jobs: the settings that decide it, and what a user should know of
/// them.
final class QueueRetention {

    /// What the nodes do when retention or compaction reaches an unfinished job of a share group.
    enum Keeping {
        /// They wait for the job, or make it a dead letter.
        KEPT,
        /// They delete it, since nobody has made a queue of the group.
        NO_QUEUE,
        /// They delete it, since some of them may be of an older release.
        NOT_UPGRADED;

        /// What they do for a queue.
        static Keeping in(RequestSender kafka) throws IOException, InterruptedException {
            return ClusterFeatures.describe(kafka).includes(ClusterLevel.KEPT_JOBS.number()) ? KEPT : NOT_UPGRADED;
        }
    }

    private static final List<String> LIMITS =
            List.of(TopicSettings.RETENTION.name(), TopicSettings.RETENTION_BYTES.name());

    private QueueRetention() {}

    /// The settings of a queue's own topic. It needs no retention if it deletes each job that is finished, and
    /// must have none while that would delete unfinished jobs.
    static Map<String, String> settings(String queue, boolean keepsFinishedJobs, Keeping keeping) {
        var settings = TopicSettings.ofQueue(keepsFinishedJobs ? "" : queue);
        if (keepsFinishedJobs && keeping == Keeping.KEPT) settings.remove(TopicSettings.RETENTION.name());
        return settings;
    }

    /// Whether a topic is the queue's own, and leaves finished jobs to its retention, for other readers. Its
    /// `retention.consumers` is then set, but empty.
    static boolean keepsFinishedJobs(String queue, ResourceConfig topic) {
        return topic.name().equals(queue)
                && topic.consumers().isEmpty()
                && topic.policy().allowsDelays()
                && topic.ownNames()
                        .containsAll(
                                List.of(TopicSettings.RETENTION_CONSUMERS.name(), TopicSettings.CLEANUP_POLICY.name()));
    }

    /// Whether somebody has set a retention or a cleanup policy for the topic.
    static boolean isChosen(ResourceConfig topic) {
        return topic.ownNames().stream().anyMatch(own -> own.startsWith("retention.") || own.startsWith("cleanup."));
    }

    /// Says where unfinished jobs do not stay until a worker comes, and where finished jobs stay for ever.
    ///
    /// @param read  the topic or view that the queue reads
    /// @param topic has its records
    static List<String> warnings(String queue, String read, ResourceConfig topic, Keeping keeping) {
        var limits = LIMITS.stream()
                .filter(limit -> topic.policy().deletesByRetention()
                        && !Objects.equals(topic.number(limit), QueueSettings.UNLIMITED))
                .toList();
        var name = topic.name();
        if (limits.isEmpty() && !topic.policy().isCompacted())
            return keeping == Keeping.KEPT
                            && keepsFinishedJobs(queue, topic)
                            && topic.ownNames().containsAll(LIMITS)
                    ? List.of(("topic %s keeps finished jobs for ever; to leave them to the default retention, type:"
                                    + " millrace config unset retention.ms --topic %s")
                            .formatted(name, shellWord(name)))
                    : List.of();
        return switch (keeping) {
            case KEPT ->
                limits.stream()
                        .filter(topic.ownNames()::contains)
                        .map(limit -> "unfinished jobs become dead letters when they exceed %s=%d of topic %s"
                                .formatted(limit, topic.number(limit), name))
                        .toList();
            case NO_QUEUE ->
                List.of(("topic %s also deletes records that this share group has not finished; to keep them, make it"
                                + " a queue: millrace queue create %s --topic %s")
                        .formatted(name, shellWord(queue), shellWord(read)));
            case NOT_UPGRADED ->
                List.of(("topic %s also deletes unfinished jobs until the upgrade of the cluster is complete; when all"
                                + " nodes run the new release, type: millrace cluster upgrade")
                        .formatted(name));
        };
    }
}
