package io.millrace.node.cluster;

import io.millrace.config.HostPort;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.model.Clock;
import io.millrace.node.startup.StartupException;
import io.millrace.quorum.peer.PeerAddresses;
import io.millrace.rpc.PeerAuthenticationListener;
import io.millrace.rpc.PeerIdentity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Stops a node of a new cluster when it turns out that another cluster has this address.
///
/// [ClusterSearch] finds that out before the new cluster begins, if the other nodes are running. After a
/// power failure they may start later than a node that has lost its disk. Until then clients may have written
/// records to the new cluster, which stay in the data directory.
///
/// In both cases a file in the data directory prevents the next start, until somebody has decided which cluster to
/// keep. Otherwise a supervisor would restart the node until the others happen to be down.
///
/// A node that connects is not authenticated, so it stops only a single node whose cluster is new or unused. Once
/// [PeerWatch] has authenticated it, [Probation] decides. Thread-safe.
public final class ClusterConflict implements PeerAuthenticationListener {

    private static final Logger LOG = LoggerFactory.getLogger(ClusterConflict.class);

    private static final String FILE_NAME = "cluster.conflict";

    /// For how long a cluster counts as new. All machines have started again by then.
    private static final Duration NEW_CLUSTER_PERIOD = Duration.ofMinutes(10);
    private final Path dataDir;
    private final String clusterId;
    private final PeerAddresses peerAddresses;
    private final boolean isNewCluster;
    private final Clock clock;
    private final long startNs;
    private final CompletableFuture<String> detected = new CompletableFuture<>();

    /// Set by the main thread, and run on the event loops.
    private volatile Runnable otherClusterListener = () -> {};

    /// Set by the main thread, and read on the event loops.
    private volatile boolean isAwaitingSecondNode;

    /// The address of the last node of another cluster that has connected. Set on the event loops for [PeerWatch].
    private final AtomicReference<@Nullable HostPort> visitor = new AtomicReference<>();

    /// @param isNewCluster whether this process has begun the cluster
    ClusterConflict(Path dataDir, String clusterId, PeerAddresses peerAddresses, boolean isNewCluster, Clock clock) {
        this.dataDir = dataDir;
        this.clusterId = clusterId;
        this.peerAddresses = peerAddresses;
        this.isNewCluster = isNewCluster;
        this.clock = clock;
        this.startNs = clock.monotonicNs();
    }

    /// Refuses to start if an earlier process has found a conflict.
    static void refuseIfUnresolved(Path dataDir) throws StartupException, IOException {
        var reason = read(dataDir);
        if (reason.isPresent()) throw StartupException.of(reason.get());
    }

    /// The reason of a conflict that is not resolved.
    static Optional<String> read(Path dataDir) throws IOException {
        var file = file(dataDir);
        return Files.exists(file) ? Optional.of(Files.readString(file).strip()) : Optional.empty();
    }

    /// This node has joined the other cluster.
    static void resolve(Path dataDir) throws IOException {
        Files.deleteIfExists(file(dataDir));
    }

    /// Prevents further starts.
    ///
    /// @param reason what each of them prints
    static void store(Path dataDir, String reason) {
        try {
            Files.writeString(file(dataDir), reason + "\n");
        } catch (IOException e) {
            LOG.error("cannot write {}; do not start this node again before the conflict is resolved", dataDir, e);
        }
    }

    static Path file(Path dataDir) {
        return dataDir.resolve(FILE_NAME);
    }

    @Override
    public void onAuthenticated(int nodeId, HostPort address) {
        peerAddresses.update(nodeId, address);
    }

    @Override
    public void onOtherCluster(PeerIdentity node) {
        if (isAwaitingSecondNode || isNewAndAlone()) stop(node);
        else otherClusterListener.run();
        if (Probation.includes(clusterId, clock.wallMs())) visitor.set(node.clusterAddress());
    }

    /// An address at which there may be a cluster to which this cluster gives way.
    Optional<HostPort> takeVisitor() {
        return Optional.ofNullable(visitor.getAndSet(null));
    }

    /// A node of another cluster has proved that it has the key of this cluster.
    void onAuthenticatedCluster(PeerAnswer.Member other) {
        if (Probation.givesWay(clusterId, peerAddresses.others().size() + 1, other, clock.wallMs())) stop(other.node());
    }

    /// Whether this node must stop.
    public boolean isDetected() {
        return detected.isDone();
    }

    /// Sets what to run when a node of another cluster connects, and this node does not stop.
    void setOtherClusterListener(Runnable listener) {
        otherClusterListener = listener;
    }

    /// Whether this node has just begun its cluster, and no other one has joined.
    boolean isNewAndAlone() {
        return isNewCluster
                && clock.monotonicNs() - startNs < NEW_CLUSTER_PERIOD.toNanos()
                && peerAddresses.others().isEmpty();
    }

    /// Refuses to continue the start after a conflict.
    public void refuseIfDetected() throws StartupException {
        if (detected.isDone()) throw StartupException.of(detected.join());
    }

    /// Whether this node is all that its cluster has ever had, and has to wait. Nodes that are down may belong to
    /// an older cluster; a node that joins is evidence that they do not.
    ///
    /// @throws StartupException when the older cluster has turned up
    public boolean awaitsSecondNode(ClusterImage image) throws StartupException {
        refuseIfDetected();
        if (isUnused(image) && !isAwaitingSecondNode)
            LOG.info(
                    "this new cluster serves clients once a second node has joined. If the other nodes have a cluster"
                            + " already, move {} away and let this node join them. To run alone, set"
                            + " cluster.await.second.node=false",
                    dataDir);
        isAwaitingSecondNode = isUnused(image);
        return isAwaitingSecondNode;
    }

    private static boolean isUnused(ClusterImage image) {
        return image.nodes().size() < 2
                && image.properties().removedNodes().isEmpty()
                && !image.remoteLogs().isRestoring()
                && image.topics().isEmpty();
    }

    /// Logs the reason and passes it on when this node must stop. For a node that has started: during the start,
    /// [#refuseIfDetected] reports it.
    public void whenDetected(Consumer<String> stop) {
        var _ = detected.thenAccept(reason -> {
            ("stopping: " + reason).lines().forEach(line -> LOG.error("{}", line));
            stop.accept(reason);
        });
    }

    /// Writes a file on the event loop of the connection. That is slow, but this node serves nobody after it.
    private synchronized void stop(PeerIdentity other) {
        if (detected.isDone()) return;
        var reason = """
                this node has begun a new cluster at an address of one that still exists: %s
                  if the data of the missing node is in another directory: start it with --data DIR
                  if the data is on a disk that is not mounted: save this directory, mount the disk, and start again
                  to replace the lost node of that cluster: move %s away, and start with --join %s --token TOKEN
                  (`millrace cluster invite` prints the token, on the machine of node %d)
                  in a container: start with an empty volume, while another node of the StatefulSet or of KAFKA_CONTROLLER_QUORUM_VOTERS runs
                  to keep the new cluster, and what clients have written to it: delete %s, and stop that node or choose another port with --listen""".formatted(describe(other), dataDir, other.clusterAddress(), other.nodeId(), file(dataDir));
        store(dataDir, reason);
        detected.complete(reason);
    }

    /// A node of another cluster, as it describes itself.
    static String describe(PeerIdentity node) {
        return "node %d of cluster %s, at %s, is looking for one of its nodes here"
                .formatted(node.nodeId(), node.clusterId(), node.clusterAddress());
    }
}
