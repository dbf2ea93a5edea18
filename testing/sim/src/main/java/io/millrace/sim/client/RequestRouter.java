package io.millrace.sim.client;

import io.millrace.model.Promise;
import io.millrace.sim.workload.SimKafkaClient;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;

/// Sends each request to the node that is responsible for it, and repeats it after retriable errors. May be called
/// outside the client's event loop.
public final class RequestRouter {

    private static final int RETRY_DELAY_MS = 200;
    private static final int LOOKUP_TIMEOUT_MS = 1_000;

    public sealed interface Target {}

    public record AnyNode() implements Target {}

    public record Broker(int id) implements Target {}

    public record Leader(String topic, int partition) implements Target {}

    public record Coordinator(CoordinatorType type, String key) implements Target {}

    private final SimKafkaClient client;
    private final int patienceMs;
    private final Map<Target, InetSocketAddress> known = new HashMap<>();
    private int unansweredCount;

    /// @param patienceMs for how long a response is awaited, and for how long a request is repeated
    public RequestRouter(SimKafkaClient client, int patienceMs) {
        this.client = client;
        this.patienceMs = patienceMs;
    }

    /// @param errorOf finds the error code in a response
    public <R extends ApiMessage> Promise<Outcome<R>> send(
            Target target, ApiMessage request, int version, Function<R, Short> errorOf) {
        return send(target, request, version, errorOf, true);
    }

    public <R extends ApiMessage> Promise<Outcome<R>> send(
            Target target, ApiMessage request, int version, Function<R, Short> errorOf, boolean mayRepeat) {
        var result = new Promise<Outcome<R>>();
        long deadlineMs = nowMs() + (mayRepeat ? patienceMs : 0);
        client.loop().execute(() -> repeat(() -> attempt(target, request, version, errorOf), deadlineMs, result));
        return result;
    }

    /// How many attempts may still take effect, at any later time.
    public int unansweredCount() {
        return unansweredCount;
    }

    private <R> void repeat(Supplier<Promise<Outcome<R>>> attempt, long deadlineMs, Promise<Outcome<R>> result) {
        attempt.get().thenAccept(outcome -> {
            if (!outcome.isRetriable() || nowMs() >= deadlineMs) result.complete(outcome);
            else client.schedule(RETRY_DELAY_MS, () -> repeat(attempt, deadlineMs, result));
        });
    }

    private <R extends ApiMessage> Promise<Outcome<R>> attempt(
            Target target, ApiMessage request, int version, Function<R, Short> errorOf) {
        return find(target).flatMap(address -> {
            if (address.isEmpty()) return Promise.completed(new Outcome<R>(Errors.LEADER_NOT_AVAILABLE, null));
            return client.<R>send(address.get(), request, version, patienceMs).map(response -> {
                var outcome = new Outcome<R>(
                        response.map(errorOf).map(Errors::forCode).orElse(Errors.REQUEST_TIMED_OUT),
                        response.orElse(null));
                if (outcome.error() == Errors.REQUEST_TIMED_OUT || outcome.error() == Errors.NOT_CONTROLLER)
                    unansweredCount++;
                if (outcome.isOk() && !(target instanceof AnyNode)) known.put(target, address.get());
                else known.remove(target);
                return outcome;
            });
        });
    }

    private Promise<Optional<InetSocketAddress>> find(Target target) {
        var address = known.get(target);
        if (address != null) return Promise.completed(Optional.of(address));
        return switch (target) {
            case AnyNode _ -> Promise.completed(Optional.of(client.randomNode()));
            case Broker(int id) -> Promise.completed(Optional.of(client.node(id)));
            case Leader(var topic, var index) ->
                lookUp(
                        new MetadataRequestData()
                                .setAllowAutoTopicCreation(false)
                                .setTopics(List.of(new MetadataRequestTopic().setName(topic))),
                        12,
                        (MetadataResponseData response) -> response.topics().find(topic).partitions().stream()
                                .filter(partition -> partition.partitionIndex() == index)
                                .mapToInt(MetadataResponsePartition::leaderId)
                                .findFirst()
                                .orElse(-1));
            case Coordinator(var type, var key) ->
                lookUp(
                        new FindCoordinatorRequestData().setKeyType(type.id()).setKey(key),
                        3,
                        (FindCoordinatorResponseData response) -> response.errorCode() == 0 ? response.nodeId() : -1);
        };
    }

    private <R extends ApiMessage> Promise<Optional<InetSocketAddress>> lookUp(
            ApiMessage request, int version, Function<R, Integer> nodeOf) {
        return client.<R>send(client.randomNode(), request, version, LOOKUP_TIMEOUT_MS)
                .map(response -> response.map(nodeOf).filter(node -> node > 0).map(client::node));
    }

    private long nowMs() {
        return client.simulation().eventQueue().elapsedMs();
    }
}
