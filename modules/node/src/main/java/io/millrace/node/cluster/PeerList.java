package io.millrace.node.cluster;

import io.millrace.config.HostPort;
import io.millrace.config.PeerSettings;
import io.millrace.config.ServerSettings;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// The nodes that Kafka's settings name as controllers. A node looks for its cluster at their addresses.
///
/// @param addresses  in the order of the setting
/// @param self       the address of this node; null if it is not known to be listed
/// @param unresolved the addresses that may be this node's, but whose host names were not published yet
public record PeerList(List<HostPort> addresses, @Nullable HostPort self, List<HostPort> unresolved) {

    public static final PeerList NONE = new PeerList(List.of(), null);

    /// Why a list with other nodes is not enough.
    public static final String NEEDS_TOKEN = "the nodes of a cluster need a shared secret: set MILLRACE_TOKEN on all of"
            + " them, to the output of `openssl rand -hex 32`, or to the token of a node that runs already"
            + " (`millrace cluster invite`)";

    /// A list without addresses that are in doubt.
    public PeerList(List<HostPort> addresses, @Nullable HostPort self) {
        this(addresses, self, List.of());
    }

    /// Reads the list, and finds this node in it: by its id, by its address, or as a host name of this machine.
    ///
    /// @param settings the text of a setting by its name; empty if it is not set
    /// @param own      the addresses that other settings give this node for its peers
    /// @throws IllegalArgumentException when an item is neither `ID@HOST:PORT` nor `HOST:PORT`
    public static PeerList parse(UnaryOperator<String> settings, List<HostPort> own) {
        return parse(settings, own, LoopbackName.SYSTEM);
    }

    static PeerList parse(UnaryOperator<String> settings, List<HostPort> own, LoopbackName names) {
        var id = settings.apply(ServerSettings.NODE_ID.name());
        if (id.isEmpty()) id = settings.apply(ServerSettings.BROKER_ID.name());
        var addresses = new LinkedHashSet<HostPort>();
        var withoutId = new ArrayList<HostPort>();
        HostPort self = null;
        for (var item : settings.apply(setting(settings)).split(",", -1)) {
            if (item.isBlank()) continue;
            int at = item.indexOf('@');
            var address = parseAddress(item.substring(at + 1));
            addresses.add(address);
            if (at < 0 || id.isEmpty()) withoutId.add(address);
            else if (item.substring(0, at).strip().equals(id)) self = address;
        }
        if (self == null)
            self = withoutId.stream().filter(own::contains).findFirst().orElse(null);
        var all = List.copyOf(addresses);
        if (self != null || settings.apply(ServerSettings.PROCESS_ROLES.name()).equals("broker"))
            return new PeerList(all, self);
        withoutId.removeIf(address -> !own.isEmpty() && own.stream().noneMatch(each -> each.port() == address.port()));
        var unresolved =
                withoutId.stream().filter(address -> resolve(address).isEmpty()).toList();
        return withoutId.stream()
                .filter(address -> isNameOf(address, own))
                .findFirst()
                .or(() -> withoutId.stream().filter(PeerList::isLocal).findFirst())
                .or(() -> withoutId.stream()
                        .filter(address -> names.isIn(all, address, own))
                        .findFirst())
                .map(address -> new PeerList(all, address))
                .orElseGet(() -> new PeerList(all, null, unresolved));
    }

    /// The name of the setting that has the list.
    public static String setting(UnaryOperator<String> settings) {
        var voters = PeerSettings.VOTERS.name();
        return settings.apply(voters).isEmpty() ? PeerSettings.BOOTSTRAP_SERVERS.name() : voters;
    }

    /// The addresses of all other nodes.
    public List<HostPort> others() {
        return addresses.stream().filter(address -> !address.equals(self)).toList();
    }

    /// Whether the list names another node.
    public boolean hasOthers() {
        return !others().isEmpty();
    }

    private static HostPort parseAddress(String text) {
        try {
            return HostPort.parse(text);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("'%s' %s".formatted(text, e.getMessage()), e);
        }
    }

    /// Tells apart the nodes that use one port on several addresses of a machine.
    private static boolean isNameOf(HostPort listed, List<HostPort> own) {
        var host = resolve(listed);
        return host.isPresent() && own.stream().anyMatch(each -> !each.isWildcard() && host.equals(resolve(each)));
    }

    /// Whether the host is known to be this machine.
    static boolean isLocal(HostPort address) {
        try {
            return NetworkInterface.getByInetAddress(InetAddress.getByName(address.host())) != null;
        } catch (IOException _) {
            return false; // the name of a container resolves only while it runs
        }
    }

    /// Empty while the host name is not published.
    static Optional<InetAddress> resolve(HostPort address) {
        return Optional.ofNullable(new InetSocketAddress(address.host(), address.port()).getAddress());
    }
}
