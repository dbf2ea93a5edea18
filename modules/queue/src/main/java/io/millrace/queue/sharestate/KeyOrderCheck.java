package io.millrace.queue.sharestate;

import static io.millrace.wire.operation.DeliveryCountsOperation.DELIVERY_COUNTS;

import io.millrace.config.OwnTopicPolicy;
import io.millrace.coordinator.sharestate.SharePartition;
import io.millrace.coordinator.sharestate.ShareState;
import io.millrace.metadata.image.Topic;
import io.millrace.model.DeliveryStall;
import io.millrace.model.Promise;
import io.millrace.model.delay.DelayedAnswer;
import io.millrace.model.delay.DelayedQuery;
import io.millrace.queue.delay.DelayedQueries;
import io.millrace.queue.sharestate.ShareStateStore.SummaryResult;
import io.millrace.replica.Shard;
import io.millrace.request.coordinator.BrokerClients;
import io.millrace.rpc.BrokerClient;
import io.millrace.wire.operation.DelayedRecordsOperation;
import io.millrace.wire.operation.DeliveryCountsOperation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;

/// Refuses the changes of a topic by which new records would pass earlier records of their key, in a share group
/// with `share.order=key`. Progress that cannot be read counts as unfinished. Runs on the loop of the caller.
///
/// A refusal does not name the group, which the user may not be allowed to know.
///
/// @param clients        returns the clients of a shard's event loop
public record KeyOrderCheck(ShareStateStore states, DelayedQueries delayed, Function<Shard, BrokerClients> clients) {

    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final int DESCRIBE_OFFSETS = 0;

    /// @param consumed the topic, or a view of it
    private record Reader(String group, Topic consumed) {}

    /// Why a topic cannot grow to `count` partitions now; empty if it can.
    public Promise<Optional<String>> checkPartitions(Shard caller, String name, int count) {
        var topic = caller.image().topic(name).orElse(null);
        if (topic == null || count <= topic.partitions().size()) return Promise.completed(Optional.empty());
        long multiple = (long) Math.ceilDiv(count, topic.partitions().size())
                * topic.partitions().size();
        return readers(caller, topic).flatMap(readers -> {
            if (readers.isEmpty()) return Promise.completed(Optional.empty());
            // delayed records first: a record that becomes due meanwhile is counted with the others
            return hasNoDelayed(caller, topic)
                    .flatMap(hasNone -> hasNone
                            ? all(readers.stream().map(reader -> hasFinished(caller, reader)))
                            : Promise.completed(false))
                    .map(isSafe -> refusal(isSafe, "more partitions", "unfinished or delayed")
                            .map(reason -> reason
                                    + ". To keep it while producers go on, grow to a multiple: millrace topic alter %s --partitions %d --keep-order"
                                            .formatted(name, multiple)));
        });
    }

    /// Why a topic cannot get these settings of its own now; empty if it can.
    public Promise<Optional<String>> checkSettings(Shard caller, String name, Map<String, String> settings) {
        var topic = caller.image().topic(name).orElse(null);
        if (topic == null || !isShorter(settings, caller.image().ownPolicy(name)))
            return Promise.completed(Optional.empty());
        return readers(caller, topic)
                .flatMap(readers -> readers.isEmpty() ? Promise.completed(true) : hasNoDelayed(caller, topic))
                .map(isSafe -> refusal(isSafe, "a shorter delay", "delayed"));
    }

    private static boolean isShorter(Map<String, String> after, OwnTopicPolicy before) {
        try {
            return OwnTopicPolicy.ofOwn(after).defaultDelayMs() < before.defaultDelayMs();
        } catch (IllegalArgumentException _) {
            return false; // the controller refuses an invalid value, and says why
        }
    }

    private static Optional<String> refusal(boolean isSafe, String change, String jobs) {
        if (isSafe) return Optional.empty();
        return Optional.of(("With %s, new jobs would pass earlier jobs of their key in a queue that is ordered by key."
                        + " Stop the producers, wait until `millrace queue list` shows no %s jobs, and try again."
                        + " Or give up the order: millrace queue alter QUEUE --order none")
                .formatted(change, jobs));
    }

    /// The groups with order by key that may have begun to read the topic.
    private Promise<List<Reader>> readers(Shard caller, Topic topic) {
        var image = caller.image();
        var readable = new ArrayList<>(List.of(topic));
        for (var view : image.viewsOf(topic.id()))
            image.readableTopic(view.id()).ifPresent(readable::add);
        var candidates = new LinkedHashMap<SharePartition, Reader>();
        for (var resource : image.groupsOrderedByKey()) {
            for (var consumed : readable)
                for (int index = 0; index < topic.partitions().size(); index++)
                    candidates.put(
                            new SharePartition(resource.name(), consumed.id(), index),
                            new Reader(resource.name(), consumed));
        }
        if (candidates.isEmpty()) return Promise.completed(List.of());
        return states.summaries(caller, List.copyOf(candidates.keySet())).map(stored -> {
            candidates
                    .keySet()
                    .removeIf(key -> stored.get(key) instanceof SummaryResult.Found found
                            && found.startOffset() == ShareState.UNKNOWN_OFFSET);
            return candidates.values().stream().distinct().toList();
        });
    }

    private Promise<Boolean> hasNoDelayed(Shard caller, Topic topic) {
        var question = new DelayedRecordsOperation.Question(
                topic.name(), topic.id(), DelayedRecordsOperation.ALL_LOGS, new DelayedQuery.Count());
        return delayed.answer(caller, question)
                .map(answer -> answer instanceof DelayedAnswer.Counted counted && counted.records() == 0);
    }

    private Promise<Boolean> hasFinished(Shard caller, Reader reader) {
        var partitions = reader.consumed().partitions();
        var byLeader = new TreeMap<Integer, List<Integer>>();
        for (int index = 0; index < partitions.size(); index++) {
            if (!partitions.get(index).hasLeader()) return Promise.completed(false);
            byLeader.computeIfAbsent(partitions.get(index).leader(), _ -> new ArrayList<>())
                    .add(index);
        }
        return all(byLeader.entrySet().stream().map(led -> askLeader(caller, reader, led.getKey(), led.getValue())));
    }

    private Promise<Boolean> askLeader(Shard caller, Reader reader, int leader, List<Integer> partitions) {
        var request =
                DELIVERY_COUNTS.requestFor(reader.group(), reader.consumed().name(), partitions);
        return clients.apply(caller)
                .send(leader, ApiKeys.DESCRIBE_SHARE_GROUP_OFFSETS, DESCRIBE_OFFSETS, request, TIMEOUT)
                .map(outcome ->
                        outcome instanceof BrokerClient.Outcome.Response(DescribeShareGroupOffsetsResponseData response)
                                && countFinished(response) == partitions.size());
    }

    private static long countFinished(DescribeShareGroupOffsetsResponseData response) {
        return response.groups().stream()
                .flatMap(group -> group.topics().stream())
                .flatMap(topic -> topic.partitions().stream())
                .flatMap(partition -> DeliveryCountsOperation.read(partition).stream())
                .filter(counts -> counts.ready() + counts.inFlight() + counts.retrying() == 0
                        && counts.stall() != DeliveryStall.OPEN_TRANSACTION)
                .count();
    }

    private static Promise<Boolean> all(Stream<Promise<Boolean>> answers) {
        return Promise.allOf(answers.toList()).map(results -> !results.contains(false));
    }
}
