package io.millrace.sim.workload;

import io.millrace.model.Promise;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Finds the coordinator of a group or transactional id for one client, and sends requests to it. Runs on the
/// client's event loop.
public final class CoordinatorLocator {

    private static final int FIND_COORDINATOR = 6;
    private static final int REQUEST_TIMEOUT_MS = 3_000;
    private static final byte GROUP = 0;
    private static final byte TRANSACTIONS = 1;
    private static final long RETRY_DELAY_NS = TimeUnit.MILLISECONDS.toNanos(100);

    /// Errors after which the client must look up the coordinator again.
    public static final Set<Errors> COORDINATOR_CHANGED =
            Set.of(Errors.NOT_COORDINATOR, Errors.COORDINATOR_NOT_AVAILABLE, Errors.REQUEST_TIMED_OUT);

    private static final RetriableErrors RETRIABLE = RetriableErrors.of(Errors.COORDINATOR_NOT_AVAILABLE);

    private final SimKafkaClient client;
    private final byte keyType;
    private final String key;
    private @Nullable InetSocketAddress coordinator;

    /// Counts [#cancelPending]; it cancels requests that are still waiting for the lookup.
    private int cancellations;

    /// Creates the locator of a group's coordinator.
    public CoordinatorLocator(SimKafkaClient client, String group) {
        this(client, GROUP, group);
    }

    private CoordinatorLocator(SimKafkaClient client, byte keyType, String key) {
        this.client = client;
        this.keyType = keyType;
        this.key = key;
    }

    public static CoordinatorLocator forTransactionalId(SimKafkaClient client, String transactionalId) {
        return new CoordinatorLocator(client, TRANSACTIONS, transactionalId);
    }

    /// Sends a request to the coordinator, after looking it up if necessary. The promise completes empty when
    /// there was no response in time, or when the caller stopped during the lookup.
    public <T extends ApiMessage> Promise<Optional<T>> send(ApiMessage request, int version, int timeoutMs) {
        int cancellationsBefore = cancellations;
        return find().flatMap(found -> {
            if (cancellationsBefore != cancellations) return Promise.completed(Optional.empty());
            return client.<T>send(found, request, version, timeoutMs).map(result -> {
                if (result.isEmpty()) invalidate();
                return result;
            });
        });
    }

    /// The caller has stopped: requests that still wait for the lookup are dropped.
    public void cancelPending() {
        cancellations++;
    }

    /// Forgets the coordinator, so that the next request looks it up again.
    public void invalidate() {
        coordinator = null;
    }

    private Promise<InetSocketAddress> find() {
        var found = new Promise<InetSocketAddress>();
        find(found);
        return found;
    }

    private void find(Promise<InetSocketAddress> found) {
        var known = coordinator;
        if (known != null) {
            found.complete(known);
            return;
        }
        var request = new FindCoordinatorRequestData().setKeyType(keyType).setCoordinatorKeys(List.of(key));
        client.<FindCoordinatorResponseData>send(client.randomNode(), request, FIND_COORDINATOR, REQUEST_TIMEOUT_MS)
                .thenAccept(result -> {
                    var coordinatorInfo =
                            result.map(all -> all.coordinators().getFirst()).orElse(null);
                    if (coordinatorInfo != null
                            && !RETRIABLE.mustRetry(
                                    Errors.forCode(coordinatorInfo.errorCode()),
                                    "a FindCoordinator request for " + key))
                        coordinator = new InetSocketAddress(
                                InetAddress.ofLiteral(coordinatorInfo.host()), coordinatorInfo.port());
                    if (coordinator != null) find(found);
                    else client.loop().schedule(RETRY_DELAY_NS, () -> find(found));
                });
    }
}
