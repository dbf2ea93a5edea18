package io.millrace.http.schemas;

import io.millrace.metadata.history.History;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.Topic;
import io.millrace.model.PartitionId;
import io.millrace.model.link.MirrorState;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;

/// Tells whether the topic `_schemas` may lack schemas whose ids clients have got. Thread-safe.
final class SchemaLoss {

    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

    private final BooleanSupplier isChecked;
    private final long deadlineNs;
    private final String uncheckedHistory = "unchecked/" + Uuid.randomUuid();

    /// @param isChecked whether the metadata was compared with the backups; until then it may be from a snapshot
    /// @param maxWait   for that comparison, from now on
    SchemaLoss(BooleanSupplier isChecked, Duration maxWait) {
        this.isChecked = isChecked;
        this.deadlineNs = System.nanoTime() + maxWait.toNanos();
    }

    boolean isChecked() {
        return isChecked.getAsBoolean();
    }

    /// Waits for the comparison, so that an ordinary start skips no ids.
    void awaitCheck() throws InterruptedException {
        while (!isChecked() && System.nanoTime() - deadlineNs < 0) Thread.sleep(POLL_INTERVAL);
    }

    /// Empty if nothing can be lost. Otherwise a text that differs after each further loss.
    ///
    /// @param hasUsedIds if not, the whole topic may have been lost, which only other topics show
    Optional<String> history(Supplier<ClusterImage> images, boolean hasUsedIds) {
        if (!isChecked()) return Optional.of(uncheckedHistory);
        var image = images.get();
        return image.topic(SchemaTopic.NAME)
                .filter(schemas -> wasTruncated(image, schemas)
                        || (hasUsedIds
                                ? continuesCopy(image, schemas)
                                : image.topics().stream().anyMatch(topic -> continuesCopy(image, topic))))
                .map(schemas -> image.clusterId() + "/" + schemas.id() + "/" + lastLosses(image, schemas));
    }

    /// Of each kind. Without recorded forks, every leader epoch counts as a loss.
    private static String lastLosses(ClusterImage image, Topic schemas) {
        var state = schemas.partitions().getFirst();
        // older releases in the same cluster have to get the same text
        if (!History.isRecorded(image)) return String.valueOf(state.leaderEpoch());
        var cutover = image.links().partition(new PartitionId(schemas.id(), 0)).fork();
        return History.of(image).lastLoss(schemas).orElse("") + "/"
                + state.verification().uncleanEpoch() + "/" + (cutover == null ? -1 : cutover.offset());
    }

    /// By an unclean election, or when it became a mirror.
    private static boolean wasTruncated(ClusterImage image, Topic topic) {
        var mirror = image.links().mirror(topic.id());
        return topic.partitions().getFirst().verification().uncleanEpoch() >= 0
                || (mirror != null && !mirror.savedTopic().isEmpty());
    }

    /// Whether a topic goes on from a copy that may have been behind.
    private static boolean continuesCopy(ClusterImage image, Topic topic) {
        var mirror = image.links().mirror(topic.id());
        return History.of(image).lastLoss(topic).isPresent()
                || (mirror != null && mirror.state() == MirrorState.FAILED_OVER);
    }
}
