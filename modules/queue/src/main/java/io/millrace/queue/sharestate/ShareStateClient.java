package io.millrace.queue.sharestate;

import io.millrace.coordinator.sharestate.SharePartition;
import io.millrace.metadata.image.TopicNameRules;
import io.millrace.model.Clock;
import io.millrace.model.Promise;
import io.millrace.replica.Shard;
import io.millrace.request.coordinator.BrokerClients;
import io.millrace.request.coordinator.CoordinatorLocation;
import io.millrace.rpc.BrokerClient.Outcome;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Sends the requests of one event loop to share coordinators, on any node. While a coordinator moves or cannot
/// commit, requests are repeated for up to [#TIMEOUT]. All of them can be repeated without harm.
///
/// The first request creates `__share_group_state`.
final class ShareStateClient {

    private static final Logger LOG = LoggerFactory.getLogger(ShareStateClient.class);

    static final Duration TIMEOUT = Duration.ofSeconds(15);

    /// Longer than a coordinator waits for a commit.
    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(7);

    private static final Duration CREATION_TIMEOUT = Duration.ofSeconds(30);
    private static final long RETRY_DELAY_NS = 50_000_000;
    private static final short FIND_COORDINATOR_VERSION = 6;
    private static final byte SHARE_KEY = 2;

    private final Shard shard;
    private final int nodeId;
    private final Clock clock;
    private final BrokerClients brokers;
    private final ShareStateWrites writes;
    private boolean isCreatingTopic;
    private boolean isClosed;

    /// @param nodeId  this node
    /// @param brokers the clients of the shard's event loop
    ShareStateClient(Shard shard, int nodeId, Clock clock, BrokerClients brokers) {
        this.shard = shard;
        this.nodeId = nodeId;
        this.clock = clock;
        this.brokers = brokers;
        this.writes = new ShareStateWrites(this);
    }

    ShareStateWrites writes() {
        return writes;
    }

    /// Sends a request until the response is final, or the time is over.
    ///
    /// @return the value of `onSuccess` or `onError`; without a response, the error is `COORDINATOR_NOT_AVAILABLE`
    <R, T> Promise<T> send(
            PartitionRequest<R> request,
            Function<? super R, ? extends T> onSuccess,
            Function<? super Errors, ? extends T> onError) {
        var result = new Promise<T>();
        attempt(request, deadlineNs(), onSuccess, onError, result);
        return result;
    }

    private <R, T> void attempt(
            PartitionRequest<R> request,
            long deadlineNs,
            Function<? super R, ? extends T> onSuccess,
            Function<? super Errors, ? extends T> onError,
            Promise<T> result) {
        coordinator(request.partition())
                .map(at -> send(at.node(), at.partition(), request.api(), request.version(), request.message()))
                .orElseGet(() -> Promise.completed(new Outcome.NoResponse("there is no share coordinator")))
                .thenAccept(outcome -> {
                    var answer = outcome instanceof Outcome.Response(var response)
                            ? request.resultIn().apply(response)
                            : null;
                    var code = answer == null ? Errors.COORDINATOR_NOT_AVAILABLE : request.errorOf(answer);
                    if (answer != null && code == Errors.NONE) result.complete(onSuccess.apply(answer));
                    else if (mustRetry(request.partition(), code, deadlineNs))
                        schedule(() -> attempt(request, deadlineNs, onSuccess, onError, result));
                    else result.complete(onError.apply(code));
                });
    }

    /// Sends a request once.
    ///
    /// @param channel requests on one channel wait for each other
    Promise<Outcome> send(int node, int channel, ApiKeys api, int version, ApiMessage request) {
        return brokers.send(node, channel, api, version, request, RESPONSE_TIMEOUT);
    }

    /// When a request that begins now has to end.
    long deadlineNs() {
        return clock.monotonicNs() + TIMEOUT.toNanos();
    }

    /// Whether another attempt may have another result, and there is time for it.
    boolean mustRetry(SharePartition partition, Errors code, long deadlineNs) {
        if (code != Errors.NONE) LOG.debug("the share coordinator of {} responded {}", partition, code);
        boolean isTemporary = switch (code) {
            case NOT_COORDINATOR, COORDINATOR_NOT_AVAILABLE, COORDINATOR_LOAD_IN_PROGRESS -> true;
            case UNKNOWN_TOPIC_OR_PARTITION -> // the coordinator's metadata may be older than this node's
                shard.image().readableTopic(partition.topicId()).isPresent();
            default -> false;
        };
        return isTemporary && !isOver(deadlineNs);
    }

    /// Whether the time for a request is over, or the node shuts down.
    boolean isOver(long deadlineNs) {
        return isClosed || clock.monotonicNs() - deadlineNs >= 0;
    }

    void schedule(Runnable attempt) {
        shard.loop().schedule(RETRY_DELAY_NS, attempt);
    }

    void atIterationEnd(Runnable task) {
        shard.loop().atIterationEnd(task);
    }

    /// The coordinator of a partition; empty while there is none.
    Optional<CoordinatorLocation> coordinator(SharePartition partition) {
        if (shard.image().topic(TopicNameRules.SHARE_GROUP_STATE).isEmpty()) createTopic(partition);
        return CoordinatorLocation.find(shard.image(), TopicNameRules.SHARE_GROUP_STATE, partition.coordinatorKey());
    }

    /// FindCoordinator creates the topic if it is missing.
    private void createTopic(SharePartition partition) {
        if (isCreatingTopic || isClosed) return;
        isCreatingTopic = true;
        var request = new FindCoordinatorRequestData()
                .setKeyType(SHARE_KEY)
                .setCoordinatorKeys(List.of(partition.coordinatorKey()));
        brokers.send(nodeId, ApiKeys.FIND_COORDINATOR, FIND_COORDINATOR_VERSION, request, CREATION_TIMEOUT)
                .thenAccept(_ -> isCreatingTopic = false);
    }

    /// Closes the connections. Pending requests end without a response.
    void close() {
        isClosed = true;
        brokers.close();
    }
}
