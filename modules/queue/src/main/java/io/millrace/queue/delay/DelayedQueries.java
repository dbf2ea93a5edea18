package io.millrace.queue.delay;

import io.millrace.coordinator.delay.DelayLogPlacement;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.Topic;
import io.millrace.metadata.image.TopicNameRules;
import io.millrace.model.PartitionId;
import io.millrace.model.Promise;
import io.millrace.model.delay.DelayedAnswer;
import io.millrace.model.delay.DelayedAnswer.Failed;
import io.millrace.model.delay.DelayedQuery;
import io.millrace.model.delay.PageCollector;
import io.millrace.replica.Shard;
import io.millrace.replica.Shards;
import io.millrace.request.coordinator.BrokerClients;
import io.millrace.rpc.BrokerClient;
import io.millrace.wire.operation.DelayedRecordsOperation;
import io.millrace.wire.operation.DelayedRecordsOperation.Question;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Answers queries about the delayed records of a topic on any node: asks the leaders of the partitions of
/// `__delayed_records` in which they wait, and combines the answers. Runs on the loop of the caller.
public final class DelayedQueries {
    /// How long to wait for a leader.
    static final Duration TIMEOUT = Duration.ofSeconds(20);

    private final Shards shards;
    private final Function<Shard, BrokerClients> clients;
    private final Function<PartitionId, Optional<DelayQueue>> queues;

    /// @param clients returns the clients of a shard's event loop
    /// @param queues  returns the queue of a partition of `__delayed_records`, if this node runs it
    DelayedQueries(
            Shards shards, Function<Shard, BrokerClients> clients, Function<PartitionId, Optional<DelayQueue>> queues) {
        this.shards = shards;
        this.clients = clients;
        this.queues = queues;
    }

    /// The caller has checked the rights on the topic.
    public Promise<DelayedAnswer> answer(Shard caller, Question question) {
        var image = caller.image();
        var refusal = refusal(image, question);
        if (refusal != null) return Promise.completed(refusal);
        var topic = image.topic(question.topic()).orElseThrow();
        var logs = image.topic(TopicNameRules.DELAYED_RECORDS);
        if (question.log() != DelayedRecordsOperation.ALL_LOGS)
            return logs.filter(found -> found.partition(question.log()).isPresent())
                    .map(found ->
                            askQueue(caller, new PartitionId(found.id(), question.log()), topic.id(), question.query()))
                    .orElseGet(() -> Promise.completed(DelayQueueQueries.NOT_READY));
        var answers = logs.stream()
                .flatMap(found -> logsOf(topic, found))
                .map(log ->
                        askLeader(caller, log, new Question(topic.name(), topic.id(), log.index(), question.query())))
                .toList();
        return Promise.allOf(answers).map(all -> combine(question.query(), all));
    }

    private static @Nullable Failed refusal(ClusterImage image, Question question) {
        var view = image.view(question.topic());
        if (view.isPresent())
            return new Failed(Errors.INVALID_TOPIC_EXCEPTION, "it is a view, and delayed records wait for its source");
        var topic = image.topic(question.topic());
        boolean exists = topic.isPresent()
                && (question.topicId().equals(Uuid.ZERO_UUID)
                        || question.topicId().equals(topic.get().id()));
        if (!exists) return new Failed(Errors.UNKNOWN_TOPIC_OR_PARTITION, "it does not exist");
        if (question.query() instanceof DelayedQuery.Purge && !image.level().includes(ClusterLevel.QUEUES))
            return new Failed(
                    Errors.UNSUPPORTED_VERSION, "delayed records can be purged after: millrace cluster upgrade");
        return null;
    }

    /// The partitions of `__delayed_records` in which the records of a topic wait.
    private static Stream<PartitionId> logsOf(Topic topic, Topic logs) {
        int count = logs.partitions().size();
        return IntStream.range(0, topic.partitions().size())
                .map(index -> DelayLogPlacement.indexOf(new PartitionId(topic.id(), index), count))
                .distinct()
                .mapToObj(index -> new PartitionId(logs.id(), index));
    }

    private Promise<DelayedAnswer> askLeader(Shard caller, PartitionId log, Question question) {
        int leader = caller.image().partition(log).map(state -> state.leader()).orElse(-1);
        if (leader < 0)
            return Promise.completed(new Failed(
                    Errors.LEADER_NOT_AVAILABLE,
                    "partition %d of %s has no leader".formatted(log.index(), TopicNameRules.DELAYED_RECORDS)));
        var operation = question.operation();
        return clients.apply(caller)
                .send(leader, operation.carrier(), question.version(), operation.request(question), TIMEOUT)
                .map(outcome -> outcome instanceof BrokerClient.Outcome.Response(var response)
                        ? operation.answerOrFailure(response)
                        : new Failed(
                                Errors.REQUEST_TIMED_OUT,
                                "node %d, which has delayed records, does not respond".formatted(leader)));
    }

    private Promise<DelayedAnswer> askQueue(Shard caller, PartitionId log, Uuid topicId, DelayedQuery query) {
        return shards.call(
                shards.owner(log.topicId(), log.index()),
                caller,
                _ -> queues.apply(log)
                        .map(queue -> queue.ask(topicId, query))
                        .orElseGet(() -> Promise.completed(DelayQueueQueries.NOT_READY)),
                () -> DelayQueueQueries.NOT_READY);
    }

    private static DelayedAnswer combine(DelayedQuery query, List<DelayedAnswer> answers) {
        var total = DelayedAnswer.Counted.NONE;
        long matched = 0;
        var parts = new ArrayList<DelayedAnswer.Listed>();
        for (var answer : answers) {
            switch (answer) {
                case DelayedAnswer.Counted _
                when query instanceof DelayedQuery.Match -> {
                    return new Failed(Errors.UNSUPPORTED_VERSION, "a node runs an older release");
                }
                case DelayedAnswer.Matched(long records) -> matched += records;
                case DelayedAnswer.Counted counted -> total = total.plus(counted);
                case DelayedAnswer.Listed listed -> parts.add(listed);
                case Failed failed -> {
                    return failed;
                }
            }
        }
        if (query instanceof DelayedQuery.Match) return new DelayedAnswer.Matched(matched);
        if (!(query instanceof DelayedQuery.Page page)) return total;
        var collector = new PageCollector(page);
        parts.forEach(collector::addAll);
        return collector.result();
    }
}
