package io.millrace.sim.workload;

import io.millrace.model.Promise;
import io.millrace.net.Loop;
import io.millrace.sim.host.Host;
import io.millrace.sim.host.HostProcess;
import io.millrace.sim.host.SimulationContext;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;

/// A Kafka client on a host of its own, with cached metadata and one connection to each node.
public final class SimKafkaClient {

    private final HostProcess process;
    private final Loop loop;
    private final SplittableRandom random;
    private final List<InetSocketAddress> nodes;
    private final String clientId;
    private final String rack;
    private final Map<InetSocketAddress, KafkaClientConnection> connections = new HashMap<>();
    private final ClientMetadata metadata;
    private @Nullable LateRequests delayedRequests;
    private String software = "";
    private String softwareVersion = "";
    private Runnable onDisconnect = () -> {};

    /// @param host  a host without a process
    /// @param nodes the bootstrap servers
    public SimKafkaClient(Host host, List<InetSocketAddress> nodes) {
        this(host.startProcess(1), nodes, KafkaClientConnection.DEFAULT_CLIENT_ID);
    }

    private SimKafkaClient(HostProcess process, List<InetSocketAddress> nodes, String clientId) {
        this.process = process;
        this.clientId = clientId;
        this.loop = process.loops().getFirst();
        this.random = process.random().split();
        this.nodes = List.copyOf(nodes);
        this.rack = random.nextInt(3) == 0 ? Host.rack(random.nextInt(nodes.size())) : "";
        this.metadata = new ClientMetadata(this);
    }

    /// Another client in this process, with connections of its own.
    public SimKafkaClient sibling(String id) {
        return new SimKafkaClient(process, nodes, id);
    }

    public Loop loop() {
        return loop;
    }

    /// Runs `work` on the client's event loop after `ms`.
    public void schedule(int ms, Runnable work) {
        loop.schedule(TimeUnit.MILLISECONDS.toNanos(ms), work);
    }

    public SplittableRandom random() {
        return random;
    }

    public SimulationContext simulation() {
        return process.host().simulation();
    }

    /// Pauses the client's process.
    public void pause(int ms) {
        process.setPaused(true);
        simulation().eventQueue().schedule(TimeUnit.MILLISECONDS.toNanos(ms), () -> process.setPaused(false));
    }

    /// The simulation's time, which the histories use.
    public long nowNs() {
        return simulation().eventQueue().nowNs();
    }

    /// The host's clock, for record timestamps.
    public long wallMs() {
        return process.host().clock().wallMs();
    }

    public ClientMetadata metadata() {
        return metadata;
    }

    /// From now on, delays some requests of these APIs.
    public void delayRequests(Set<ApiKeys> apis) {
        delayedRequests = new LateRequests(process, apis);
    }

    public List<InetSocketAddress> nodes() {
        return nodes;
    }

    /// The client's rack; empty for none. It may fetch from a replica in its rack instead of the leader.
    String rack() {
        return rack;
    }

    /// @param id the node id, from 1
    public InetSocketAddress node(int id) {
        return nodes.get(id - 1);
    }

    /// A random node.
    public InetSocketAddress randomNode() {
        return nodes.get(random.nextInt(nodes.size()));
    }

    /// Sends a request to a node. The promise completes with the response, or empty when there was none in
    /// time; then it is unknown whether the node has handled the request. Must be called on the client's event
    /// loop.
    ///
    /// @param version   the request's API version
    /// @param timeoutMs the request timeout, after which the client closes the connection
    @SuppressWarnings("unchecked") // the API of a request determines the class of its response
    public <T extends ApiMessage> Promise<Optional<T>> send(
            InetSocketAddress node, ApiMessage request, int version, int timeoutMs) {
        if (delayedRequests != null && delayedRequests.tryDelay(node, request, (short) version))
            return timeOutAfter(timeoutMs);
        var before = connections.get(node);
        var connection = before == null || before.isClosed() ? connect(node) : before;
        connections.put(node, connection);
        return (Promise<Optional<T>>) (Promise<?>) connection.send(request, (short) version, timeoutMs);
    }

    /// From now on, connections begin with the name of a library, and report their end.
    public void imitate(String library, Runnable listener) {
        imitate(library, "1", listener);
    }

    /// The same for a certain version of the library.
    public void imitate(String library, String version, Runnable listener) {
        software = library;
        softwareVersion = version;
        onDisconnect = listener;
    }

    private KafkaClientConnection connect(InetSocketAddress node) {
        var connection = new KafkaClientConnection(process, node, clientId);
        connection.whenEnded().thenAccept(_ -> onDisconnect.run());
        if (!software.isEmpty())
            connection.send(
                    new ApiVersionsRequestData()
                            .setClientSoftwareName(software)
                            .setClientSoftwareVersion(softwareVersion),
                    (short) 3,
                    10_000);
        return connection;
    }

    /// Closes all connections, as the system does when a process ends. Must be called on the client's event loop.
    public void disconnect() {
        connections.values().forEach(KafkaClientConnection::close);
        connections.clear();
    }

    private <T> Promise<Optional<T>> timeOutAfter(int timeoutMs) {
        var noResponse = new Promise<Optional<T>>();
        loop.schedule(TimeUnit.MILLISECONDS.toNanos(timeoutMs), () -> noResponse.complete(Optional.empty()));
        return noResponse;
    }
}
