package io.millrace.client.cost;

import io.millrace.config.ConfigKey;
import io.millrace.config.TopicPolicy;
import io.millrace.config.TopicSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The settings of a topic that take records away. Pure.
///
/// @param values the value of a setting by its name; empty if the cluster lacks the setting
record RetentionRules(Function<String, Optional<String>> values) {

    static final List<String> SETTINGS = Stream.of(
                    TopicSettings.CLEANUP_POLICY,
                    TopicSettings.RETENTION,
                    TopicSettings.RETENTION_BYTES,
                    TopicSettings.RETENTION_CONSUMERS,
                    TopicSettings.MIN_COMPACTION_LAG,
                    TopicSettings.DELIVERY_TTL,
                    TopicSettings.REMOTE_STORAGE)
            .map(ConfigKey::name)
            .toList();

    private static final long UNLIMITED = Long.MAX_VALUE;

    /// A shorter retention takes all records so soon that they count as lost. It hardly outlasts the restart of a
    /// consumer.
    private static final long MIN_SAFE_MS = Duration.ofHours(1).toMillis();

    /// What these rules take away, and the earlier rules did not.
    List<Cutoff> cutoffsSince(RetentionRules earlier) {
        var cutoffs = new ArrayList<Cutoff>();
        if (ageMs() < earlier.ageMs()) cutoffs.add(new Cutoff.OlderThan(ageMs()));
        if (sizeBytes() < earlier.sizeBytes())
            cutoffs.add(new Cutoff.BeyondSize(sizeBytes(), changesSegments(earlier)));
        if (ttlMs() < earlier.ttlMs()) cutoffs.add(new Cutoff.Expired(ttlMs()));
        if (compactionLagMs() < earlier.compactionLagMs()) cutoffs.add(new Cutoff.Compacted());
        if (earlier.isTiered() && !isTiered()) cutoffs.add(new Cutoff.OnlyInStore());
        var awaited = list(TopicSettings.RETENTION_CONSUMERS);
        var awaitedEarlier = earlier.list(TopicSettings.RETENTION_CONSUMERS);
        if (!awaited.isEmpty() && (awaitedEarlier.isEmpty() || !awaited.containsAll(awaitedEarlier)))
            cutoffs.add(new Cutoff.Consumed(awaited));
        return cutoffs;
    }

    /// Whether a cutoff that follows these rules is a loss even if it takes no record now. So is any limit for a
    /// topic that was only compacted: its keys were meant to stay.
    boolean isEndangeredBy(Cutoff cutoff) {
        return switch (cutoff) {
            case Cutoff.OlderThan(long ageMs) -> ageMs < MIN_SAFE_MS || !policy().deletesByRetention();
            case Cutoff.BeyondSize _ -> !policy().deletesByRetention();
            case Cutoff.Before _, Cutoff.Expired _, Cutoff.Consumed _, Cutoff.OnlyInStore _, Cutoff.Compacted _ ->
                false;
        };
    }

    TopicPolicy policy() {
        return TopicPolicy.of(name -> values.apply(name).orElse(null));
    }

    private boolean changesSegments(RetentionRules earlier) {
        return Stream.of(TopicSettings.SEGMENT_BYTES, TopicSettings.SEGMENT_MS)
                .anyMatch(key -> limit(key) < earlier.limit(key));
    }

    boolean isTiered() {
        return Boolean.parseBoolean(text(TopicSettings.REMOTE_STORAGE));
    }

    private long ageMs() {
        return policy().deletesByRetention() ? limit(TopicSettings.RETENTION) : UNLIMITED;
    }

    private long sizeBytes() {
        return policy().deletesByRetention() ? limit(TopicSettings.RETENTION_BYTES) : UNLIMITED;
    }

    private long compactionLagMs() {
        return policy().isCompacted() ? limit(TopicSettings.MIN_COMPACTION_LAG) : UNLIMITED;
    }

    /// With 0, only the records expire that ask for it.
    private long ttlMs() {
        long ttlMs = limit(TopicSettings.DELIVERY_TTL);
        return ttlMs == 0 ? UNLIMITED : ttlMs;
    }

    /// `Long.MAX_VALUE` if the setting is negative.
    long limit(ConfigKey<?> key) {
        try {
            long limit = Long.parseLong(text(key));
            return limit < 0 ? UNLIMITED : limit;
        } catch (NumberFormatException _) {
            return UNLIMITED; // the cluster refuses such a value
        }
    }

    Set<String> list(ConfigKey<?> key) {
        return Stream.of(text(key).split(",", -1))
                .map(String::strip)
                .filter(item -> !item.isEmpty())
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private String text(ConfigKey<?> key) {
        return values.apply(key.name()).orElse(key.defaultText()).strip();
    }
}
