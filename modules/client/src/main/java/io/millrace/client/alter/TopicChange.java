package io.millrace.client.alter;

import io.millrace.client.ClientException;
import io.millrace.client.Failure;
import io.millrace.client.NodeRequests;
import io.millrace.client.RequestSender;
import io.millrace.client.config.ChangeSettings;
import io.millrace.client.config.Setting;
import io.millrace.client.plan.Plan;
import io.millrace.client.plan.Step;
import io.millrace.client.topic.AddPartitions;
import io.millrace.client.topic.DelayedRecordQueries;
import io.millrace.client.topic.TopicMetadata;
import io.millrace.client.topic.TopicSpec;
import io.millrace.config.ServerSettings;
import io.millrace.config.TopicSettings;
import java.io.IOException;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.jspecify.annotations.Nullable;

/// Changes the settings of a topic, adds partitions, and changes the number of replicas.
public final class TopicChange {

    private TopicChange() {}

    /// Only a change of partitions or replicas needs the permission to describe the topic.
    ///
    /// @param keepsOrder whether keys are to stay in order if the topic grows; null if the user has not chosen
    public static Plan plan(RequestSender kafka, TopicSpec wanted, @Nullable Boolean keepsOrder)
            throws IOException, InterruptedException {
        requireKnownSettings(kafka, wanted);
        if (wanted.partitions() == null && wanted.replicas() == null)
            return plan(wanted, new AddPartitions(wanted.name(), 0, 0));
        var topic = TopicMetadata.require(kafka, wanted.name());
        if (wanted.replicas() != null) requireNodes(kafka, topic, wanted.replicas());
        int from = topic.partitions().size();
        int to = Objects.requireNonNullElse(wanted.partitions(), from);
        if (to <= from) return plan(wanted, new AddPartitions(wanted.name(), from, to));
        var growth = AddPartitions.of(kafka, wanted, from, to, Boolean.TRUE.equals(keepsOrder));
        if (!growth.keepsOrder() && keepsOrder == null) requireNoKeys(kafka, topic, wanted, to);
        var plan = plan(wanted, growth);
        var warnings = new ArrayList<>(plan.warnings());
        if (growth.keepsOrder() && holdsLaterGroups(kafka, wanted))
            warnings.add(
                    "groups that begin %s later also wait for the earlier records of each key, for 45 s if they never commit; if the topic has split.wait.groups=existing, only today's groups wait, and later groups get no order"
                            .formatted(wanted.name()));
        if (!growth.keepsOrder() && DelayedRecordQueries.of(kafka).hasDelays(wanted.name()))
            warnings.add(
                    "delayed records stay in their partitions, so a client that cancels them needs the header deliver-cancel-scope=topic");
        return new Plan(plan.steps(), warnings);
    }

    /// Only the user may give up the order of keys: in this change, or with `partitions.keep.order=false`.
    private static void requireNoKeys(RequestSender kafka, MetadataResponseTopic topic, TopicSpec wanted, int to)
            throws IOException, InterruptedException {
        var name = TopicSettings.KEEP_ORDER.name();
        boolean hasChosen = wanted.config().containsKey(name)
                ? wanted.config().get(name) != null
                : Setting.ofTopic(kafka, topic.name()).orElse(List.of()).stream()
                        .anyMatch(setting ->
                                setting.name().equals(name) && setting.source().equals(Setting.TOPIC));
        if (hasChosen) return;
        var keys = KeySearch.in(kafka, topic);
        if (keys == KeySearch.Keys.NONE) return;
        int from = topic.partitions().size();
        // a refusal of the cluster, such as for a missing permission, is more useful than the choice
        if (wanted.config().isEmpty()) new AddPartitions(topic.name(), from, to).validate(kafka);
        throw new ClientException(
                new Failure.OrderUnchosen(topic.name(), keys == KeySearch.Keys.SOME, movedKeysPercent(from, to)));
    }

    /// False if this change makes the choice, so that it needs no explanation.
    private static boolean holdsLaterGroups(RequestSender kafka, TopicSpec wanted)
            throws IOException, InterruptedException {
        var name = TopicSettings.SPLIT_WAIT_GROUPS.name();
        if (wanted.config().containsKey(name)) return false;
        var settings = Setting.values(Setting.ofTopic(kafka, wanted.name()).orElse(List.of()));
        return !"existing".equals(settings.get(name));
    }

    /// Replicas are the last step: a topic gets no partitions while its replicas move.
    static Plan plan(TopicSpec wanted, AddPartitions growth) {
        var steps = new ArrayList<Step>();
        var warnings = new ArrayList<String>();
        if (!wanted.config().isEmpty()) steps.add(ChangeSettings.ofTopic(wanted.name(), wanted.config()));
        if (growth.to() != growth.from()) steps.add(growth);
        if (growth.to() > growth.from() && !growth.keepsOrder())
            warnings.add(
                    "if the records of %s have keys, %d%% of the keys move to another partition, and their new records can be read before their older records"
                            .formatted(wanted.name(), movedKeysPercent(growth.from(), growth.to())));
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
}
