package io.millrace.node.cluster;

import io.millrace.config.HostPort;
import io.millrace.quorum.peer.PeerAddresses;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Determines the host that a node advertises if it listens on all addresses and no setting names one.
///
/// Other machines often cannot resolve the host name of a new one. So a node that joins a cluster advertises the
/// address from which it reaches the others. The first node of a cluster has only its host name. A node that has
/// advertised its host name before continues to do so.
public final class AdvertisedHost {

    private static final Logger LOG = LoggerFactory.getLogger(AdvertisedHost.class);

    private AdvertisedHost() {}

    /// @param nodeId this node
    /// @param peers  the last known addresses of all nodes, also of this one
    /// @param seeds  where other nodes may be now, if there is no route to their last addresses
    static String determine(int nodeId, PeerAddresses peers, List<HostPort> seeds) {
        var hostName = hostName();
        boolean hasUsedHostName = peers.addressOf(nodeId)
                .filter(address -> address.host().equals(hostName))
                .isPresent();
        if (hasUsedHostName) return hostName;
        var known = peers.others().stream().flatMap(other -> peers.addressOf(other).stream());
        return Stream.concat(known, seeds.stream())
                .flatMap(other -> localAddressTowards(other).stream())
                .findFirst()
                .orElse(hostName);
    }

    /// The address of the network interface over which packets to `other` leave this machine. Sends nothing. Empty
    /// when `other` is on this machine, or unknown.
    private static Optional<String> localAddressTowards(HostPort other) {
        try (var socket = new DatagramSocket()) {
            socket.connect(new InetSocketAddress(InetAddress.getByName(other.host()), other.port()));
            var local = socket.getLocalAddress();
            return local.isLoopbackAddress() || local.isAnyLocalAddress()
                    ? Optional.empty()
                    : Optional.of(local.getHostAddress());
        } catch (IOException | UncheckedIOException e) {
            LOG.debug("there is no route to {}", other, e);
            return Optional.empty();
        }
    }

    /// The name of this machine.
    public static String hostName() {
        try {
            return InetAddress.getLocalHost().getCanonicalHostName();
        } catch (IOException e) {
            LOG.warn("unknown host name of this machine, 127.0.0.1 is advertised; set advertised.listeners", e);
            return "127.0.0.1";
        }
    }
}
