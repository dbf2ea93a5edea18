package io.millrace.node.cluster;

import io.millrace.disk.local.LocalDisk;
import io.millrace.log.directory.LogDirectory;
import io.millrace.log.directory.NodeIdentity;
import io.millrace.model.Clock;
import io.millrace.node.recovery.Generation;
import io.millrace.node.startup.ClusterKeyFile;
import io.millrace.node.startup.DataDirSetup;
import io.millrace.node.startup.NodeConfig;
import io.millrace.node.startup.StartupException;
import io.millrace.quorum.peer.PeerAddressFile;
import io.millrace.rpc.ClusterKey;
import io.millrace.rpc.PeerIdentity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The identity of this node and the key of its cluster, with which it authenticates to other nodes.
///
/// @param origin how this process got them
public record NodeCredentials(NodeIdentity identity, ClusterKeyFile keyFile, Origin origin) {

    private static final Logger LOG = LoggerFactory.getLogger(NodeCredentials.class);

    /// How a process got its credentials.
    sealed interface Origin {

        /// From the data directory.
        record Stored() implements Origin {}

        /// It begins a new cluster.
        record NewCluster() implements Origin {}

        /// It has just joined a cluster.
        ///
        /// @param member a member that knows the addresses of the others
        record Joined(PeerIdentity member) implements Origin {}
    }

    /// Reads the credentials from the data directory. For a new directory, starts a cluster or joins one.
    ///
    /// @param joinOptions not needed for a directory that has the data of a node, but must not contradict it
    public static NodeCredentials loadOrCreate(NodeConfig config, JoinOptions joinOptions, LocalDisk disk, Clock clock)
            throws StartupException, InterruptedException {
        var dir = config.dataDir();
        try {
            DataDirSetup.refuseOtherOrder(config.logDirs());
            DataDirSetup.refuseOtherData(dir);
            var identity = LogDirectory.identity(dir, disk);
            var keyFile = ClusterKeyFile.read(dir);
            boolean isJoining =
                    identity.isEmpty() && joinOptions.memberAddress().isPresent();
            if (!isJoining) ClusterConflict.refuseIfUnresolved(dir);
            if (identity.isPresent()) {
                var existing = ofExistingNode(config, joinOptions, identity.get(), keyFile);
                existing.refuseLostMetadata(dir, disk);
                existing.checkJoinAddress(dir, joinOptions, clock);
                return existing;
            }
            if (isJoining) return ofJoiningNode(config, joinOptions, clock);
            if (keyFile.isPresent() && !keyFile.get().isFirstNode())
                throw StartupException.of(
                        "the node in %s has not finished joining its cluster: repeat --join".formatted(dir));
            var key =
                    joinOptions.key().or(() -> keyFile.map(ClusterKeyFile::key)).orElseGet(NodeCredentials::newKey);
            var created = ofNewCluster(config, key, joinOptions.isConfirmed(), clock);
            JoinOptionsCheck.onNewCluster(dir, joinOptions);
            return created;
        } catch (IOException e) {
            throw DataDirSetup.startupException(dir, e);
        }
    }

    private static NodeCredentials ofExistingNode(
            NodeConfig config, JoinOptions joinOptions, NodeIdentity identity, Optional<ClusterKeyFile> keyFile)
            throws StartupException, IOException {
        var dir = config.dataDir();
        if (config.hasNodeId() && !joinOptions.peers().hasOthers() && identity.nodeId() != config.nodeId())
            throw StartupException.of(
                    "the data in %s belongs to node %d, not to node %d: set node.id=%2$d or choose another --data"
                            .formatted(dir, identity.nodeId(), config.nodeId()));
        if (keyFile.isEmpty()) return withNewKeyFile(config, joinOptions, identity);
        var given = joinOptions.key().orElse(keyFile.get().key());
        if (!keyFile.get().knows(given))
            throw StartupException.of(
                    "the data in %s belongs to a different cluster than --token: choose another --data for a new node. If this node has missed a replacement of the token, delete its cluster.key and start it again"
                            .formatted(dir));
        if (!keyFile.get().keys().contains(given))
            LOG.warn(
                    "the token in the options was replaced, and is ignored; `millrace cluster invite` prints the new token");
        int keyFileNodeId = keyFile.get().nodeId();
        if (keyFileNodeId != identity.nodeId())
            throw StartupException.of(
                    "the data in %s belongs to node %d, but its meta.properties has node.id=%d: correct meta.properties"
                            .formatted(dir, keyFileNodeId, identity.nodeId()));
        return new NodeCredentials(identity, keyFile.get(), new Origin.Stored());
    }

