package io.millrace.node.startup;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.management.UnixOperatingSystemMXBean;
import io.millrace.broker.BrokerContext;
import io.millrace.client.read.WaitPermits;
import io.millrace.config.ConfigKey;
import io.millrace.config.ConfigValues;
import io.millrace.config.CoordinatorSettings;
import io.millrace.config.DelegationTokenSettings;
import io.millrace.config.DerivedDefaults.HostResources;
import io.millrace.config.HostPort;
import io.millrace.config.LayeredServerConfig;
import io.millrace.config.Listeners;
import io.millrace.config.ServerSettings;
import io.millrace.config.ShareGroupSettings;
import io.millrace.config.TopicSettings;
import io.millrace.coordinator.group.state.ClusterView;
import io.millrace.coordinator.group.state.GroupCoordinatorConfig;
import io.millrace.coordinator.sharestate.ShareCoordinatorConfig;
import io.millrace.coordinator.txn.TxnCoordinatorConfig;
import io.millrace.logdir.ProducerBudget;
import io.millrace.model.metrics.ClientState;
import io.millrace.model.metrics.Metrics;
import io.millrace.net.NetLimits;
import io.millrace.request.login.DelegationTokenSecrets;
import io.millrace.rpc.KeyRing;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/// The configuration of this node: its settings as typed values, read before any other part is created.
///
/// @param logDirs the log directories, the data directory first
/// @param layers  the settings given at startup, and defaults that depend on the machine
/// @param values  the effective values of these layers
public record NodeConfig(
        int nodeId, List<Path> logDirs, Listeners listeners, LayeredServerConfig layers, ConfigValues values) {

    private static final int DEFAULT_OPEN_LOG_FILES = 2_000;
    private static final int MIN_OPEN_LOG_FILES = 100;
    private static final int MAX_OPEN_LOG_FILES = 1_000_000;
    private static final int MIN_HTTP_REQUESTS = 128;
    private static final int MAX_HTTP_REQUESTS = 12_000;
    private static final int MAX_IN_FLIGHT = 256;
    private static final long MIN_EXPIRY_CHECK_MS = 1_000;
    private static final long MAX_RESPONSE_BYTES = 2 << 20;

    /// Longer times mean "never", and would overflow as nanoseconds.
    private static final Duration MAX_TIME = Duration.ofDays(36_500);

    private static final Path PROCESS_LIMITS = Path.of("/proc/self/limits");

    /// @param texts validated settings by name
    public static NodeConfig of(Map<String, String> texts) {
        var values = ConfigValues.of(texts);
        var listeners = Listeners.of(values);
        int cores = Runtime.getRuntime().availableProcessors();
        var resources = new HostResources(
                cores, Runtime.getRuntime().maxMemory(), openFilesLimit(), listeners.isLoopbackOnly(), 1);
        var layers = LayeredServerConfig.of(texts, resources);
        var dataDirs = ServerSettings.dataDirectories(values).stream()
                .map(dir -> Path.of(dir).toAbsolutePath().normalize())
                .distinct()
                .toList();
        return new NodeConfig(ServerSettings.nodeId(values), dataDirs, listeners, layers, layers.values());
    }

    /// The directory with the identity, the keys and the metadata of the node.
    public Path dataDir() {
        return logDirs.getFirst();
    }

    /// A copy with the given node id, whatever the settings say.
    public NodeConfig withNodeId(int newNodeId) {
        if (newNodeId == nodeId) return this;
        var startup = new HashMap<>(layers.startup());
        startup.put(ServerSettings.NODE_ID.name(), Integer.toString(newNodeId));
        var newLayers = new LayeredServerConfig(layers.node(), layers.cluster(), startup, layers.host());
        return new NodeConfig(newNodeId, logDirs, listeners, newLayers, newLayers.values());
    }

    /// Whether the settings contain the node id.
    public boolean hasNodeId() {
        var startup = layers.startup();
        return startup.containsKey(ServerSettings.NODE_ID.name())
                || startup.containsKey(ServerSettings.BROKER_ID.name());
    }

    public int loopCount() {
        return values.get(ServerSettings.NETWORK_THREADS);
    }

    /// The maximum number of open log files in each log directory, together three quarters of the file
    /// descriptors that connections leave over.
    public int maxOpenLogFiles() {
        long maxOpenFiles = openFilesLimit();
        if (maxOpenFiles == 0) return DEFAULT_OPEN_LOG_FILES;
        long available = maxOpenFiles - values.get(ServerSettings.MAX_CONNECTIONS);
        return Math.clamp(available * 3 / 4 / logDirs.size(), MIN_OPEN_LOG_FILES, MAX_OPEN_LOG_FILES);
    }

    /// How much each log directory may leave unwritten in the page cache. With the launcher's heap, all together
    /// take 3% of the memory; Linux begins to write in bulk at 10%.
    public long maxUnwrittenBytes() {
        return Math.clamp(Runtime.getRuntime().maxMemory() / 4 / logDirs.size(), 32L << 20, 1L << 30);
    }

    /// How many requests the REST API may have at once; most of them wait for messages. They take at most a
    /// quarter of the heap, and three fifths of the file descriptors.
    public int maxHttpRequests() {
        long maxOpenFiles = openFilesLimit();
        long heapBytes = Runtime.getRuntime().maxMemory();
        long requests = Math.min(
                heapBytes / 4 / WaitPermits.REQUEST_BYTES, maxOpenFiles == 0 ? Long.MAX_VALUE : maxOpenFiles * 3 / 5);
        return Math.clamp(requests, MIN_HTTP_REQUESTS, MAX_HTTP_REQUESTS);
    }

    /// The number of threads for file I/O that no commit waits for.
    public int fileThreads() {
        return values.get(ServerSettings.IO_THREADS);
    }

    /// Whether records are acknowledged before they are fsynced, unless a topic or a dynamic setting says
    /// otherwise.
    public boolean isPageCacheDefault() {
        return "page-cache".equals(values.text("log.durability"));
    }

    /// The disk space that producers cannot use, in bytes; -1 for the default.
    public long reserveBytes() {
        return values.get(ServerSettings.RESERVE_BYTES);
    }

    /// A new budget for the producers of all logs.
    public ProducerBudget producerBudget(Metrics metrics, long nowNs) {
        var idleTime = Duration.ofMillis(values.get(ServerSettings.PRODUCER_EVICTION_IDLE_MS));
        return new ProducerBudget(
                ClientState.PRODUCERS.budgetBytes(layers.host().maxHeapBytes()), idleTime, metrics, nowNs);
    }

    public String rack() {
        return values.get(ServerSettings.BROKER_RACK);
    }

    /// Whether the settings contain the rack, even an empty one.
    public boolean hasRack() {
        return layers.startup().containsKey(ServerSettings.BROKER_RACK.name());
    }

    /// The address on which other nodes connect, see [Listeners].
    public HostPort clusterListener() {
        return listeners.clusterAddress(values);
    }

    /// The address that is advertised to other nodes, see [Listeners].
    public HostPort advertisedClusterListener() {
        return listeners.advertisedClusterAddress(values);
    }

    /// Whether a listener is on all addresses, and no setting says which host to advertise for it.
    public boolean needsAdvertisedHost() {
        return advertisedClusterListener().host().isEmpty()
                || listeners.advertised().stream()
                        .anyMatch(address -> address.host().isEmpty());
    }

    /// Whether the settings contain the address for other nodes.
    public boolean hasClusterListener() {
        return layers.startup().containsKey(ServerSettings.CLUSTER_LISTEN.name());
    }

    /// Whether the settings contain the address that is advertised to other nodes.
    public boolean hasAdvertisedClusterAddress() {
        return !values.get(ServerSettings.CLUSTER_ADVERTISE).isBlank();
    }

    public Optional<HostPort> httpListener() {
        return Listeners.httpAddress(values);
    }

    /// The maximum size of a decompressed batch.
    public int maxDecompressedBytes() {
        return values.get(TopicSettings.MAX_DECOMPRESSED_BYTES);
    }

    public Duration retentionCheckInterval() {
        return atMostMaxTime(values.get(ServerSettings.RETENTION_CHECK));
    }

    public NetLimits netLimits() {
        return new NetLimits(
                Math.min(values.get(ServerSettings.REQUEST_MAX_BYTES), NetLimits.MAX_FRAME_BYTES),
                values.get(ServerSettings.MAX_CONNECTIONS),
                values.get(ServerSettings.MAX_CONNECTIONS_PER_IP),
                MAX_IN_FLIGHT,
                maxRequestBytesTotal(),
                MAX_RESPONSE_BYTES,
                connectionIdleTimeout());
    }

    /// How many connections per second clients may open, in total.
    public static int maxConnectionRate(ConfigValues values) {
        return Math.max(1, values.get(ServerSettings.MAX_CONNECTION_RATE));
    }

    /// The memory of all requests together; the setting's -1 means that there is no limit.
    private long maxRequestBytesTotal() {
        long configured = values.get(ServerSettings.QUEUED_MAX_BYTES);
        return configured == -1 ? Long.MAX_VALUE : Math.max(configured, NetLimits.MIN_REQUEST_BYTES_TOTAL);
    }

    /// A negative setting means that idle connections are never closed.
    private Duration connectionIdleTimeout() {
        var configured = values.get(ServerSettings.CONNECTION_IDLE);
        if (configured.isNegative()) return MAX_TIME;
        return configured.isZero() ? Duration.ofMillis(1) : atMostMaxTime(configured);
    }

    public static Duration atMostMaxTime(Duration time) {
        return time.compareTo(MAX_TIME) > 0 ? MAX_TIME : time;
    }

    public BrokerContext.RequestLimits requestLimits() {
        return new BrokerContext.RequestLimits(
                values.get(ServerSettings.FETCH_MAX_BYTES),
                values.get(ServerSettings.FETCH_SESSIONS),
                values.get(ShareGroupSettings.MAX_SESSIONS),
                values.get(ServerSettings.DESCRIBE_MAX_PARTITIONS),
                values.get(ServerSettings.DELETE_TOPIC));
    }

    /// The secrets of delegation tokens: from the settings or, without any, from the key of the cluster.
    public DelegationTokenSecrets tokenSecrets(KeyRing keys) {
        return DelegationTokenSettings.secretKey(ConfigValues.of(layers.startup()))
                .map(secret -> secret.isEmpty()
                        ? DelegationTokenSecrets.NONE
                        : DelegationTokenSecrets.of(secret.getBytes(UTF_8)))
                .orElseGet(() -> DelegationTokenSecrets.of(keys));
    }

    public GroupCoordinatorConfig groupConfig() {
        var defaults = GroupCoordinatorConfig.defaults();
        return new GroupCoordinatorConfig(
                new GroupCoordinatorConfig.Sessions(
                        Math.max(1, values.get(CoordinatorSettings.GROUP_MIN_SESSION_MS)),
                        Math.max(1, values.get(CoordinatorSettings.GROUP_MAX_SESSION_MS)),
                        values.get(CoordinatorSettings.GROUP_INITIAL_DELAY_MS),
                        defaults.sessions().newMemberTimeoutMs()),
                new GroupCoordinatorConfig.Sizes(
                        values.get(CoordinatorSettings.GROUP_MAX_SIZE),
                        values.get(CoordinatorSettings.OFFSET_METADATA_MAX_BYTES),
                        defaults.sizes().maxStoredBytes(),
                        defaults.sizes().maxGroups(),
                        GroupCoordinatorConfig.Sizes.classicBytesFor(
                                Runtime.getRuntime().maxMemory())),
                new GroupCoordinatorConfig.Retention(
                        Duration.ofMinutes(values.get(CoordinatorSettings.OFFSETS_RETENTION_MINUTES))
                                .toMillis(),
                        values.get(CoordinatorSettings.OFFSETS_RETENTION_CHECK).toMillis()),
                new GroupCoordinatorConfig.Consumers(
                        times(
                                CoordinatorSettings.CONSUMERS_SESSION_MS,
                                CoordinatorSettings.CONSUMERS_HEARTBEAT_MS,
                                CoordinatorSettings.CONSUMERS_ASSIGNMENT_MS),
                        times(
                                CoordinatorSettings.CONSUMERS_MIN_SESSION_MS,
                                CoordinatorSettings.CONSUMERS_MIN_HEARTBEAT_MS,
                                CoordinatorSettings.CONSUMERS_MIN_ASSIGNMENT_MS),
                        times(
                                CoordinatorSettings.CONSUMERS_MAX_SESSION_MS,
                                CoordinatorSettings.CONSUMERS_MAX_HEARTBEAT_MS,
                                CoordinatorSettings.CONSUMERS_MAX_ASSIGNMENT_MS),
                        values.get(CoordinatorSettings.CONSUMERS_MAX_SIZE),
                        values.get(CoordinatorSettings.CONSUMERS_ASSIGNORS),
                        GroupCoordinatorConfig.Migration.valueOf(values.get(CoordinatorSettings.CONSUMERS_MIGRATION)
                                .toUpperCase(Locale.ROOT))),
                new GroupCoordinatorConfig.ShareGroups(
                        times(
                                ShareGroupSettings.SESSION_MS,
                                ShareGroupSettings.HEARTBEAT_MS,
                                ShareGroupSettings.ASSIGNMENT_MS),
                        times(
                                ShareGroupSettings.MIN_SESSION_MS,
                                ShareGroupSettings.MIN_HEARTBEAT_MS,
                                ShareGroupSettings.MIN_ASSIGNMENT_MS),
                        times(
                                ShareGroupSettings.MAX_SESSION_MS,
                                ShareGroupSettings.MAX_HEARTBEAT_MS,
                                ShareGroupSettings.MAX_ASSIGNMENT_MS),
                        values.get(ShareGroupSettings.MAX_SIZE)),
                values,
                values.get(CoordinatorSettings.OFFSETS_COMMIT_TIMEOUT_MS));
    }

    private ClusterView.Times times(
            ConfigKey<Integer> session, ConfigKey<Integer> heartbeat, ConfigKey<Integer> assignment) {
        return new ClusterView.Times(values.get(session), values.get(heartbeat), values.get(assignment));
    }

    public TxnCoordinatorConfig transactionConfig() {
        var defaults = TxnCoordinatorConfig.defaults();
        int expirationMs = values.get(CoordinatorSettings.TRANSACTIONAL_ID_EXPIRATION_MS);
        long checkEveryMs = Math.clamp(expirationMs / 2, MIN_EXPIRY_CHECK_MS, defaults.checkEveryMs());
        return new TxnCoordinatorConfig(
                values.get(CoordinatorSettings.TRANSACTION_MAX_MS), expirationMs, checkEveryMs, defaults.maxIds());
    }

    public ShareCoordinatorConfig shareConfig() {
        var defaults = ShareCoordinatorConfig.defaults();
        return new ShareCoordinatorConfig(
                values.get(CoordinatorSettings.SHARE_UPDATES_PER_SNAPSHOT),
                defaults.checkEveryMs(),
                defaults.recordsToPrune(),
                defaults.maxStates(),
                defaults.maxBatches(),
                values.get(CoordinatorSettings.SHARE_WRITE_TIMEOUT_MS));
    }

    /// The soft limit on open files; 0 if unknown.
    static long openFilesLimit() {
        try {
            return Files.readAllLines(PROCESS_LIMITS).stream()
                    .filter(line -> line.startsWith("Max open files"))
                    .map(line ->
                            line.substring("Max open files".length()).trim().split("\\s+", 2)[0])
                    .filter(number -> !number.equals("unlimited"))
                    .mapToLong(Long::parseLong)
                    .findFirst()
                    .orElse(0);
        } catch (IOException | NumberFormatException e) {
            // not on Linux; this way takes longer
            return ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
                    ? unix.getMaxFileDescriptorCount()
                    : 0;
        }
    }
}
