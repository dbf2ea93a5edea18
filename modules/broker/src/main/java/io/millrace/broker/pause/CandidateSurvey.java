package io.millrace.broker.pause;

import static io.millrace.broker.pause.CandidatesOperation.CANDIDATE_GROUPS;

import io.millrace.metadata.image.Topic;
import io.millrace.metadata.image.TopicNameRules;
import io.millrace.model.Promise;
import io.millrace.model.activity.ChildFetches;
import io.millrace.replica.Shard;
import io.millrace.request.coordinator.BrokerClients;
import io.millrace.rpc.BrokerClient.Outcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Function;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/// Asks all group coordinators of the cluster to which groups fetches may belong. Belongs to one event loop.
record CandidateSurvey(Shard shard, Function<Shard, BrokerClients> clients) {

    private static final int LIST_GROUPS_VERSION = 5;
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    /// A timeout closes the connection, and must not fail other requests.
    static final int CHANNEL = 3;

    /// @param isComplete whether all coordinators have answered
    record Result(List<ChildFetches.Candidate> candidates, boolean isComplete) {}

    Promise<Result> run(ChildFetches fetches) {
        var states = shard.image()
                .topic(TopicNameRules.CONSUMER_OFFSETS)
                .map(Topic::partitions)
                .orElse(List.of());
        var byNode = new TreeMap<Integer, List<Integer>>();
        for (int i = 0; i < states.size(); i++)
            if (states.get(i).hasLeader())
                byNode.computeIfAbsent(states.get(i).leader(), _ -> new ArrayList<>())
                        .add(i);
        return Promise.allOf(byNode.entrySet(), node -> ask(node.getKey(), node.getValue(), fetches))
                .map(answers -> new Result(
                        answers.stream()
                                .flatMap(answer -> answer.candidates().stream())
                                .toList(),
                        answers.stream()
                                        .flatMap(answer -> answer.coordinators().stream())
                                        .distinct()
                                        .count()
                                >= states.size()));
    }

    private Promise<CandidatesOperation.Answer> ask(int node, List<Integer> coordinators, ChildFetches fetches) {
        return clients.apply(shard)
                .send(
                        node,
                        CHANNEL,
                        ApiKeys.LIST_GROUPS,
                        LIST_GROUPS_VERSION,
                        CANDIDATE_GROUPS.request(fetches),
                        TIMEOUT)
                .map(outcome -> answerIn(outcome, coordinators));
    }

    /// The coordinators of an older release do not know the question, and assign no partition that a group awaits.
    /// A node that does not respond, or cannot read the question, has answered for none of its coordinators.
    private static CandidatesOperation.Answer answerIn(Outcome outcome, List<Integer> coordinators) {
        if (!(outcome instanceof Outcome.Response(ListGroupsResponseData response))
                || response.errorCode() == Errors.INVALID_REQUEST.code())
            return new CandidatesOperation.Answer(List.of(), List.of());
        return CANDIDATE_GROUPS
                .readResponse(response)
                .orElseGet(() -> new CandidatesOperation.Answer(coordinators, List.of()));
    }
}