    /// The only node of a cluster would begin with an empty metadata log if its own is lost, and its topics would
    /// disappear. Other nodes fetch the metadata from their cluster.
    private void refuseLostMetadata(Path dir, LocalDisk disk) throws StartupException, IOException {
        if (isAlone(dir) && !hasMetadataLog(dir) && LogDirectory.hasPartitions(dir, disk))
            throw StartupException.of(
                    "the metadata log %s is missing, and with it the topics of the partitions in %s; nothing was changed there: restore it from a backup, or choose another --data for a new cluster"
                            .formatted(dir.resolve(DataDirSetup.METADATA_DIR), dir));
    }

    private void checkJoinAddress(Path dir, JoinOptions joinOptions, Clock clock) throws StartupException, IOException {
        if (joinOptions.peers().hasOthers() && isAlone(dir))
            LOG.warn(
                    "the settings name the nodes at {}, but {} has cluster {}, which no other node has joined."
                            + " Nodes that have data of their own are separate clusters; see docs/operate/cluster.md",
                    joinOptions.peers().others(),
                    dir,
                    identity.clusterId());
        var address = joinOptions.memberAddress();
        if (address.isPresent() && isAlone(dir))
            JoinOptionsCheck.refuseOtherCluster(
                    dir, identity, address.get(), keyFile.key(), JoinOptionsCheck.WAIT, clock);
    }

    /// Whether this node has begun its cluster, and no other one has joined.
    private boolean isAlone(Path dir) throws IOException {
        return keyFile.isFirstNode() && hasNoPeers(dir, identity);
    }

    private static boolean hasNoPeers(Path dir, NodeIdentity identity) throws IOException {
        return PeerAddressFile.open(dir.resolve(DataDirSetup.ADDRESS_FILE), identity.nodeId())
                .addresses()
                .others()
                .isEmpty();
    }

    private static boolean hasMetadataLog(Path dir) throws IOException {
        var metadataDir = dir.resolve(DataDirSetup.METADATA_DIR);
        if (!Files.isDirectory(metadataDir)) return false;
        try (var files = Files.list(metadataDir)) {
            return files.anyMatch(Files::isDirectory);
        }
    }

    /// Replaces a lost key file. A node that has started its cluster, and is still alone, generates a new key.
    /// Others need the one of their cluster.
    private static NodeCredentials withNewKeyFile(NodeConfig config, JoinOptions joinOptions, NodeIdentity identity)
            throws StartupException, IOException {
        var dir = config.dataDir();
        boolean isAlone = hasNoPeers(dir, identity) && hasMetadataLog(dir);
        if (!isAlone && joinOptions.key().isEmpty())
            throw StartupException.of(
                    "cluster.key is missing in %s: start once with --token TOKEN, and it is written again; `millrace cluster invite` prints the token, on the machine of another node"
                            .formatted(dir));
        var keyFile =
                new ClusterKeyFile(joinOptions.key().orElseGet(NodeCredentials::newKey), isAlone, identity.nodeId());
        keyFile.write(dir);
        return new NodeCredentials(identity, keyFile, new Origin.Stored());
    }

    private static NodeCredentials ofNewCluster(NodeConfig config, ClusterKey key, boolean isConfirmed, Clock clock)
            throws IOException {
        var random = Uuid.randomUuid();
        var identity = new NodeIdentity(
                isConfirmed ? random.toString() : Probation.clusterId(random, clock.wallMs()), config.nodeId());
        var keyFile = new ClusterKeyFile(key, true, identity.nodeId());
        keyFile.write(config.dataDir());
        return new NodeCredentials(identity, keyFile, new Origin.NewCluster());
    }

    private static NodeCredentials ofJoiningNode(NodeConfig config, JoinOptions joinOptions, Clock clock)
            throws StartupException, InterruptedException, IOException {
        if (config.hasNodeId() && !joinOptions.peers().hasOthers())
            throw StartupException.usage("the cluster assigns the id of a new node: omit node.id, or --join");
        var key = joinOptions.key().orElseThrow();
        var joined = ClusterJoin.join(joinOptions.memberAddress().orElseThrow(), key, clock);
        if (config.hasNodeId()) LOG.info("node.id has no effect: the cluster numbers its nodes as they join");
        var keyFile = new ClusterKeyFile(key, false, joined.identity().nodeId());
        Generation.of(joined.member()).write(new LocalDisk(), config.dataDir());
        keyFile.write(config.dataDir());
        ClusterConflict.resolve(config.dataDir());
        return new NodeCredentials(joined.identity(), keyFile, new Origin.Joined(joined.member()));
    }

    static ClusterKey newKey() {
        return ClusterKey.random(new SecureRandom());
    }
}
