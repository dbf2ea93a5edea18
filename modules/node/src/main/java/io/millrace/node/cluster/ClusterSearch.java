package io.millrace.node.cluster;

import io.millrace.config.HostPort;
import io.millrace.config.ObjectStoreSettings;
import io.millrace.config.ServerSettings;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.model.Clock;
import io.millrace.model.Promise;
import io.millrace.model.metrics.Metrics;
import io.millrace.net.EventLoopGroup;
import io.millrace.net.Listener;
import io.millrace.net.NetLimits;
import io.millrace.node.listener.KafkaListeners;
import io.millrace.node.restore.BackupSource;
import io.millrace.node.restore.Pause;
import io.millrace.node.startup.DataDirSetup;
import io.millrace.node.startup.DeferredFrameHandler;
import io.millrace.node.startup.NodeConfig;
import io.millrace.node.startup.StartupException;
import io.millrace.quorum.peer.PeerAddresses;
import io.millrace.rpc.KeyRing;
import io.millrace.rpc.PeerApi;
import io.millrace.rpc.PeerAuthenticationListener;
import io.millrace.rpc.PeerIdentity;
import io.millrace.rpc.PeerServer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Looks for the cluster of a node without data, until [Formation] has decided. Runs on the main thread.
///
/// It asks the listed nodes, and tells those that ask that this node is empty. It also listens without a list: if
/// this node has lost its data, the nodes of its cluster connect several times a second. [ClusterConflict] handles
/// nodes that connect later.
public final class ClusterSearch {

    private static final Logger LOG = LoggerFactory.getLogger(ClusterSearch.class);

    /// Longer than the interval at which a controller retries, and short enough that nobody notices it at a start.
    private static final Duration INTERVAL = Duration.ofMillis(150);

    /// With a list, each round costs handshakes.
    private static final Duration INTERVAL_WITH_LIST = Duration.ofSeconds(1);

    private static final int ROUNDS_PER_MESSAGE = 30;

    private NodeConfig config;
    private final JoinOptions options;
    private Formation formation;
    private final Clock clock;
    private final Pause pause;
    private final KeyRing keys;

    /// Takes the place of a cluster id in handshakes, so that members of a cluster are refused and reported.
    private final String process;

    private final CompletableFuture<PeerIdentity> visitor = new CompletableFuture<>();

    /// @param isRestore whether a new cluster begins with a backup
    /// @param process   a random id of this process
    public ClusterSearch(
            NodeConfig config, JoinOptions options, boolean isRestore, Uuid process, Clock clock, Pause pause) {
        this.process = process.toString();
        this.pause = pause;
        this.config = config;
        this.options = options;
        this.clock = clock;
        this.keys = KeyRing.of(options.key().orElseGet(NodeCredentials::newKey));
        this.formation = new Formation(
                options.isNewCluster() ? PeerList.NONE : options.peers(),
                config.values().get(ServerSettings.AWAIT_SECOND_NODE),
                isRestore);
    }

    /// Returns the options with the decision. There is nothing to decide for a node with data or with `--join`.
    public JoinOptions run() throws StartupException, InterruptedException {
        return run(hasList() ? INTERVAL_WITH_LIST : INTERVAL);
    }

    /// The configuration after [#run], which may have learnt where this node has to listen.
    public NodeConfig config() {
        return config;
    }

    /// @param interval for how long to listen before each round
    JoinOptions run(Duration interval) throws StartupException, InterruptedException {
        var dir = config.dataDir();
        DataDirSetup.refuseOtherOrder(config.logDirs());
        if (options.memberAddress().isPresent()) return options;
        // nobody knows a random port; an interrupted restore begins anew
        if (DataDirSetup.hasIdentity(dir)
                || (!hasList() && config.clusterListener().port() == 0)) return options.founding(formation.isRestore());
        DataDirSetup.refuseOtherData(dir);
        try (var loops = EventLoopGroup.start(1, clock, NetLimits.defaults(), Metrics.NONE)) {
            awaitOwnName(interval);
            while (true) {
                try (var _ = listen(loops)) {
                    var decided = search(loops, interval);
                    if (decided.isPresent()) return decided.get();
                }
            }
        } catch (IOException e) {
            throw DataDirSetup.startupException(dir, e);
        }
    }

