package io.millrace.node.cluster;

import io.millrace.config.HostPort;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/// Recognizes a listed host name that is a loopback address only on this machine. Debian and Ubuntu give a machine's
/// own name the address 127.0.1.1, while other machines resolve it to an address in the network.
///
/// @param resolver empty for a name that is not published
record LoopbackName(Function<HostPort, Optional<InetAddress>> resolver) {

    static final LoopbackName SYSTEM = new LoopbackName(PeerList::resolve);

    /// Whether `address` has such a name: the other listed hosts are not on this machine.
    ///
    /// @param own the addresses that the settings give this node
    boolean isIn(List<HostPort> listed, HostPort address, List<HostPort> own) {
        if (!isNameOfLoopback(address)) return false;
        var others = listed.stream()
                .filter(other -> !other.host().equals(address.host()))
                .toList();
        return !others.isEmpty()
                && others.stream().noneMatch(this::leadsToLoopback)
                && (others.stream().anyMatch(this::isInNetwork) || own.stream().anyMatch(this::isInNetwork));
    }

    /// Whether it leads to a loopback address although it does not look like one.
    boolean isNameOfLoopback(HostPort address) {
        return !address.isLoopback() && leadsToLoopback(address);
    }

    /// Whether it is one address, which other machines may reach.
    boolean isInNetwork(HostPort address) {
        return !address.isWildcard()
                && resolver.apply(address).filter(ip -> !ip.isLoopbackAddress()).isPresent();
    }

    private boolean leadsToLoopback(HostPort address) {
        return !address.isWildcard()
                && resolver.apply(address)
                        .filter(InetAddress::isLoopbackAddress)
                        .isPresent();
    }
}
