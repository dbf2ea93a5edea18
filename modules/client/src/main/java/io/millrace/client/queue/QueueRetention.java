package io.millrace.client.queue;

import static io.millrace.model.NameText.shellWord;

import io.millrace.config.TopicSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// For how long the topic of a queue keeps the jobs: the settings that decide it, and what a user should know of
/// them. Pure.
public final class QueueRetention {

    private QueueRetention() {}

    /// The settings of a queue's own topic. A job stays at least until it is finished, however long that takes and
    /// whatever the cluster's defaults are.
    static Map<String, String> settings(String queue, boolean keepsFinishedJobs) {
        return TopicSettings.ofQueue(keepsFinishedJobs ? "" : queue);
    }

    /// Whether a topic is the queue's own, and keeps finished jobs for other readers. Its `retention.consumers` is
    /// then set, but empty.
    static boolean keepsFinishedJobs(String queue, ResourceConfig topic) {
        return topic.name().equals(queue)
                && topic.consumers().isEmpty()
                && topic.policy().allowsDelays()
                && topic.ownNames().containsAll(settings(queue, true).keySet());
    }

    /// Whether somebody has set a retention or a cleanup policy for the topic.
    static boolean isChosen(ResourceConfig topic) {
        return topic.ownNames().stream().anyMatch(own -> own.startsWith("retention.") || own.startsWith("cleanup."));
    }

    /// Warns of a topic that may delete unfinished jobs, or that never deletes finished jobs.
    ///
    /// @param topic        has the records of the queue
    /// @param isOfFirstUse whether the first use of its name has created it
    static List<String> warnings(String queue, ResourceConfig topic, boolean isOfFirstUse) {
        var policy = topic.policy();
        var bytes = topic.number(TopicSettings.RETENTION_BYTES);
        boolean isLimited = !Objects.equals(topic.number(TopicSettings.RETENTION), QueueSettings.UNLIMITED)
                || (bytes != null && bytes >= 0);
        var warnings = new ArrayList<String>();
        if (policy.isCompacted())
            warnings.add("the compaction of topic %s deletes an unfinished job if a later job has the same key"
                    .formatted(topic.name()));
        if (policy.deletesByRetention() && isLimited)
            warnings.add("the retention of topic %s also deletes records that the queue has not finished; %s"
                    .formatted(topic.name(), advice(queue, topic, isOfFirstUse)));
        if (warnings.isEmpty() && keepsFinishedJobs(queue, topic)) warnings.add(growthWarning(queue));
        return warnings;
    }

    private static String advice(String queue, ResourceConfig topic, boolean isOfFirstUse) {
        return isOfFirstUse && topic.name().equals(queue) && !isChosen(topic)
                ? "to keep them, type: millrace queue create " + shellWord(queue)
                : "to keep all records for ever, type: millrace config set retention.ms=-1 retention.bytes=-1 --topic "
                        + shellWord(topic.name());
    }

    /// For a topic that [keeps finished jobs][#keepsFinishedJobs].
    public static String growthWarning(String queue) {
        return ("other clients may have read topic %1$s, so it keeps finished jobs and grows without limit; if"
                        + " all readers commit offsets, you can delete finished jobs by naming the queue and every"
                        + " other group or queue that needs them:"
                        + " millrace config set retention.consumers=%1$s[,GROUP...] --topic %2$s")
                .formatted(queue, shellWord(queue));
    }
}
