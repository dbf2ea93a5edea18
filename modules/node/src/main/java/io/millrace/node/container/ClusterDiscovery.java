package io.millrace.node.container;

import io.millrace.config.HostPort;
import io.millrace.config.ServerSettings;
import io.millrace.node.cluster.JoinOptions;
import io.millrace.node.startup.StartupException;
import io.millrace.rpc.ClusterKey;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Forms one cluster from the containers that have the same list of Kafka's controllers: the first of the list
/// begins the cluster, and all others join.
final class ClusterDiscovery {

    private static final Logger LOG = LoggerFactory.getLogger(ClusterDiscovery.class);

    private static final String VOTERS = "controller.quorum.voters";
    private static final String BOOTSTRAP_SERVERS = "controller.quorum.bootstrap.servers";
    private static final String ROLES = ServerSettings.PROCESS_ROLES.name();
    private static final String NODE_ID = ServerSettings.NODE_ID.name();
    private static final String BROKER_ID = ServerSettings.BROKER_ID.name();
    private static final String TOKEN = "MILLRACE_TOKEN";
    private static final int DEFAULT_PORT = 9093;
    private static final int CONNECT_TIMEOUT_MS = 1_000;

    private static final String HOW_TO_JOIN =
            "give all brokers KAFKA_CONTROLLER_QUORUM_VOTERS=ID@HOST:9099,... with the"
                    + " id and the host name of each broker, and the same " + TOKEN + "; see docs/containers.md";

    private record Voter(HostPort address, boolean isSelf) {}

    private final Container container;
    private final DraftSettings draft;
    private final ContainerListeners listeners;
    private final String idSetting;
    private final String votersSetting;
    private final List<Voter> voters = new ArrayList<>();

    ClusterDiscovery(Container container, DraftSettings draft, ContainerListeners listeners) throws StartupException {
        this.container = container;
        this.draft = draft;
        this.listeners = listeners;
        this.idSetting = draft.has(NODE_ID) ? NODE_ID : BROKER_ID;
        this.votersSetting = draft.has(VOTERS) ? VOTERS : BOOTSTRAP_SERVERS;
        for (var item : draft.items(votersSetting)) voters.add(parseVoter(item));
    }

    /// Sets the address for other nodes, and says which node to join.
    ///
    /// @param hasData whether the node is a member of a cluster already
    JoinOptions configure(boolean hasData) throws StartupException {
        if (voters.isEmpty()) requireOnlyBroker();
        listenForNodes();
        var key = key();
        if (hasOtherNodes() && key.isEmpty())
            throw draft.refusal(
                    votersSetting,
                    "the nodes of a cluster need a shared secret: set %s on all of them, to the output of `openssl rand -hex 32`, or to the token of a node that runs already (`millrace cluster invite`)"
                            .formatted(TOKEN));
        draft.take(votersSetting);
        // the only voter learns from the token that there are other brokers
        if (voters.isEmpty() || key.isEmpty()) return new JoinOptions(Optional.empty(), key, true);
        for (var name : List.of(NODE_ID, BROKER_ID))
            draft.ignore(name, "the cluster numbers its nodes in the order in which they join");
        var member = findMember(hasData);
        draft.setDefault(ServerSettings.AWAIT_SECOND_NODE.name(), "true");
        return new JoinOptions(member, key, member.isEmpty());
    }

    /// Whether the variables show that the cluster has more nodes than this node.
    boolean hasOtherNodes() {
        return voters.stream().anyMatch(voter -> !voter.isSelf())
                || (!voters.isEmpty() && draft.text(ROLES).equals("controller"));
    }

    /// The key of the cluster, if the user has chosen it.
    Optional<ClusterKey> key() throws StartupException {
        try {
            return container.variable(TOKEN).map(ClusterKey::parse);
        } catch (IllegalArgumentException e) {
            throw StartupException.usage(TOKEN + " " + e.getMessage(), e);
        }
    }

    /// A node opens its port only as a member. So if another voter responds, the cluster exists, and the first
    /// voter has lost its volume.
    private Optional<HostPort> findMember(boolean hasData) {
        var first =
                Optional.of(voters.getFirst()).filter(voter -> !voter.isSelf()).map(Voter::address);
        if (hasData) return first;
        return voters.stream()
                .filter(voter -> !voter.isSelf())
                .map(Voter::address)
                .filter(ClusterDiscovery::responds)
                .findFirst()
                .or(() -> first);
    }

    /// Brokers that met in ZooKeeper do not name each other, so there are only signs of other brokers.
    private void requireOnlyBroker() throws StartupException {
        var reason = "suggests several brokers, but each would be a cluster of its own: " + HOW_TO_JOIN;
        if (List.of("broker", "controller").contains(draft.text(ROLES))) throw draft.refusal(ROLES, reason);
        if (!draft.has("zookeeper.connect")) return;
        for (var name : List.of(idSetting, "default.replication.factor", "offsets.topic.replication.factor"))
            if (!List.of("", "-1", "0", "1").contains(draft.text(name)))
                throw draft.refusal(name, reason + ". If this is the only broker, remove the variable");
        draft.warn("without ZooKeeper, this node is a cluster of its own. If there are more brokers, " + HOW_TO_JOIN);
    }

    private void listenForNodes() throws StartupException {
        var taken = listeners.forClients().stream()
                .map(listener -> listener.address().port())
                .toList();
        var self = voters.stream().filter(Voter::isSelf).map(Voter::address).findFirst();
        int free = DEFAULT_PORT;
        while (taken.contains(free)) free++;
        int port = listeners.controllerPort().or(() -> self.map(HostPort::port)).orElse(free);
        if (port != 0 && taken.contains(port))
            throw draft.refusal(votersSetting, "port %d is for clients; choose another port".formatted(port));
        if (draft.has(ServerSettings.CLUSTER_LISTEN.name())) return;
        draft.set(ServerSettings.CLUSTER_LISTEN.name(), "0.0.0.0:" + port);
        if (voters.isEmpty()) return;
        var advertised = self.isPresent() ? self.get() : new HostPort(listeners.interBrokerHost(), port);
        if (!advertised.isWildcard()) draft.setDefault(ServerSettings.CLUSTER_ADVERTISE.name(), advertised.toString());
    }

    /// @param item `ID@HOST:PORT`, or `HOST:PORT`
    private Voter parseVoter(String item) throws StartupException {
        int at = item.indexOf('@');
        var address = draft.parseAddress(votersSetting, item.substring(at + 1));
        if (at >= 0 && draft.has(idSetting))
            return new Voter(address, item.substring(0, at).equals(draft.text(idSetting)));
        boolean hasOwnPort = listeners.controllerPort().orElse(address.port()) == address.port();
        return new Voter(address, hasOwnPort && !draft.text(ROLES).equals("broker") && isLocal(address));
    }

    private static boolean isLocal(HostPort address) {
        try {
            return NetworkInterface.getByInetAddress(InetAddress.getByName(address.host())) != null;
        } catch (IOException e) {
            LOG.debug("{} is another container, which does not run yet", address, e);
            return false;
        }
    }

    private static boolean responds(HostPort address) {
        try (var socket = new Socket()) {
            socket.connect(new InetSocketAddress(address.host(), address.port()), CONNECT_TIMEOUT_MS);
            return true;
        } catch (IOException e) {
            LOG.debug("no node runs at {}", address, e);
            return false;
        }
    }
}
