package io.millrace.net;

import io.millrace.model.Clock;
import io.millrace.model.metrics.MemoryAccount;
import io.millrace.model.metrics.Metrics;
import io.millrace.model.system.Interruptions;
import io.millrace.model.system.SetupQueue;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/// Limits, quotas, memory budgets and metrics that all loops of a process share. Any thread.
///
/// @param quotas         counts the connections of clients
/// @param nodeQuotas     counts the connections of other nodes, so that clients cannot take their places
/// @param budgets        the receive memory
/// @param tlsThreads     run the key operations of TLS handshakes; each connection has at most one task there
/// @param nodeTlsThread  the same for connections between nodes, which must not wait behind thousands of clients
/// @param reportedCauses which failures of peers were logged recently
/// @param interruptions  when this node was frozen or fenced
record SharedNetState(
        NetLimits limits,
        ConnectionQuotas quotas,
        ConnectionQuotas nodeQuotas,
        Map<Traffic, ReceiveBudget> budgets,
        MemoryAccount memory,
        NetMetrics metrics,
        Executor tlsThreads,
        Executor nodeTlsThread,
        ReportedCauses reportedCauses,
        Interruptions interruptions) {

    /// Not a setting, because limits for clients must not keep nodes apart. Each other node needs about ten
    /// connections for each event loop. Several nodes may have one address, which gets half of the limit.
    private static final int NODE_CONNECTIONS_PER_LOOP = 2_000;

    private static final int MIN_NODE_CONNECTION_LIMIT = 20_000;
    private static final long THREAD_IDLE_SECONDS = 10;

    /// Beyond this, the connection that has waited longest is closed.
    private static final int MAX_WAITING_HANDSHAKES = 20_000;

    static SharedNetState of(NetLimits limits, int loopCount, Clock clock, Metrics metrics) {
        int nodeConnections = Math.max(MIN_NODE_CONNECTION_LIMIT, NODE_CONNECTIONS_PER_LOOP * loopCount);
        var budgets = new EnumMap<Traffic, ReceiveBudget>(Traffic.class);
        for (var traffic : Traffic.values()) budgets.put(traffic, ReceiveBudget.of(traffic.maxMemoryBytes(limits)));
        var shared = new SharedNetState(
                limits,
                new ConnectionQuotas(limits.maxConnections(), limits.maxConnectionsPerIp()),
                new ConnectionQuotas(nodeConnections, nodeConnections / 2),
                budgets,
                metrics.memory(),
                new NetMetrics(metrics),
                startTlsThreads(
                        "tls-handshake-", Math.max(1, Runtime.getRuntime().availableProcessors() / 2), clock),
                startTlsThreads("node-tls-handshake-", 1, clock),
                new ReportedCauses(),
                new Interruptions(clock));
        shared.metrics().registerRequestMemoryGauge(shared::requestBytes);
        return shared;
    }

    /// For clients half of the cores, so that many new connections at once do not slow down the event loops. Idle
    /// threads end.
    private static Executor startTlsThreads(String name, int count, Clock clock) {
        var factory = Thread.ofPlatform().name(name, 0).daemon().factory();
        var threads = new ThreadPoolExecutor(
                count, count, THREAD_IDLE_SECONDS, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), factory);
        threads.allowCoreThreadTimeOut(true);
        return new SetupQueue(threads, count, MAX_WAITING_HANDSHAKES, clock::monotonicNs);
    }

    long requestBytes() {
        return budgets.values().stream().mapToLong(ReceiveBudget::reservedBytes).sum();
    }
}
