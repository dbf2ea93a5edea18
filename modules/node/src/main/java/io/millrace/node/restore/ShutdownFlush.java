package io.millrace.node.restore;

import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.Node;
import io.millrace.metadata.image.PartitionState;
import io.millrace.model.Result;
import io.millrace.node.startup.BlockingLoopCall;
import io.millrace.node.startup.StartupException;
import io.millrace.quorum.Quorum;
import io.millrace.tiering.TieringRuntime;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The step of a shutdown that flushes what no other node can upload afterwards. Runs when the node has handed its
/// partitions over and closed its listeners, and is still a replica and a voter.
///
/// An upload needs the quorum. So the node whose shutdown ends the quorum flushes the whole cluster. Nodes that stop
/// together resign one after the other, so at least one of them sees that. Any other node flushes only the
/// partitions that it still leads.
public record ShutdownFlush(TieringRuntime tiering, Quorum quorum, int nodeId) {

    private static final Logger LOG = LoggerFactory.getLogger(ShutdownFlush.class);

    /// A store or a quorum that takes longer for one small request counts as down.
    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(3);

    private static final Duration UPLOAD_TIME = Duration.ofSeconds(20);

    /// For the uploads and the backup together.
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    /// Blocks, and logs the outcome.
    public void run() {
        var image = quorum.image();
        if (!image.level().includes(ClusterLevel.OBJECT_STORAGE) || !hasMajority(image, node -> !node.isFenced()))
            return;
        // the last broker has flushed when it stopped
        if (image.brokers().stream().allMatch(Node::isFenced)) return;
        boolean isLast = !hasMajority(image, node -> node.isServing() && node.id() != nodeId);
        Predicate<PartitionState> isWanted = state -> isLast || state.leader() == nodeId;
        if (!isLast
                && image.topics().stream()
                        .flatMap(topic -> topic.partitions().stream())
                        .noneMatch(isWanted)) return;
        try {
            flush(isWanted).forEach(problem -> LOG.warn("not flushed to the object store: {}", problem));
        } catch (StartupException e) {
            LOG.warn("not flushed to the object store: {}", e.getMessage());
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /// @return the problems
    private List<String> flush(Predicate<PartitionState> isWanted) throws StartupException, InterruptedException {
        var backups = tiering.backups();
        var probe = BlockingLoopCall.await(
                backups.loop(), () -> backups.probe().result(), "the store and the metadata quorum", PROBE_TIMEOUT);
        if (probe instanceof Result.Failed<?>(var failure)) return List.of(failure.message());
        var flushed = BlockingLoopCall.await(
                backups.loop(), () -> backups.newFlush().run(isWanted, UPLOAD_TIME), "uploads and a backup", TIMEOUT);
        if (flushed.backupWallMs() != 0)
            LOG.info("uploaded {} records to the object store, and took a backup", flushed.uploadedRecords());
        return flushed.problems();
    }

    private static boolean hasMajority(ClusterImage image, Predicate<Node> counts) {
        var voters = image.properties().voters();
        return 2
                        * voters.stream()
                                .flatMap(id -> image.node(id).stream())
                                .filter(counts)
                                .count()
                > voters.size();
    }
}
