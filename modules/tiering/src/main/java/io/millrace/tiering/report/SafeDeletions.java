package io.millrace.tiering.report;

import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.ReservedTopics;
import io.millrace.metadata.image.Topic;
import io.millrace.metadata.image.TopicNameRules;
import io.millrace.metadata.image.UndoImage;
import io.millrace.model.Promise;
import io.millrace.model.Task;
import io.millrace.model.delay.DelayedAnswer;
import io.millrace.replica.Shard;
import io.millrace.replica.Shards;
import io.millrace.tiering.backup.TopicSaving;
import io.millrace.wire.operation.UndoObstacleOperation.Obstacle;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// Lets the handlers of any event loop run a deletion through [TopicSaving], also on a node without a store.
public final class SafeDeletions {

    private final Shards shards;
    private final @Nullable TopicSaving saving;

    /// @param saving null if the node writes to no store
    public SafeDeletions(Shards shards, @Nullable TopicSaving saving) {
        this.shards = shards;
        this.saving = saving;
    }

    /// Whether a restore can bring a topic back.
    public boolean covers(ClusterImage image, Topic topic) {
        return saving != null
                && image.level().includes(ClusterLevel.UNDO)
                && !topic.isInternal()
                && !topic.name().equals(TopicNameRules.SCHEMAS)
                && !ReservedTopics.contains(image, topic.id());
    }

    /// @param topics    that it [#covers]
    /// @param timeoutMs of the request; half of it is left after the wait for consumers
    /// @param deletion  runs on the loop of `caller`
    /// @param ifUnsaved see [TopicSaving#beforeDeletion]
    /// @param failure   the result without a controller
    public <T> Promise<T> deleteTopics(
            Shard caller,
            List<Uuid> topics,
            int timeoutMs,
            Supplier<Promise<T>> deletion,
            @Nullable Function<String, T> ifUnsaved,
            T failure) {
        long maxMs = TopicSaving.COMMIT_WAIT.toMillis();
        var wait = Duration.ofMillis(timeoutMs > 0 ? Math.min(timeoutMs / 2, maxMs) : maxMs);
        return topics.isEmpty()
                ? deletion.get()
                : run(caller, (own, work) -> own.beforeDeletion(topics, wait, work, ifUnsaved), deletion, failure);
    }

    /// The same for the delayed records of any topic.
    ///
    /// @param ifUnsaved see [TopicSaving#beforePurge]
    public Promise<DelayedAnswer> purgeDelayed(
            Shard caller,
            String name,
            Supplier<Promise<DelayedAnswer>> purge,
            @Nullable Function<String, DelayedAnswer> ifUnsaved,
            DelayedAnswer failure) {
        return caller.image()
                .topic(name)
                .filter(topic -> covers(caller.image(), topic))
                .map(topic -> run(caller, (own, work) -> own.beforePurge(topic.id(), work, ifUnsaved), purge, failure))
                .orElseGet(purge);
    }

    /// Those of the topics whose deletion could not be undone now, although the store is meant to allow that.
    public Promise<Obstacle> findObstacle(Shard caller, List<String> names) {
        var own = saving;
        var image = caller.image();
        var kept = names.stream().filter(name -> keeps(image, name)).toList();
        if (own == null || kept.isEmpty()) return Promise.completed(Obstacle.NONE);
        return shards.call(
                shards.all().getFirst(),
                caller,
                _ -> own.findObstacle(kept),
                () -> new Obstacle(kept, "the node is stopping"));
    }

    /// Whether the store is meant to keep the records of a topic after their deletion.
    public boolean keeps(ClusterImage image, String name) {
        return image.topic(name).flatMap(topic -> keepTime(image, topic)).isPresent();
    }

    /// For how long at least the store keeps the records of a topic after its deletion; empty if it has none.
    public Optional<Duration> keepTime(ClusterImage image, Topic topic) {
        return saving != null && covers(image, topic) && saving.isTiered(image, topic)
                ? Optional.of(saving.keepTime())
                : Optional.empty();
    }

    /// Why the backup before the deletion of a topic is incomplete; empty if it is complete, or none was wanted.
    public static Optional<String> backupProblem(ClusterImage image, Uuid topic) {
        return UndoImage.lastDeletion(image, topic)
                .map(deletion -> deletion.saved().problem())
                .filter(problem -> !problem.isEmpty() && !problem.equals(TopicSaving.NO_HISTORY));
    }

    private <T> Promise<T> run(
            Shard caller,
            BiFunction<TopicSaving, Supplier<Promise<T>>, Task<T>> save,
            Supplier<Promise<T>> deletion,
            T failure) {
        var first = shards.all().getFirst();
        Supplier<Promise<T>> atCaller = () -> shards.call(caller, first, _ -> deletion.get(), () -> failure);
        return shards.call(
                first,
                caller,
                _ -> save.apply(Objects.requireNonNull(saving), atCaller).orElse(_ -> failure),
                () -> failure);
    }
}