    /// A node can listen at its listed name only when that is published.
    private void awaitOwnName(Duration interval) throws InterruptedException {
        var address = config.clusterListener();
        if (!address.equals(formation.peers().self())) return;
        for (int round = 0; PeerList.resolve(address).isEmpty(); round++) {
            if (round % ROUNDS_PER_MESSAGE == 0)
                LOG.info("this node has no data, and waits: its host name {} does not resolve", address.host());
            pause.sleep(interval);
        }
    }

    /// Empty if this node has to listen at another address first.
    private Optional<JoinOptions> search(EventLoopGroup loops, Duration interval)
            throws StartupException, InterruptedException, IOException {
        var channels = ClusterJoin.channels(loops, keys);
        var recognition = new SelfRecognition(
                config,
                ownAnswer(),
                address -> PeerAnswer.askAll(List.of(address), channels, loops.get(0))
                        .values());
        Map<HostPort, PeerAnswer> previous = Map.of();
        long changedNs = clock.monotonicNs();
        for (int round = 0; ; round++) {
            if (round == 0) awaitVisitor(interval);
            else pause.sleep(interval);
            var published = formation.peers().unresolved().stream()
                    .filter(PeerList::isLocal)
                    .toList();
            var answers = PeerAnswer.askAll(formation.peers().others(), channels, loops.get(0));
            boolean hasChanged = !answers.equals(previous);
            if (hasChanged) changedNs = clock.monotonicNs();
            previous = new LinkedHashMap<>(answers);
            var unchanged = Duration.ofNanos(clock.monotonicNs() - changedNs);
            var self = recognition
                    .find(answers, unchanged)
                    .filter(_ -> formation.peers().self() == null);
            self.ifPresent(answers::remove);
            // an outdated host name can lead to this node
            answers.replaceAll((_, answer) -> answer.equals(ownAnswer()) ? new PeerAnswer.Silent() : answer);
            if (self.isEmpty() && moveToOneOf(published, answers)) return Optional.empty();
            var rules = self.map(formation::at).orElse(formation);
            var decision = decide(rules, answers, unchanged);
            boolean founds = decision instanceof Formation.Found || decision instanceof Formation.Restore;
            if (founds && self.isPresent() && recognition.isShared(self.get()))
                decision = new Formation.Wait(self.get() + " does not always lead here: list each node's own address");
            var decided = carryOut(decision, rules.peers(), hasChanged || round % ROUNDS_PER_MESSAGE == 0);
            if (decided.isPresent()) return decided;
        }
    }

    /// Takes a name of this machine at which no other node answers, as if it had been published before the start.
    private boolean moveToOneOf(List<HostPort> published, Map<HostPort, PeerAnswer> answers) {
        var free = published.stream()
                .filter(address -> answers.get(address) instanceof PeerAnswer.Silent)
                .findFirst();
        // A node with a listener of its own does not move, so only a handshake can show that a name leads to it.
        if (free.isEmpty() || config.hasClusterListener()) return false;
        formation = formation.at(free.get());
        config = PeerSetup.listeningAt(free.get(), config);
        return true;
    }

    /// Empty if this node has to wait.
    private Optional<JoinOptions> carryOut(Formation.Decision decision, PeerList peers, boolean isMessageDue)
            throws StartupException {
        var listed = hasList() ? options.withPeers(peers) : options;
        return switch (decision) {
            case Formation.Found(boolean isConfirmed) -> {
                if (!isConfirmed && peers.hasOthers())
                    LOG.warn("beginning a new cluster on probation: some listed nodes are silent, and may have a"
                            + " cluster");
                yield Optional.of(listed.founding(isConfirmed));
            }
            case Formation.Restore _ -> Optional.of(listed.founding(true));
            case Formation.Join(var member) -> Optional.of(listed.joining(member));
            case Formation.Refuse(var reason) -> throw StartupException.of(reason);
            case Formation.Wait(var reason) -> {
                var hint =
                        "; it listens at %s, and has not found itself in the list".formatted(config.clusterListener());
                if (isMessageDue)
                    LOG.info("this node has no data, and waits: {}{}", reason, peers.self() == null ? hint : "");
                yield Optional.empty();
            }
        };
    }

