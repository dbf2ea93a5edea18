package io.millrace.sim.rollback;

import io.millrace.metadata.image.Topic;
import io.millrace.sim.cluster.Site;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Finds the records of [RunningClients] in the files of a site.
record StoredRecords(Site site) {

    private static final Pattern TEXT = Pattern.compile("<#\\d+#>");

    /// The texts in the log of a replica, in their order.
    List<String> inReplica(int node, String topic, int partition) {
        return texts(node, ".*/%s-%d/\\d+\\.log".formatted(topic, partition));
    }

    /// The texts that a node serves or has set aside.
    List<String> onNode(int node) {
        return texts(node, "(?!.*-delete/).*\\.(log|truncated)");
    }

    private List<String> texts(int node, String paths) {
        var isWanted = Pattern.compile(paths).asMatchPredicate();
        return site.files(node).stream()
                .filter(file -> isWanted.test(file.toString()))
                .sorted()
                .flatMap(file ->
                        textsIn(Objects.requireNonNull(site.host(node).disk().peek(file))))
                .toList();
    }

    static Stream<String> textsIn(ByteBuffer bytes) {
        return TEXT.matcher(StandardCharsets.ISO_8859_1.decode(bytes)).results().map(MatchResult::group);
    }

    /// Whether the replicas in each ISR have the same records, apart from what retention has deleted.
    boolean areReplicasEqual(Topic topic) {
        for (int index = 0; index < topic.partitions().size(); index++) {
            var state = topic.partitions().get(index);
            for (int node : state.inSync()) {
                var own = inReplica(node, topic.name(), index).reversed();
                var leaders = inReplica(state.leader(), topic.name(), index).reversed();
                int common = Math.min(own.size(), leaders.size());
                if (!own.subList(0, common).equals(leaders.subList(0, common))) return false;
            }
        }
        return true;
    }
}
