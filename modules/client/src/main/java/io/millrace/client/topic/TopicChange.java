package io.millrace.client.topic;

import io.millrace.client.Call;
import io.millrace.client.ClientException;
import io.millrace.client.Failure;
import io.millrace.client.NodeRequests;
import io.millrace.client.RequestSender;
import io.millrace.client.config.ChangeSettings;
import io.millrace.client.config.Setting;
import io.millrace.client.plan.Plan;
import io.millrace.client.plan.Step;
import io.millrace.config.ServerSettings;
import io.millrace.config.TopicSettings;
import java.io.IOException;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreatePartitionsRequestData.CreatePartitionsTopic;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;

/// Changes the settings of a topic, adds partitions, and changes the number of replicas.
public final class TopicChange {

    private TopicChange() {}

    /// Only a change of partitions or replicas needs the permission to describe the topic.
    public static Plan plan(RequestSender kafka, TopicSpec wanted) throws IOException, InterruptedException {
        requireKnownSettings(kafka, wanted);
        if (wanted.partitions() == null && wanted.replicas() == null) return plan(wanted, 0);
        var topic = TopicMetadata.require(kafka, wanted.name());
        if (wanted.replicas() != null) requireNodes(kafka, topic, wanted.replicas());
        return plan(wanted, topic.partitions().size());
    }

    /// Replicas are the last step: a topic gets no partitions while its replicas move.
    static Plan plan(TopicSpec wanted, int partitions) {
        var steps = new ArrayList<Step>();
        var warnings = new ArrayList<String>();
        if (!wanted.config().isEmpty()) steps.add(ChangeSettings.ofTopic(wanted.name(), wanted.config()));
        int count = Objects.requireNonNullElse(wanted.partitions(), partitions);
        if (count != partitions) steps.add(new AddPartitions(wanted.name(), partitions, count));
        if (count > partitions)
            warnings.add(
                    "if the records of %s have keys, %d%% of the keys move to another partition; their new records can be read before their older records"
                            .formatted(wanted.name(), movedKeysPercent(partitions, count)));
        if (wanted.replicas() != null)
            steps.add(ChangeSettings.ofTopic(
                    wanted.name(),
                    Map.of(
                            TopicSettings.REPLICATION_FACTOR.name(),
                            wanted.replicas().toString())));
        return new Plan(steps, warnings);
    }

    /// Producers take a key's hash modulo the number of partitions. Of `lcm(from, to)` consecutive hashes, `from` keep
    /// their partition.
    static long movedKeysPercent(int from, int to) {
        int divisor = BigInteger.valueOf(from).gcd(BigInteger.valueOf(to)).intValue();
        return Math.round(100.0 * (to - divisor) / to);
    }

    /// Nodes accept unknown names of settings that are reset, as Kafka does, so a typing error would go unnoticed.
    private static void requireKnownSettings(RequestSender kafka, TopicSpec wanted)
            throws IOException, InterruptedException {
        if (wanted.config().values().stream().allMatch(Objects::nonNull)) return;
        var settings = Setting.ofTopic(kafka, wanted.name());
        if (settings.isEmpty()) return; // the check of the plan says why
        var known = settings.get().stream().map(Setting::name).toList();
        for (var change : wanted.config().entrySet())
            if (change.getValue() == null && !known.contains(change.getKey()))
                throw new ClientException(new Failure.NoSuchSetting(wanted.name(), change.getKey(), known));
    }

    /// A partition can have replicas on the nodes that take new replicas, and where it has replicas already.
    private static void requireNodes(RequestSender kafka, MetadataResponseTopic topic, int replicas)
            throws IOException, InterruptedException {
        var open = NodeRequests.sendToAll(
                NodeRequests.unfencedNodes(kafka),
                node -> Setting.ofNode(kafka, node).orElse(List.of()));
        open.values()
                .removeIf(settings -> Setting.valueIn(settings, ServerSettings.CORDONED_LOG_DIRS)
                                .equals("*")
                        || !Setting.valueIn(settings, ServerSettings.REPLICAS_MOVE_TO)
                                .isEmpty());
        for (var partition : topic.partitions()) {
            var nodes = new HashSet<>(open.keySet());
            nodes.addAll(partition.replicaNodes());
            if (nodes.size() < replicas)
                throw new ClientException(new Failure.Conflict(
                        "%s cannot have %d replicas: there are nodes for %d"
                                .formatted(topic.name(), replicas, nodes.size()),
                        "nodes that are down, cordoned or being emptied get none; see: millrace node list"));
        }
    }

    /// Gives a topic more partitions.
    public record AddPartitions(String topic, int from, int to) implements Step {

        @Override
        public String description() {
            return "change topic %s: partitions %d -> %d".formatted(topic, from, to);
        }

        @Override
        public void validate(RequestSender kafka) throws IOException, InterruptedException {
            send(kafka, true);
        }

        @Override
        public void run(RequestSender kafka) throws IOException, InterruptedException {
            send(kafka, false);
        }

        private void send(RequestSender kafka, boolean validateOnly) throws IOException, InterruptedException {
            var request = new CreatePartitionsRequestData()
                    .setTimeoutMs(kafka.timeoutMs())
                    .setValidateOnly(validateOnly);
            request.topics()
                    .add(new CreatePartitionsTopic().setName(topic).setCount(to).setAssignments(null));
            for (var result : kafka.send(Call.of(request)).results())
                ClientException.check(result.errorCode(), result.errorMessage(), "topic " + topic);
        }
    }
}