    private Formation.Decision decide(Formation rules, Map<HostPort, PeerAnswer> answers, Duration unchanged)
            throws StartupException, InterruptedException, IOException {
        var conflict = ClusterConflict.read(config.dataDir());
        if (conflict.isEmpty() && visitor.isDone()) {
            conflict = Optional.of(explain(visitor.join()));
            DataDirSetup.create(config.dataDir());
            ClusterConflict.store(config.dataDir(), conflict.get());
        }
        var decision = rules.decide(answers, unchanged, conflict);
        boolean wouldOwnStore =
                config.layers().hasObjectStore() && !config.values().get(ObjectStoreSettings.READ_ONLY);
        if (!(decision instanceof Formation.Found found) || !hasList() || !wouldOwnStore) return decision;
        try (var store = BackupSource.open(config.values(), clock, pause)) {
            return Formation.decide(found, store.contents());
        }
    }

    private boolean hasList() {
        return !formation.peers().addresses().isEmpty();
    }

    private PeerAnswer.Empty ownAnswer() {
        return new PeerAnswer.Empty(
                process, hasList() ? formation.peers().addresses().getFirst().toString() : "");
    }

    private void awaitVisitor(Duration time) throws InterruptedException {
        try {
            visitor.get(time.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException | ExecutionException e) {
            LOG.debug("no cluster has looked for a node here", e);
        }
    }

    /// Null if another program has the port, and no listed node needs it.
    private @Nullable Listener listen(EventLoopGroup loops) throws StartupException {
        var address = config.clusterListener();
        var self = new PeerIdentity(-1, process, address, ClusterLevel.NEWEST.number());
        var server = new PeerServer(keys, () -> self, new DeferredFrameHandler(), new PeerAuthenticationListener() {
            @Override
            public void onAuthenticated(int nodeId, HostPort nodeAddress) {}

            @Override
            public void onOtherCluster(PeerIdentity node) {
                visitor.complete(node);
            }
        });
        // without a list, this node is about to found a cluster, so it must not count as empty
        if (hasList())
            server.registerHandler(
                    PeerApi.DESCRIBE_QUORUM,
                    (_, _) -> Promise.completed(
                            StandardCharsets.UTF_8.encode(ownAnswer().first())));
        try {
            return loops.listen(KafkaListeners.resolveFree(address), PeerAddresses.LISTENER, server);
        } catch (IOException e) {
            if (formation.peers().hasOthers() && formation.peers().self() != null)
                throw new StartupException(
                        "cannot listen for other nodes on %s: %s".formatted(address, e.getMessage()), e);
            LOG.debug("another program uses {}, so no cluster has a node there", address, e);
            return null;
        }
    }

    private String explain(PeerIdentity other) {
        return """
                %s has no data, but a cluster still has a node at %s: %s
                  if the data of that node is in another directory: start it with --data DIR
                  if the data is on a disk that is not mounted: mount it, and start again
                  to replace the lost node: add --join %s --token TOKEN to this command
                  (`millrace cluster invite` prints the token, on the machine of node %d)
                  in a container: start with an empty volume, while another node of the StatefulSet or of KAFKA_CONTROLLER_QUORUM_VOTERS runs
                  to start a new cluster all the same: choose another port with --listen, and delete %s""".formatted(
                        config.dataDir(),
                        config.clusterListener(),
                        ClusterConflict.describe(other),
                        other.clusterAddress(),
                        other.nodeId(),
                        ClusterConflict.file(config.dataDir()));
    }
}
