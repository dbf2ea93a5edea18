package io.millrace.link.check;

import io.millrace.config.ConfigSource;
import io.millrace.link.cluster.Brokers;
import io.millrace.link.cluster.LocalCluster;
import io.millrace.link.cluster.SourceCluster;
import io.millrace.link.connection.SourceText;
import io.millrace.link.sync.SourceSnapshot;
import io.millrace.metadata.image.ConfigResource;
import io.millrace.model.Task;
import io.millrace.model.link.Difference;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResourceResult;
import org.apache.kafka.common.protocol.Errors;

/// Compares the settings of brokers that clients depend on. A link copies none of them.
final class BrokerSettings {

    /// The defaults of topics count for the topics that are created after the cutover.
    private static final List<String> COMPARED = List.of(
            "auto.create.topics.enable",
            "num.partitions",
            "offsets.retention.minutes",
            "transaction.max.timeout.ms",
            "group.min.session.timeout.ms",
            "group.max.session.timeout.ms",
            "log.cleanup.policy",
            "log.retention.ms",
            "log.retention.minutes",
            "log.retention.hours",
            "log.retention.bytes",
            "log.message.timestamp.type",
            "message.max.bytes",
            "allow.everyone.if.no.acl.found");

    private BrokerSettings() {}

    /// Only what the operators of the source have set counts.
    static Task<List<Difference>> compare(LocalCluster cluster, SourceCluster source) {
        return ofThisNode(cluster).combine(() -> describe(source, source.nodes().getFirst()), (own, theirs) -> {
            var differences = new ArrayList<Difference>();
            for (var entry : theirs) {
                var name = entry.name();
                if (!COMPARED.contains(name) || entry.configSource() == ConfigSource.DEFAULT.id()) continue;
                if (entry.value().equals(own.get(name))) continue;
                var reason = "the brokers of the source have %s=%s, and this cluster has %s"
                        .formatted(name, SourceText.excerpt(entry.value()), own.getOrDefault(name, "no such value"));
                var remedy = "set it here too, if clients or new topics depend on it";
                differences.add(new Difference(Difference.Kind.SETTING, name, reason, remedy));
            }
            return differences;
        });
    }

    static Task<Map<String, String>> ofThisNode(LocalCluster cluster) {
        return describe(cluster, cluster.nodeId())
                .map(entries -> entries.stream()
                        .collect(Collectors.toMap(
                                DescribeConfigsResourceResult::name, DescribeConfigsResourceResult::value)));
    }

    /// The settings that have a value.
    private static Task<List<DescribeConfigsResourceResult>> describe(Brokers brokers, int node) {
        var call = SourceSnapshot.configsCall(ConfigResource.Kind.BROKER, List.of(Integer.toString(node)));
        return brokers.send(node, call).then(response -> {
            var result = response.results().getFirst();
            return switch (Errors.forCode(result.errorCode())) {
                case NONE ->
                    Task.of(result.configs().stream()
                            .filter(entry -> entry.value() != null)
                            .toList());
                case CLUSTER_AUTHORIZATION_FAILED ->
                    Task.failed("the link's user needs DescribeConfigs on the cluster at the source");
                default -> Task.failed("broker %d answers %s".formatted(node, Errors.forCode(result.errorCode())));
            };
        });
    }
}
