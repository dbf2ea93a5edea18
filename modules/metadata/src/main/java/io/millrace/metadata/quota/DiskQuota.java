package io.millrace.metadata.quota;

import io.millrace.metadata.image.AccessControlImage;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.QuotaEntity;
import io.millrace.metadata.image.Topic;
import io.millrace.metadata.image.TopicNameRules;
import io.millrace.metadata.image.TopicPrefixes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/// How many bytes the topics with a common prefix may take on disk. Each partition counts once, however many
/// replicas it has. Their dead letters and delayed records count too. While they take more, nothing can be
/// produced to these topics.
public final class DiskQuota {

    /// The name of the limit. The entity is a [QuotaEntity#TOPIC_PREFIX].
    public static final String NAME = "disk_bytes";

    private DiskQuota() {}

    /// The limits in bytes, by prefix.
    public static SortedMap<String, Long> limits(AccessControlImage accessControl) {
        var limits = new TreeMap<String, Long>();
        accessControl.quotasOfType(QuotaEntity.TOPIC_PREFIX).forEach(quota -> {
            var prefix = quota.getKey().parts().get(QuotaEntity.TOPIC_PREFIX);
            var limit = quota.getValue().get(NAME);
            if (prefix != null && limit != null) limits.put(prefix, limit.longValue());
        });
        return limits;
    }

    /// The prefixes for which a topic counts: those of its name, and for a dead-letter topic those of its sources.
    public static Set<String> countingPrefixes(ClusterImage image, TopicPrefixes prefixes, Topic topic) {
        if (topic.isInternal()) return Set.of();
        var counting = new TreeSet<String>();
        for (var charged : chargedTopics(image, topic)) counting.addAll(prefixes.of(charged));
        return counting;
    }

    /// The name of a topic, and for a dead-letter topic also those of its sources.
    public static List<String> chargedTopics(ClusterImage image, Topic topic) {
        var names = new ArrayList<>(List.of(topic.name()));
        names.addAll(image.provenance().deadLetterSources(topic.id()).chargedTopics());
        return names;
    }

    /// The limit of one prefix in bytes, 0 if it has none.
    public static long limit(Map<QuotaEntity, Map<String, Double>> quotas, String prefix) {
        return quotas.getOrDefault(QuotaEntity.ofTopicPrefix(prefix), Map.of())
                .getOrDefault(NAME, 0.0)
                .longValue();
    }

    /// Why there can be no quota for this prefix; empty if there can.
    public static String findProblem(String prefix) {
        if (prefix.equals(QuotaEntity.DEFAULT)) return "A disk quota needs a topic prefix of its own";
        // a valid topic may begin with a dot or two
        return TopicNameRules.validate(prefix + "x")
                .map(_ -> "No topic name can begin with '" + prefix + "'")
                .orElse("");
    }

    /// Why this is no valid limit; empty if it is one.
    public static String findProblem(double limit) {
        return limit >= 1 && limit <= Long.MAX_VALUE && limit == Math.rint(limit)
                ? ""
                : "Quota " + NAME + " must be a positive whole number of bytes";
    }
}
