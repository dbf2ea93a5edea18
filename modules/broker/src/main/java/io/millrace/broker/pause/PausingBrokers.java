package io.millrace.broker.pause;

import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.Node;
import io.millrace.replica.Shard;
import io.millrace.request.coordinator.BrokerClients;
import io.millrace.rpc.BrokerClient.Outcome;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;

/// Knows whether all running brokers pause fetches. [ClusterLevel#PAUSED_FETCHES] guarantees that. Below that level,
/// each broker is asked for its release once after it has started. Belongs to one event loop.
public final class PausingBrokers {

    /// The first with features.
    private static final int API_VERSIONS_VERSION = 3;

    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private enum Answer {
        AWAITED,
        PAUSES,
        DOES_NOT_PAUSE
    }

    private final int nodeId;
    private final Shard shard;
    private final BrokerClients clients;
    private final Runnable onAnswer;

    /// By the incarnation of the broker.
    private final Map<Uuid, Answer> answers = new HashMap<>();

    /// @param onAnswer runs when [#areAll] may have changed without a change of the metadata
    public PausingBrokers(int nodeId, Shard shard, BrokerClients clients, Runnable onAnswer) {
        this.nodeId = nodeId;
        this.shard = shard;
        this.clients = clients;
        this.onAnswer = onAnswer;
    }

    /// False as long as a broker has not answered.
    public boolean areAll() {
        return doubtful().stream().allMatch(broker -> answers.get(broker.incarnation()) == Answer.PAUSES);
    }

    /// Asks the brokers that have started since the last call, or whose answer has failed.
    public void refresh() {
        var brokers = doubtful();
        answers.keySet().retainAll(brokers.stream().map(Node::incarnation).toList());
        for (var broker : brokers) if (answers.putIfAbsent(broker.incarnation(), Answer.AWAITED) == null) ask(broker);
    }

    private List<Node> doubtful() {
        if (shard.image().level().includes(ClusterLevel.PAUSED_FETCHES)) return List.of();
        return shard.image().brokers().stream()
                .filter(broker -> broker.id() != nodeId && !broker.isFenced())
                .toList();
    }

    private void ask(Node broker) {
        var request =
                new ApiVersionsRequestData().setClientSoftwareName("millrace").setClientSoftwareVersion("0");
        clients.send(broker.id(), CandidateSurvey.CHANNEL, ApiKeys.API_VERSIONS, API_VERSIONS_VERSION, request, TIMEOUT)
                .thenAccept(outcome -> {
                    if (outcome instanceof Outcome.Response(ApiVersionsResponseData response)) {
                        answers.replace(broker.incarnation(), answerIn(response));
                        onAnswer.run();
                    } else {
                        answers.remove(broker.incarnation());
                    }
                });
    }

    private static Answer answerIn(ApiVersionsResponseData response) {
        var levels = response.supportedFeatures().find(ClusterLevel.FEATURE);
        return levels != null && levels.maxVersion() >= ClusterLevel.PAUSED_FETCHES.number()
                ? Answer.PAUSES
                : Answer.DOES_NOT_PAUSE;
    }
}
