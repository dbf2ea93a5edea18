package io.millrace.node.cluster;

import io.millrace.config.HostPort;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.Endpoint;
import io.millrace.metadata.image.Node;
import io.millrace.node.startup.NodeConfig;
import io.millrace.node.startup.StartupException;
import io.millrace.quorum.peer.PeerAddresses;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Checks at startup whether a node that other machines have reached still listens for them. A node that is
/// started without its `--listen` listens on loopback, and would look healthy.
final class ReachabilityCheck {

    private static final Logger LOG = LoggerFactory.getLogger(ReachabilityCheck.class);

    private ReachabilityCheck() {}

    /// Refuses to take a node of several away from the others. They would store its loopback address, and connect
    /// to themselves. With an address for other nodes in the settings, it is no mistake.
    ///
    /// @param nodeId this node
    /// @param peers  the last known addresses of all nodes, also of this one
    static void refuseLoopback(NodeConfig config, int nodeId, PeerAddresses peers) throws StartupException {
        var address = config.advertisedClusterListener();
        boolean isChosen = config.hasClusterListener() || config.hasAdvertisedClusterAddress();
        if (isChosen || !address.isLoopback() || peers.others().isEmpty()) return;
        var before = peers.addressOf(nodeId).filter(known -> !known.isLoopback());
        if (before.isEmpty()) return;
        // by default, nodes use the port after that for clients
        var listen = new HostPort(before.get().host(), Math.max(0, before.get().port() - 1));
        throw StartupException.usage("""
                the other nodes of the cluster reach node %d at %s, and could not reach it at %s
                  start it with the --listen that it had, such as --listen %s
                  if only clients on this machine are to connect for now: add --cluster %s""".formatted(nodeId, before.get(), address, listen, before.get()));
    }

    /// Warns if clients on other machines cannot connect any more.
    ///
    /// @param endpoints the new ones
    /// @param image     the metadata before this process registers them
    static void warnAboutClients(int nodeId, List<Endpoint> endpoints, ClusterImage image) {
        var before = image.node(nodeId).map(Node::endpoints).orElse(List.of());
        lostAddress(before, endpoints)
                .ifPresent(address -> LOG.warn(
                        "clients on other machines cannot connect to this node any more: it had the address {}; start "
                                + "it with --listen {} for them",
                        address,
                        address));
    }

    /// An address for clients on other machines that the node had, if it has none now.
    static Optional<HostPort> lostAddress(List<Endpoint> before, List<Endpoint> now) {
        return clientAddress(now).isPresent() ? Optional.empty() : clientAddress(before);
    }

    private static Optional<HostPort> clientAddress(List<Endpoint> endpoints) {
        return endpoints.stream()
                .filter(endpoint -> !endpoint.listener().equals(PeerAddresses.LISTENER))
                .map(endpoint -> new HostPort(endpoint.host(), endpoint.port()))
                .filter(address -> !address.isLoopback())
                .findFirst();
    }
}
