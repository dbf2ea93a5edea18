package io.millrace.node;

import io.millrace.model.Clock;
import io.millrace.node.cluster.JoinOptions;
import io.millrace.node.restore.RestoreOptions;
import io.millrace.node.startup.CloseableStack;
import io.millrace.node.startup.FullDiskExplanation;
import io.millrace.node.startup.NodeConfig;
import io.millrace.node.startup.ProductionChecklist;
import io.millrace.node.startup.StartupException;
import io.millrace.quorum.ratis.RatisStorage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A running node. [NodeStartup] starts its parts, and [#close] stops them in reverse order.
final class NodeServer implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(NodeServer.class);

    private final NodeConfig config;
    private final CloseableStack resources;
    private final StartupBanner banner;
    private final CompletableFuture<String> removed;
    private final CompletableFuture<Void> recovered;
    private final AtomicBoolean isClosed = new AtomicBoolean();

    NodeServer(
            NodeConfig config,
            CloseableStack resources,
            StartupBanner banner,
            CompletableFuture<String> removed,
            CompletableFuture<Void> recovered) {
        this.config = config;
        this.resources = resources;
        this.banner = banner;
        this.removed = removed;
        this.recovered = recovered;
    }

    /// Starts a node. Returns when it is ready for clients.
    ///
    /// @param texts validated settings by name
    /// @throws StartupException when the node cannot start; all parts are stopped then
    static NodeServer open(
            Map<String, String> texts, JoinOptions joinOptions, RestoreOptions restoreOptions, Clock clock)
            throws StartupException, InterruptedException {
        var config = NodeConfig.of(texts);
        ProductionChecklist.requireDurableData(config, Path.of("/proc"));
        try {
            RatisStorage.requireDurableFiles();
        } catch (IOException e) {
            throw new StartupException(String.valueOf(e.getMessage()), e);
        }
        while (true) {
            var resources = new CloseableStack();
            var recovered = new CompletableFuture<Void>();
            try {
                return new NodeStartup(clock, resources, recovered).run(config, joinOptions, restoreOptions);
            } catch (StartupException e) {
                resources.close();
                if (!recovered.isDone())
                    throw FullDiskExplanation.explain(config.logDirs(), e, FullDiskExplanation.START_BYTES);
                LOG.debug("the start begins again, with the recovered quorum", e);
            } catch (InterruptedException | RuntimeException e) {
                resources.close();
                throw e;
            }
        }
    }

    /// Completes when this node has to start again: a recovery has replaced the quorum, or the metadata has diverged.
    CompletableFuture<Void> recovered() {
        return recovered;
    }

    /// Completes with a reason when this node must shut down: it was removed from the cluster, or replaced by
    /// another process, or another cluster has its address.
    CompletableFuture<String> removed() {
        return removed;
    }

    @Override
    public void close() {
        if (!isClosed.compareAndSet(false, true)) return;
        LOG.info("node {} is shutting down", config.nodeId());
        resources.close();
        LOG.info("node {} has stopped", config.nodeId());
    }

    /// What to print when the node is ready.
    StartupBanner banner() {
        return banner;
    }

    NodeConfig config() {
        return config;
    }
}
