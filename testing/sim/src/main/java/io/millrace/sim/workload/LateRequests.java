package io.millrace.sim.workload;

import io.millrace.sim.host.HostProcess;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/// Delays some requests of a client in the network until it has stopped waiting for them, and duplicates
/// others.
final class LateRequests {

    private static final int DELAYS_ONE_IN = 30;
    private static final int MAX_DELAY_MS = 8_000;
    private static final int RESPONSE_TIMEOUT_MS = 2_000;

    private final HostProcess process;
    private final Set<ApiKeys> apis;
    private final Map<InetSocketAddress, KafkaClientConnection> connections = new HashMap<>();

    /// @param apis the APIs whose requests may be delayed
    LateRequests(HostProcess process, Set<ApiKeys> apis) {
        this.process = process;
        this.apis = apis;
    }

    /// Sometimes sends a request, or a copy of it, later and over another connection.
    ///
    /// @return whether the caller must not send it itself
    boolean tryDelay(InetSocketAddress node, ApiMessage request, short version) {
        var random = process.random();
        if (!apis.contains(ApiKeys.forId(request.apiKey())) || random.nextInt(DELAYS_ONE_IN) > 0) return false;
        long delayNs = TimeUnit.MILLISECONDS.toNanos(random.nextInt(MAX_DELAY_MS));
        process.loops().getFirst().schedule(delayNs, () -> sendLate(node, request, version));
        return random.nextBoolean();
    }

    private void sendLate(InetSocketAddress node, ApiMessage request, short version) {
        var api = ApiKeys.forId(request.apiKey());
        process.host().simulation().trace(() -> "a request of %s arrives late: %s".formatted(process, api.name));
        var before = connections.get(node);
        var connection = before == null || before.isClosed() ? new KafkaClientConnection(process, node) : before;
        connections.put(node, connection);
        connection.send(request, version, RESPONSE_TIMEOUT_MS);
    }
}
