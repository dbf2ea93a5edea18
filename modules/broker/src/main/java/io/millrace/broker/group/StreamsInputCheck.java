package io.millrace.broker.group;

import io.millrace.coordinator.group.state.GroupCommand;
import io.millrace.metadata.image.PartitionState;
import io.millrace.metadata.image.TopicNameRules;
import io.millrace.model.Promise;
import io.millrace.replica.Shard;
import io.millrace.request.coordinator.BrokerClients;
import io.millrace.rpc.BrokerClient;
import io.millrace.wire.PrivateTag;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Function;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/// Refuses the growth in key order of a topic that Kafka Streams reads, directly or through a view. Runs on the
/// loop of the caller.
///
/// A refusal names neither group nor view, which the user may not be allowed to know.
///
/// @param clients returns the clients of a shard's event loop
public record StreamsInputCheck(Function<Shard, BrokerClients> clients) {

    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final int FIRST_VERSION_WITH_TYPES = 5;

    private static final String IS_INPUT =
            "A Kafka Streams application reads this topic, and the state of a key would not move with the key."
                    + " Copy the topic to a new topic with more partitions, and start the application on that with a new application.id."
                    + " Or stop it and delete its group and its internal topics; then the topic can grow.";

    private static final String IS_UNKNOWN =
            "It is unknown whether Kafka Streams reads this topic, because a group coordinator does not respond."
                    + " Try again; `millrace node list` shows the nodes that are down.";

    /// Why a topic cannot grow to `count` partitions in key order; empty if it can.
    public Promise<Optional<String>> findObstacle(Shard caller, String name, int count) {
        var image = caller.image();
        var topic = image.topic(name).orElse(null);
        var offsets = image.topic(TopicNameRules.CONSUMER_OFFSETS).orElse(null);
        if (topic == null || offsets == null || count <= topic.partitions().size())
            return Promise.completed(Optional.empty());
        var coordinators = new TreeSet<Integer>();
        for (var partition : offsets.partitions()) coordinators.add(partition.leader());
        if (coordinators.contains(PartitionState.NO_LEADER)) return Promise.completed(Optional.of(IS_UNKNOWN));
        var answers = new ArrayList<Promise<Optional<String>>>();
        for (int node : coordinators) {
            answers.add(ask(caller, node, name));
            for (var view : image.viewsOf(topic.id())) answers.add(ask(caller, node, view.name()));
        }
        return Promise.allOf(answers)
                .map(all -> all.stream().flatMap(Optional::stream).findFirst());
    }

    private Promise<Optional<String>> ask(Shard caller, int node, String topic) {
        var request = new ListGroupsRequestData().setTypesFilter(List.of(GroupCommand.ListAll.STREAMS_READERS));
        PrivateTag.READERS_OF.add(topic.getBytes(StandardCharsets.UTF_8), request);
        return clients.apply(caller)
                .send(node, ApiKeys.LIST_GROUPS, FIRST_VERSION_WITH_TYPES, request, TIMEOUT)
                .map(outcome -> {
                    if (!(outcome instanceof BrokerClient.Outcome.Response(ListGroupsResponseData listed))
                            || listed.errorCode() != Errors.NONE.code()) return Optional.of(IS_UNKNOWN);
                    return listed.groups().isEmpty() ? Optional.empty() : Optional.of(IS_INPUT);
                });
    }
}
