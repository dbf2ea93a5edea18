package io.millrace.quorum.peer;

import io.millrace.config.HostPort;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.Node;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/// The addresses at which nodes reach the other nodes of the cluster, as far as this node knows. They come from
/// the metadata, from the handshakes of other nodes, and from before the last restart. Thread-safe.
///
/// A node that starts must reach another node before it can fetch the metadata with the addresses. So the last
/// known ones are stored for the next start ([PeerAddressFile]), one line `ID HOST:PORT` for each node.
public final class PeerAddresses {

    /// The name of the listener for other nodes.
    public static final String LISTENER = "CLUSTER";

    private final int self;
    private final Consumer<String> changeListener;
    private final Map<Integer, HostPort> addresses = new TreeMap<>();

    /// The first address that each node has announced to this process.
    private final Map<Integer, HostPort> announced = new TreeMap<>();

    /// The addresses in the last image of the controller.
    private Map<Integer, HostPort> registered = Map.of();

    /// The nodes that have announced their registered address, or have registered another address.
    private final Set<Integer> current = new TreeSet<>();

    /// @param self           this node
    /// @param stored         the text that was stored last; empty at the first start
    /// @param changeListener given the whole text whenever it changes; called on any thread, under a lock, so it
    ///                       must not block
    /// @throws IllegalArgumentException when a line is malformed
    public PeerAddresses(int self, String stored, Consumer<String> changeListener) {
        this.self = self;
        this.changeListener = changeListener;
        for (var line : stored.lines().toList()) {
            var fields = line.split(" ", 2);
            try {
                addresses.put(Integer.parseInt(fields[0]), HostPort.parse(fields.length < 2 ? "" : fields[1]));
            } catch (IllegalArgumentException e) {
                throw new IllegalArgumentException("a malformed line, not 'ID HOST:PORT': '%s'".formatted(line), e);
            }
        }
    }

    /// The address of a node; empty when unknown.
    public synchronized Optional<HostPort> addressOf(int node) {
        return Optional.ofNullable(addresses.get(node));
    }

    /// The ids of the other nodes, in ascending order.
    public synchronized List<Integer> others() {
        return addresses.keySet().stream().filter(node -> node != self).toList();
    }

    /// All known addresses, also that of this node.
    public synchronized List<HostPort> all() {
        return List.copyOf(addresses.values());
    }

    /// A node has announced its address.
    public void update(int node, HostPort address) {
        if (node < 0 || node == self || address.port() == 0) return;
        announce(node, address);
    }

    /// Stores the address of this node, where commands on its machine find it even while there is no quorum.
    public void updateOwn(HostPort address) {
        announce(self, address);
    }

    private void announce(int node, HostPort address) {
        apply(() -> {
            announced.putIfAbsent(node, address);
            addresses.put(node, address);
        });
    }

    /// Adds the nodes of a possibly outdated image, unless they are known already.
    public void addMissing(ClusterImage image) {
        var missing = addressesIn(image);
        synchronized (this) {
            missing.keySet().removeAll(addresses.keySet());
        }
        merge(missing);
    }

    private static Map<Integer, HostPort> addressesIn(ClusterImage image) {
        var addresses = new TreeMap<Integer, HostPort>();
        for (var node : image.nodes()) clusterAddress(node).ifPresent(address -> addresses.put(node.id(), address));
        return addresses;
    }

    /// Takes over the addresses from the controller's image, and forgets the nodes that were removed from the
    /// cluster. Others that are not in the image may register later: in a new cluster even the controller, and
    /// without its address this node could not fetch any later image.
    ///
    /// After all nodes have moved, the image has their old addresses until they register. They do so only if the
    /// addresses from their handshakes stay.
    public void updateFrom(ClusterImage image) {
        apply(() -> {
            addresses.keySet().removeAll(image.properties().removedNodes());
            var previous = registered;
            registered = addressesIn(image);
            registered.forEach((node, address) -> {
                if (address.equals(announced.get(node)) || !address.equals(previous.getOrDefault(node, address)))
                    current.add(node);
                if (current.contains(node) || !announced.containsKey(node)) addresses.put(node, address);
            });
        });
    }

    private static Optional<HostPort> clusterAddress(Node node) {
        return node.endpoint(LISTENER).map(endpoint -> new HostPort(endpoint.host(), endpoint.port()));
    }

    private void merge(Map<Integer, HostPort> changes) {
        apply(() -> addresses.putAll(changes));
    }

    private synchronized void apply(Runnable change) {
        var before = new TreeMap<>(addresses);
        change.run();
        if (!addresses.equals(before)) changeListener.accept(format());
    }

    private String format() {
        return addresses.entrySet().stream()
                .map(entry -> entry.getKey() + " " + entry.getValue() + "\n")
                .collect(Collectors.joining());
    }
}
