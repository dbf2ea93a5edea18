package io.millrace.tiering.backup;

import static io.millrace.tiering.cut.CutOperation.CUT;

import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.Node;
import io.millrace.metadata.image.ReservedTopics;
import io.millrace.metadata.image.TopicNameRules;
import io.millrace.metadata.layout.FieldReader;
import io.millrace.model.Failure;
import io.millrace.model.Promise;
import io.millrace.tiering.cut.Cut;
import io.millrace.tiering.cut.CutCodec;
import io.millrace.tiering.cut.CutRequest;
import io.millrace.tiering.cut.CutSample;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import org.apache.kafka.common.message.ListTransactionsResponseData;

/// Takes one [Cut]: has all nodes hold commits back, asks them where their partitions and groups are, and lets
/// commits go on. In a cluster that has had no transactions it only asks.
final class CutCollection {

    private final ClusterClient cluster;
    private final ClusterImage image;
    private final long wallMs;
    private final long holdId;

    /// The nodes that have responded so far.
    private final Set<Integer> nodes = new TreeSet<>();

    private final Set<Integer> heldCoordinators = new TreeSet<>();
    private final Set<Long> unfinished = new TreeSet<>();
    private boolean hasLostNode;

    /// @param image of the backup
    CutCollection(ClusterClient cluster, ClusterImage image, long wallMs, int nodeId) {
        this.cluster = cluster;
        this.image = image;
        this.wallMs = wallMs;
        this.holdId = (wallMs << Short.SIZE) ^ nodeId;
        // an active node that leads nothing yet may become a coordinator during the cut
        image.nodes().stream().filter(Node::isActive).forEach(node -> nodes.add(node.id()));
        for (var topic : image.topics())
            for (var state : topic.partitions()) if (state.hasLeader()) nodes.add(state.leader());
    }

    Promise<Cut> run(CutRequest.Sample request) {
        var sampled = hold().flatMap(_ -> askAll(request, CutCodec::sample)).map(CutSample::union);
        return sampled.flatMap(sample -> {
            var committers = sample.committers().keySet();
            var fetched = GroupCollection.fetch(cluster, committers);
            return fetched.flatMap(groups -> release().map(hasLasted -> {
                boolean isWhole = hasLasted && groups.size() == committers.size() && isComplete(sample);
                return new Cut(wallMs, sample, groups, unfinished, isWhole);
            }));
        });
    }

    private Promise<Boolean> hold() {
        if (image.topic(TopicNameRules.TRANSACTION_STATE).isEmpty()) return Promise.completed(true);
        return askAll(new CutRequest.Hold(holdId), CutCodec::held).map(answers -> {
            for (var held : answers) {
                heldCoordinators.addAll(held.coordinators());
                unfinished.addAll(held.unfinished());
            }
            return true;
        });
    }

    private Promise<Boolean> release() {
        if (image.topic(TopicNameRules.TRANSACTION_STATE).isEmpty()) return Promise.completed(true);
        return askAll(new CutRequest.Release(holdId), FieldReader::flag).map(answers -> !answers.contains(false));
    }

    /// The first transaction of a cluster may have begun since the image was taken.
    private boolean isComplete(CutSample sample) {
        return !hasLostNode
                && heldCoordinators.size() == partitionCount(cluster.image(), TopicNameRules.TRANSACTION_STATE)
                && new TreeSet<>(sample.groupCoordinators()).size()
                        >= partitionCount(image, TopicNameRules.CONSUMER_OFFSETS)
                && sample.delayLogs().size() >= partitionCount(image, TopicNameRules.DELAYED_RECORDS)
                && Backup.partitions(
                                image,
                                topic -> !cluster.image().wasDeleted(topic.id())
                                        && !ReservedTopics.contains(image, topic.id()))
                        .stream()
                        .allMatch(sample.partitions()::containsKey);
    }

    static int partitionCount(ClusterImage image, String topic) {
        return image.topic(topic).map(found -> found.partitions().size()).orElse(0);
    }

    private <T> Promise<List<T>> askAll(CutRequest request, Function<FieldReader, T> reader) {
        return Promise.allOf(List.copyOf(nodes), node -> ask(node, request))
                .map(answers -> answers.stream()
                        .flatMap(Optional::stream)
                        .map(FieldReader::new)
                        .map(reader)
                        .toList());
    }

    private Promise<Optional<ByteBuffer>> ask(int node, CutRequest request) {
        return cluster.ask(node, 0, CUT.request(request), ListTransactionsResponseData.class)
                .map(CUT::readResponse)
                .require(Optional::isPresent, Failure.Kind.UNSUPPORTED, "it takes no cuts")
                .onFailure(_ -> hasLostNode |= nodes.remove(node))
                .orElse(_ -> Optional.empty());
    }
}
