package io.millrace.client.cost;

import static io.millrace.client.LimitedSender.ifAnswered;

import io.millrace.client.KafkaSession;
import io.millrace.client.RequestSender;
import io.millrace.client.activity.ClientList;
import io.millrace.client.activity.NodeSurvey;
import io.millrace.client.config.Setting;
import io.millrace.client.group.GroupCatalog;
import io.millrace.client.group.GroupDescription;
import io.millrace.client.group.GroupOffsets;
import io.millrace.client.plan.Cost;
import io.millrace.client.topic.KeyWriters;
import io.millrace.client.topic.TopicMetadata;
import io.millrace.client.topic.ViewDefinition;
import io.millrace.config.GroupSettings;
import io.millrace.model.NameText;
import io.millrace.model.activity.ClientQuery;
import io.millrace.model.activity.ClientReport;
import io.millrace.model.activity.KeyReport;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigResource;
import org.jspecify.annotations.Nullable;

/// Finds the clients and groups that the growth of a topic in key order does not cover.
final class OrderLimits {

    private final RequestSender kafka;
    private final String topic;
    private final List<Cost> costs = new ArrayList<>();

    private OrderLimits(RequestSender kafka, String topic) {
        this.kafka = kafka;
        this.topic = topic;
    }

    static List<Cost> of(RequestSender kafka, Set<String> topics) throws InterruptedException {
        if (topics.isEmpty()) return List.of();
        var views = ifAnswered(() -> ViewDefinition.all(kafka));
        var costs = new ArrayList<Cost>();
        for (var topic : topics) {
            var limits = new OrderLimits(kafka, topic);
            boolean isComplete = ifAnswered(limits::findWriters).orElse(false) && views.isPresent();
            var readable = new TreeMap<>(views.orElseGet(TreeMap::new));
            readable.values().removeIf(view -> !view.source().equals(topic));
            isComplete &= ifAnswered(() -> limits.findReaders(topic)).orElse(false);
            for (var view : readable.keySet())
                isComplete &= ifAnswered(() -> limits.findReaders(view)).orElse(false);
            if (!isComplete)
                limits.add("unknown for clients and groups that are hidden from you or not reported", null);
            costs.addAll(limits.costs);
        }
        return costs;
    }

    /// Returns whether all writers are known.
    private boolean findWriters() throws IOException, InterruptedException {
        var writers = KeyWriters.of(kafka, TopicMetadata.require(kafka, topic), _ -> true);
        addWriters(
                "producers with an unknown partitioner",
                writers,
                report -> report.partitioners().isEmpty());
        addWriters("producers with acks=0", writers, KeyReport::isUnacknowledged);
        if (!writers.conflicts().isEmpty())
            add("not kept between producers that hash keys differently, which `millrace why` names", null);
        if (writers.keys().partitions() == 1 && !writers.reports().isEmpty())
            add("unknown for producers with a partitioner of their own, which one partition does not show", null);
        if (writers.keys().partitions() == 1 && writers.keys().declared() != null)
            add(
                    "with partitioner.enforce, producers that do not use %s fail from now on"
                            .formatted(writers.keys().partitioner().label()),
                    null);
        return writers.isComplete();
    }

    private void addWriters(String kind, KeyWriters writers, Predicate<KeyReport> isOfKind) {
        addClients(
                kind,
                writers.reports().stream()
                        .filter(isOfKind)
                        .map(KeyWriters::name)
                        .distinct());
    }

    /// Returns whether all readers are known.
    ///
    /// @param read the topic, or a view of it
    private boolean findReaders(String read) throws IOException, InterruptedException {
        var members = new HashSet<List<String>>();
        for (var listed : GroupCatalog.possibleReaders(kafka, read)) {
            var group = GroupDescription.of(kafka, listed.groupId());
            for (var member : group.members()) members.add(List.of(member.clientId(), member.host()));
            examine(listed.groupId(), group, read);
        }
        var clients =
                ClientList.of(new NodeSurvey(kafka), ClientQuery.of("", read)).connected();
        addClients(
                "readers that assign partitions themselves",
                clients.clients().stream()
                        .filter(client -> client.names().reads().contains(read)
                                && client.presence().isReaderConnected())
                        .map(ClientReport::identity)
                        .filter(client -> !members.contains(List.of(client.clientId(), client.address())))
                        // Millrace's own readers begin with the parents
                        .filter(client -> !KafkaSession.isOwnClient(client))
                        .map(ActiveClients::name));
        var throttled = clients.clients().stream()
                .filter(client -> client.names().writes().contains(read) && client.throttling() != null)
                .map(client -> ActiveClients.name(client.identity()))
                .toList();
        if (!throttled.isEmpty())
            add(
                    "moved keys wait until throttled producers have sent their backlog: "
                            + ActiveClients.listed(throttled),
                    (long) throttled.size());
        return clients.gaps().isEmpty();
    }

    private void examine(String name, GroupDescription group, String read) throws IOException, InterruptedException {
        boolean isReading =
                group.members().stream().anyMatch(member -> member.partitions().containsKey(read));
        boolean hasOffsets = GroupOffsets.read(kafka, name, group.isShared()).committed().keySet().stream()
                .anyMatch(partition -> partition.topic().equals(read));
        if (!isReading && !hasOffsets) return;
        var settings = Setting.of(kafka, ConfigResource.Type.GROUP, name).orElse(List.of());
        var shown = NameText.printable(name);
        if (Setting.valueIn(settings, GroupSettings.SPLIT_WAIT).equals("false"))
            add("not kept for group %s, which has split.wait=false".formatted(shown), 1L);
        else if (!hasOffsets && !group.isShared())
            add(
                    "group %s has never committed in this topic; unless it does, it loses its position in a rebalance, and its moved keys are delayed by 45 s, which split.wait=false avoids"
                            .formatted(shown),
                    1L);
        else if (group.type().equals("classic")
                && group.coordination().protocolType().isEmpty())
            add(
                    "not kept for group %s if it assigns partitions itself: it has offsets, but never had a member"
                            .formatted(shown),
                    1L);
    }

    private void addClients(String kind, Stream<String> found) {
        var clients = found.toList();
        if (!clients.isEmpty())
            add("not kept for %s: %s".formatted(kind, ActiveClients.listed(clients)), (long) clients.size());
    }

    private void add(String text, @Nullable Long count) {
        costs.add(new Cost(Cost.Kind.ORDER, "topic " + topic, text, count));
    }
}
