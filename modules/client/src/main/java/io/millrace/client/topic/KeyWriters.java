package io.millrace.client.topic;

import io.millrace.client.Call;
import io.millrace.client.FieldNames;
import io.millrace.client.KafkaSession;
import io.millrace.client.NodeRequests;
import io.millrace.client.RequestSender;
import io.millrace.client.operation.ActivityOperation;
import io.millrace.model.activity.ClientIdentity;
import io.millrace.model.activity.ClientQuery;
import io.millrace.model.activity.KeyReport;
import io.millrace.wire.Partitioner;
import io.millrace.wire.PrivateTag;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.IntPredicate;
import java.util.stream.Stream;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;

/// How clients have lately placed the keys of a topic, as its leaders have recognised it.
///
/// @param isComplete whether the leaders of all partitions have answered
public record KeyWriters(TopicKeys keys, List<KeyReport> reports, boolean isComplete) {

    /// Fewer keys of an unknown partitioner may have been placed by hand.
    private static final int MIN_UNKNOWN_KEYS = 16;

    /// A client that has used only the right partitioner for this long has been corrected.
    private static final long CORRECTED_MS = 30_000;

    /// A client whose keys are in other partitions than those of other clients, or than the topic declares.
    ///
    /// @param summary a sentence
    /// @param fix     a sentence
    public record Conflict(String summary, String fix) {}

    /// @param topic   from [TopicMetadata#find]
    /// @param isAsked the partitions whose leaders are worth waiting for
    public static KeyWriters of(RequestSender kafka, MetadataResponseTopic topic, IntPredicate isAsked)
            throws InterruptedException {
        if (!PrivateTag.SPLITS.isIn(topic)) return new KeyWriters(TopicKeys.of(topic), List.of(), false);
        var leaders = new TreeSet<Integer>();
        for (var partition : topic.partitions())
            if (partition.leaderId() >= 0 && isAsked.test(partition.partitionIndex()))
                leaders.add(partition.leaderId());
        var request = ActivityOperation.KEYS.request(ClientQuery.of("", topic.name()));
        var answers = NodeRequests.sendToAll(
                leaders,
                node -> ActivityOperation.KEYS.readResponse(
                        kafka.send(node, Call.of(request).withVersion(0), kafka.figureTimeout())));
        answers.values().removeIf(Optional::isEmpty);
        return new KeyWriters(
                TopicKeys.of(topic),
                answers.values().stream()
                        .flatMap(answer -> answer.orElseThrow().stream())
                        .toList(),
                topic.partitions().stream().allMatch(partition -> answers.containsKey(partition.leaderId())));
    }

    /// All partitioners: the declared one first, and then by the number of keys that they explain.
    public List<Partitioner> likeliestFirst() {
        return Stream.of(Partitioner.values())
                .sorted(Comparator.comparingLong(each -> each == keys.declared()
                        ? Long.MIN_VALUE
                        : -using(each).mapToLong(KeyReport::keys).sum()))
                .toList();
    }

    /// The clients that have to change their partitioner.
    public List<Conflict> conflicts() {
        var wanted = wanted();
        var conflicts = new LinkedHashSet<Conflict>();
        for (var report : reports) {
            if (report.partitioners().contains(wanted.label()) || isCorrected(report, wanted)) continue;
            var other = keys.declared() != null
                    ? Optional.of("the topic declares")
                    : using(wanted)
                            .filter(each -> differs(report, each))
                            .findFirst()
                            .map(each -> name(each) + " uses");
            var own = report.partitioners().stream().findFirst().orElse("an unknown partitioner");
            other.ifPresent(who -> conflicts.add(new Conflict(
                    "Keys of %s can be in two partitions, and out of order: %s places them with %s, but %s %s."
                            .formatted(report.topic(), name(report), own, who, wanted.label()),
                    fix(report.identity(), wanted))));
        }
        return List.copyOf(conflicts);
    }

    /// Of partitioners in conflict, most libraries have murmur2.
    private Partitioner wanted() {
        var likeliest = likeliestFirst().getFirst();
        boolean hasMurmur2Too = using(Partitioner.MURMUR2)
                .anyMatch(report -> !report.partitioners().contains(likeliest.label()));
        return keys.declared() == null && hasMurmur2Too ? Partitioner.MURMUR2 : likeliest;
    }

    private Stream<KeyReport> using(Partitioner partitioner) {
        return reports.stream().filter(report -> report.partitioners().contains(partitioner.label()));
    }

    private boolean isCorrected(KeyReport report, Partitioner wanted) {
        return using(wanted)
                .anyMatch(later ->
                        later.identity().equals(report.identity()) && report.ageMs() - later.ageMs() > CORRECTED_MS);
    }

    private static boolean differs(KeyReport report, KeyReport known) {
        return report.partitioners().isEmpty()
                ? Math.min(report.keys(), known.keys()) >= MIN_UNKNOWN_KEYS
                : Collections.disjoint(report.partitioners(), known.partitioners());
    }

    /// Such as `client shop at 10.0.0.7`.
    public static String name(KeyReport report) {
        var client = report.identity();
        if (client.principal().isEmpty()) return "a client of another user";
        return isRelayed(client)
                ? "HTTP or a bridge"
                : "client %s at %s".formatted(client.clientId(), client.address());
    }

    private static boolean isRelayed(ClientIdentity client) {
        return !client.principal().isEmpty() && client.address().isEmpty();
    }

    private static String fix(ClientIdentity client, Partitioner wanted) {
        var library = client.software().isEmpty() ? client.clientId() : client.software();
        if (isRelayed(client) || KafkaSession.isOwnClient(client))
            return "Name no partition, and start a running command again: Millrace follows the topic's partitioner=%s."
                    .formatted(wanted.label());
        if (library.contains("rdkafka") || library.startsWith("confluent-kafka"))
            return "Set partitioner=%s_random in that client."
                    .formatted(wanted == Partitioner.CRC32 ? "consistent" : wanted.label());
        return switch (library + " " + wanted.label()) {
            case "apache-kafka-java murmur2" ->
                "Remove partitioner.class and partitioner.ignore.keys from that client, and name no partition.";
            case "apache-kafka-java crc32", "apache-kafka-java fnv1a" ->
                "Give that client a partitioner.class that computes %s.".formatted(wanted.label());
            case "kafkajs murmur2" -> "Set createPartitioner: Partitioners.DefaultPartitioner in that client.";
            case "sarama fnv1a" -> "Set Producer.Partitioner = sarama.NewHashPartitioner in that client.";
            case "sarama crc32" -> "Set Producer.Partitioner = sarama.NewConsistentCRCHashPartitioner in that client.";
            case "sarama murmur2" -> "Give that client a Producer.Partitioner that computes murmur2 as Java does.";
            default -> "Give that client a partitioner that computes %s.".formatted(wanted.label());
        };
    }

    /// The conflicts as JSON.
    public List<?> conflictsToJson() {
        return conflicts().stream()
                .map(each -> FieldNames.SNAKE_CASE
                        .object()
                        .put("summary", each.summary())
                        .put("fix", each.fix())
                        .values())
                .toList();
    }
}
