package io.millrace.config;

import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/// The server settings, under Kafka's names where Kafka has the same setting. [CoordinatorSettings] has those of
/// the coordinators, [TopicDefaults] the server-wide defaults of topic settings. Kafka's other names are accepted
/// without effect ([SettingRegistry]).
public final class ServerSettings {

    private static final long MIB = 1L << 20;

    // ---- node id and data directory

    public static final ConfigKey<Integer> NODE_ID = ConfigKey.ofInt("node.id", 1)
            .allow(v -> v >= 0, "0 or more")
            .doc("The id of this node in its cluster. A data directory keeps the id it was created with. With a list of"
                    + " peers, it only finds this node in the list, and the cluster assigns the id.")
            .differsFromKafka("a single node needs no id");

    public static final ConfigKey<Integer> BROKER_ID = ConfigKey.ofInt("broker.id", -1)
            .allow(v -> v >= -1, "-1 (as node.id) or more")
            .doc("The former name of node.id.")
            .differsFromKafka("only -1 stands for 'not set'");

    public static final ConfigKey<String> BROKER_RACK = ConfigKey.ofString("broker.rack", "")
            .doc("The rack or availability zone of this node, as reported to clients. If it is not set, the"
                    + " node keeps its previous rack.");

    public static final ConfigKey<List<String>> PROCESS_ROLES = ConfigKey.ofUncheckedList("process.roles")
            .doc("The roles of a new node: `broker` holds replicas, `controller` may vote on the metadata. Both"
                    + " if it is not set. Later starts keep the roles; see process.roles.change.")
            .differsFromKafka("it is optional, and other values are ignored with a warning");

    /// Not a Kafka setting.
    public static final ConfigKey<Boolean> CHANGE_ROLES = ConfigKey.ofBoolean("process.roles.change", false)
            .doc("Whether process.roles also changes the roles of a node that has been started before, and"
                    + " makes a broker in a cluster without dedicated controllers."
                    + " If it is set to false, a new dedicated controller leaves the votes to nodes with both roles.");

    public static final ConfigKey<List<String>> LOG_DIRS = ConfigKey.ofList("log.dirs", "")
            .doc("The log directories, one for each disk. The first is the data directory: it also has the"
                    + " identity and the metadata of the node. If not set, log.dir is used.");

    public static final ConfigKey<List<String>> LOG_DIR = ConfigKey.ofList("log.dir", "data")
            .doc("The data directory. A relative path is relative to the directory the server is started in.")
            .differsFromKafka("/tmp is lost at a reboot");

    /// Not a Kafka setting.
    public static final ConfigKey<Long> RESERVE_BYTES = ConfigKey.ofBytes("log.dir.reserve.bytes", -1)
            .allow(v -> v >= -1, "-1 (as described), or 0 or more bytes")
            .doc("Free disk space to keep in reserve for the data directory. While less is free, produce requests fail "
                    + "with a retriable error; all other requests are served. -1 means 512 MiB plus 2% of the file "
                    + "system, but at most a tenth of it; 0 means no reserve.");

    // ---- listeners

    public static final ConfigKey<List<String>> LISTENERS = ConfigKey.ofList("listeners", "PLAINTEXT://127.0.0.1:9092")
            .doc("The listeners for client connections: a comma-separated list of NAME://HOST:PORT. An empty host"
                    + " means all interfaces; port 0 means any free port.")
            .differsFromKafka("a broker without access control should not be open to the network");

    public static final ConfigKey<List<String>> ADVERTISED_LISTENERS = ConfigKey.ofList("advertised.listeners", "")
            .doc("The addresses that clients connect to, if they differ from the listeners.");

    public static final ConfigKey<String> PROTOCOL_MAP = ConfigKey.ofString(
                    "listener.security.protocol.map",
                    "SASL_SSL:SASL_SSL,PLAINTEXT:PLAINTEXT,SSL:SSL,SASL_PLAINTEXT:SASL_PLAINTEXT")
            .doc("The security protocol of each listener name.");

    public static final ConfigKey<List<String>> CONTROLLER_LISTENERS = ConfigKey.ofList("controller.listener.names", "")
            .doc("Listeners with these names serve no clients; a listed voter listens for other nodes there.");

    public static final ConfigKey<Boolean> INSECURE_OK = ConfigKey.ofBoolean("insecure.ok", false)
            .doc("Whether other machines may reach listeners that have no encryption or no access control.");

    /// Not a Kafka setting.
    public static final ConfigKey<Boolean> VOLATILE_DATA_OK = ConfigKey.ofBoolean("volatile.data.ok", false)
            .doc("Whether a node that other machines reach may keep its data where it is not durable: on tmpfs, in"
                    + " the overlay of a container, or on a file system with nobarrier.");

    /// Not a Kafka setting.
    public static final ConfigKey<List<String>> CERTIFICATE_HOSTS = ConfigKey.ofList("certificate.hosts", "")
            .doc("Further host names and addresses of this node, such as that of a load balancer, for the certificate "
                    + "that it issues to itself.");

    public static final ConfigKey<String> HTTP_LISTEN = ConfigKey.ofString("http.listen", "127.0.0.1:9644")
            .doc("The address for health checks, metrics and the REST API: HOST:PORT, or 'off'. Port 0 means any"
                    + " free port. With listener.name.http.ssl.keystore.location, it uses HTTPS.");

    /// Not a Kafka setting.
    public static final ConfigKey<String> MONITORING_LISTEN = ConfigKey.ofString("monitoring.listen", "off")
            .doc("A second address that serves only health checks and metrics, without TLS: HOST:PORT, or 'off'.");

    /// Not a Kafka setting.
    public static final ConfigKey<String> MONITORING_TOKEN = ConfigKey.ofPassword("monitoring.token")
            .doc(
                    "The bearer token that /metrics requires on both HTTP ports. If it is not set, everybody who can connect"
                            + " reads the metrics, which have the names of topics and groups.");

    /// Not a Kafka setting.
    public static final ConfigKey<Boolean> HTTP_INSECURE_OK = ConfigKey.ofBoolean("http.insecure.ok", false)
            .doc("Whether other machines may reach http.listen without TLS or client certificates. Everybody there can "
                    + "read the metrics. Messages still need a login if Kafka clients do, but without TLS the password "
                    + "is not encrypted.");

    /// Not a Kafka setting.
    public static final ConfigKey<Boolean> HTTP_ANONYMOUS_OK = ConfigKey.ofBoolean("http.anonymous.ok", false)
            .doc("Whether HTTP clients that can reach a listener without logins need no login, although another "
                    + "listener asks for one. Behind a proxy on this machine, that is true of every client.");

    /// Not a Kafka setting.
    public static final ConfigKey<String> CLUSTER_LISTEN = ConfigKey.ofString("cluster.listen", "")
            .doc("The address for connections from other nodes: HOST:PORT. If not set, the host of the first"
                    + " listener with the next port, such as 127.0.0.1:9093.");

    /// Not a Kafka setting.
    public static final ConfigKey<String> CLUSTER_ADVERTISE = ConfigKey.ofString("cluster.advertise", "")
            .doc("The address that other nodes connect to, if it differs from cluster.listen.");

    /// Not a Kafka setting.
    public static final ConfigKey<Boolean> AWAIT_SECOND_NODE = ConfigKey.ofBoolean("cluster.await.second.node", false)
            .doc("Whether a new cluster serves clients only once a second node has joined. Then a first node that"
                    + " has lost its disk takes no records for a new cluster while the other nodes are down."
                    + " A new node with a list of other nodes turns this on, unless it is set.");

    // ---- network limits

    public static final ConfigKey<Integer> NETWORK_THREADS = ConfigKey.ofInt("num.network.threads", 1)
            .allow(v -> v >= 1 && v <= 1024, "between 1 and 1024")
            .doc("The number of event loops. Each serves a share of the connections and partitions.")
            .derived("one per core")
            .differsFromKafka("should not need manual tuning");

    public static final ConfigKey<Integer> IO_THREADS = ConfigKey.ofInt("num.io.threads", 2)
            .allow(v -> v >= 1 && v <= 1024, "between 1 and 1024")
            .doc("The number of threads for blocking disk I/O.")
            .derived("one per core, from 2 to 8")
            .differsFromKafka("should not need manual tuning");

    public static final ConfigKey<Integer> REQUEST_MAX_BYTES = ConfigKey.ofInt(
                    "socket.request.max.bytes", (int) (100 * MIB))
            .allow(v -> v >= 1, "1 or more bytes")
            .doc(
                    "The maximum size of a client's request. The connection is closed when a request is larger, or when it takes"
                            + " more than 64 MiB of memory once it is parsed, without records.");

    public static final ConfigKey<Long> QUEUED_MAX_BYTES = ConfigKey.ofBytes("queued.max.request.bytes", 16 * MIB)
            .allow(v -> v == -1 || v >= 1, "-1 (no limit), or 1 or more bytes")
            .doc("The maximum memory of all requests of clients together, at least 4 MiB. At the limit, the server"
                    + " stops reading from them. Replication has as much again, and Raft, heartbeats and other"
                    + " requests of nodes have a quarter.")
            .derived("a tenth of the memory, at least 16 MiB")
            .differsFromKafka("without a limit, requests can take the whole heap");

    public static final ConfigKey<Integer> MAX_CONNECTIONS = ConfigKey.ofInt("max.connections", 10_000)
            .allow(v -> v >= 1, "1 or more")
            .doc("The maximum number of connections. Further connections replace connections of clients that"
                    + " have not logged in, or have sent no request; if there are none, they are closed.")
            .derived("10000, or half of the system's limit of open files if that is less")
            .differsFromKafka("one faulty client must not exhaust the server");

    public static final ConfigKey<Integer> MAX_CONNECTIONS_PER_IP = ConfigKey.ofInt("max.connections.per.ip", 9_000)
            .allow(v -> v >= 1, "1 or more")
            .doc("The maximum number of connections from one address; further connections are closed.")
            .derived("nine tenths of the default of max.connections")
            .differsFromKafka("one faulty client must not lock out the others");

    public static final ConfigKey<Integer> MAX_CONNECTION_RATE = ConfigKey.ofInt(
                    "max.connection.creation.rate", Integer.MAX_VALUE)
            .allow(v -> v >= 0, "0 or more")
            .doc("The maximum number of connections that clients can open in a second; further connections"
                    + " wait. 0 counts as 1.");

    public static final ConfigKey<Duration> CONNECTION_IDLE = ConfigKey.ofMillis(
                    "connections.max.idle.ms", Duration.ofMinutes(10))
            .doc("Connections that are idle for this long are closed; a negative number means never.");

    public static final ConfigKey<Integer> FETCH_MAX_BYTES = ConfigKey.ofInt("fetch.max.bytes", (int) (55 * MIB))
            .allow(v -> v >= 1024, "1024 (1 KiB) or more bytes")
            .doc("The maximum size of a fetch response, whatever the client requests.");

    public static final ConfigKey<Integer> FETCH_SESSIONS = ConfigKey.ofInt(
                    "max.incremental.fetch.session.cache.slots", 1_000)
            .allow(v -> v >= 0, "0 or more")
            .doc("The maximum number of cached fetch sessions.");

    public static final ConfigKey<Integer> DESCRIBE_MAX_PARTITIONS = ConfigKey.ofInt(
                    "max.request.partition.size.limit", 2_000)
            .allow(v -> v >= 1, "1 or more")
            .doc("The maximum number of partitions in a DescribeTopicPartitions response; the client requests the"
                    + " rest.");

    // ---- the cluster

    public static final ConfigKey<Integer> ELECTION_TIMEOUT_MS = ConfigKey.ofInt(
                    "controller.quorum.election.timeout.ms", 1_000)
            .allow(v -> v >= 0, "0 or more milliseconds")
            .doc("For how long the voters wait at most for a silent controller before they elect another; from"
                    + " 200 ms to a minute. While their messages are late, they wait up to eight times as long. A"
                    + " controller whose process has ended is replaced at once.");

    /// Not a Kafka setting. Kafka's `broker.session.timeout.ms` is ignored: its values suit slower heartbeats.
    ///
    /// The default is also the minimum, on which the leaders of all releases rely.
    public static final ConfigKey<Duration> SESSION_TIMEOUT = ConfigKey.ofMillis(
                    "cluster.session.timeout.ms", Duration.ofMillis(2_500))
            .allow(v -> v.toMillis() >= 2_500 && v.toMillis() <= 3_600_000, "2500 to 3600000 milliseconds")
            .doc("The controller fences a node that has sent no heartbeat for this long. A node whose process has"
                    + " ended is fenced at once. A higher value delays demotions by as much.");

    /// Not a Kafka setting.
    public static final ConfigKey<Duration> DELAY_LOG_RETENTION = ConfigKey.ofMillis(
                    "delivery.log.retention.ms", Duration.ofMinutes(10))
            .allow(v -> v.toMillis() >= 1_000 && v.toMillis() <= 3_600_000, "1000 to 3600000 milliseconds")
            .doc("How long __delayed_records keeps a record at least. If a producer retries a delayed record later than"
                    + " that, after a change of the leader, the record can be delivered twice.");

    /// Not a Kafka setting.
    public static final ConfigKey<Boolean> LEADERSHIP_ALLOWED = ConfigKey.ofBoolean("leadership.allowed", true)
            .doc("Whether a node may lead partitions. Set it to false for a running node to drain it: leadership"
                    + " moves to other nodes, except where no other replica can lead. It can only be set"
                    + " dynamically, and has no effect in the startup configuration.");

    public static final ConfigKey<List<String>> CORDONED_LOG_DIRS = ConfigKey.ofList("cordoned.log.dirs", "")
            .doc("With the value *, a node gets no new replicas, and keeps its current replicas. `millrace node"
                    + " cordon` sets it. Other values have no effect: nodes are cordoned as a whole. It can only"
                    + " be set dynamically, and has no effect in the startup configuration.");

    /// Not a Kafka setting.
    public static final ConfigKey<String> REPLICAS_MOVE_TO = ConfigKey.ofString("replicas.move.to", "")
            .allow(v -> v.matches("|any|any-or-none|[0-9]{1,9}"), "any, any-or-none, the id of a node, or nothing")
            .doc("Where all replicas of a node move, so that it becomes empty: to the node with this id, or"
                    + " with `any` to the nodes that have the fewest. With `any-or-none`, a partition that all other"
                    + " nodes have gets one replica less. The node gets no new replicas. `millrace node remove`,"
                    + " `node replace`, `node drain --replicas` and `node pre-stop` set it. It can only be set"
                    + " dynamically, for one node.");

    /// Not a Kafka setting.
    public static final ConfigKey<Boolean> BALANCE = ConfigKey.ofBoolean("cluster.balance", true)
            .doc("Whether the cluster moves replicas automatically: to create missing replicas, and to even"
                    + " out the nodes.");

    /// Not a Kafka setting.
    public static final ConfigKey<Duration> BALANCE_GRACE = ConfigKey.ofMillis(
                    "cluster.balance.grace.ms", Duration.ofMinutes(30))
            .allow(v -> !v.isNegative(), "0 or more milliseconds")
            .doc("When a node has been down for this long, its replicas are recreated on other nodes.");

    /// Not a Kafka setting.
    public static final ConfigKey<Integer> BALANCE_MOVES = ConfigKey.ofInt("cluster.balance.moves", 20)
            .allow(v -> v >= 1 && v <= 1_000, "between 1 and 1000")
            .doc("How many partitions the cluster moves at the same time; five times as many if they have at most"
                    + " 16 MiB to copy. replica.catchup.bytes.per.second limits the bytes that each node copies.");

    // ---- topics

    public static final ConfigKey<Boolean> AUTO_CREATE_TOPICS = ConfigKey.ofBoolean("auto.create.topics.enable", true)
            .doc("Whether a topic is created when a client first uses it.");

    public static final ConfigKey<Integer> NUM_PARTITIONS = ConfigKey.ofInt("num.partitions", 1)
            .allow(v -> v >= 1 && v <= 100_000, "between 1 and 100000")
            .doc("The number of partitions of a new topic, if the client does not specify it.")
            .differsFromKafka("a topic cannot have more");

    public static final ConfigKey<Integer> REPLICATION_FACTOR = ConfigKey.ofInt("default.replication.factor", 1)
            .allow(v -> v >= 1 && v <= Short.MAX_VALUE, "between 1 and 32767")
            .doc("The replication factor of a new topic, if the client does not specify it.")
            .derived("the number of nodes, at most 3")
            .differsFromKafka("a topic without redundancy should be a deliberate choice");

    public static final ConfigKey<Boolean> DELETE_TOPIC =
            ConfigKey.ofBoolean("delete.topic.enable", true).doc("Whether topics may be deleted.");

    public static final ConfigKey<Duration> RETENTION_CHECK = ConfigKey.ofMillis(
                    "log.retention.check.interval.ms", Duration.ofMinutes(5))
            .allow(v -> v.toMillis() >= 1, "1 or more milliseconds")
            .doc("How often logs are checked for segments to delete.");

    public static final ConfigKey<Integer> PRODUCER_EXPIRATION_MS = ConfigKey.ofInt(
                    "producer.id.expiration.ms", 86_400_000)
            .allow(v -> v >= 1, "1 or more milliseconds")
            .doc("The state of a producer that has not written to a partition for this long is deleted there.");

    public static final ConfigKey<Integer> PRODUCER_EVICTION_IDLE_MS = ConfigKey.ofInt(
                    "producer.id.eviction.idle.ms", 360_000)
            .allow(v -> v >= 1, "1 or more milliseconds")
            .doc("When the memory for producers runs short, their state is deleted after this time already. It should"
                    + " be at least their delivery.timeout.ms.");

    // ---- compaction

    public static final ConfigKey<Boolean> CLEANER = ConfigKey.ofBoolean("log.cleaner.enable", true)
            .doc("Whether topics with cleanup.policy=compact are compacted.");

    public static final ConfigKey<Duration> CLEANER_BACKOFF = ConfigKey.ofMillis(
                    "log.cleaner.backoff.ms", Duration.ofSeconds(15))
            .allow(v -> !v.isNegative(), "0 or more milliseconds")
            .doc("How long to wait before checking for logs to compact, after there was none.");

    public static final ConfigKey<Long> CLEANER_KEY_MAP_BYTES = ConfigKey.ofBytes(
                    "log.cleaner.dedupe.buffer.size", 32 * MIB)
            .allow(v -> v >= MIB && v <= 16_384 * MIB, "between 1048576 (1 MiB) and 17179869184 (16 GiB) bytes")
            .doc("The maximum memory of the key map during compaction, with 24 bytes per key. A log with more keys is "
                    + "compacted in several passes. One compaction runs at a time.")
            .differsFromKafka("a small server should run with a small heap; 32 MiB hold more than a million keys");

    public static final ConfigKey<Double> CLEANER_LOAD_FACTOR = ConfigKey.ofDouble(
                    "log.cleaner.io.buffer.load.factor", 0.9)
            .allow(v -> v > 0 && v <= 0.95, "more than 0, at most 0.95")
            .doc("How full the key map may get; the fuller it is, the slower.")
            .differsFromKafka("without free slots, every lookup scans the whole map");

    public static final ConfigKey<Double> CLEANER_RATE = ConfigKey.ofDouble(
                    "log.cleaner.io.max.bytes.per.second", Double.MAX_VALUE)
            .allow(v -> v >= 1024, "1024 (1 KiB) or more bytes")
            .doc("The maximum number of bytes that compaction reads from the disks per second. It works in steps of"
                    + " about 256 KiB and "
                    + "pauses after each for at least as long as the step took. So even without this limit it uses at "
                    + "most half of a core or of the disk, and less when they are busy.")
            .differsFromKafka("with a lower limit, compaction would never finish");

    public static final ConfigKey<Integer> CLEANER_THREADS = ConfigKey.ofInt("log.cleaner.threads", 1)
            .allow(v -> v >= 0, "0 or more")
            .doc("One log is compacted at a time, by the threads of num.io.threads.")
            .withoutEffect();

    public static final ConfigKey<Integer> CLEANER_IO_BUFFER = ConfigKey.ofInt("log.cleaner.io.buffer.size", 512 * 1024)
            .allow(v -> v >= 0, "0 or more bytes")
            .doc("Compaction uses its own buffers.")
            .withoutEffect();

    // ---- scrubbing: verifying stored data

    /// Not a Kafka setting.
    public static final ConfigKey<Long> SCRUB_RATE = ConfigKey.ofBytes("log.scrub.bytes.per.second", 8 * MIB)
            .allow(v -> v >= 0, "0 (off), or 1 or more bytes")
            .doc("The maximum number of bytes per second that are read from disk, bypassing the page cache, to"
                    + " verify the checksums of closed segments. Corrupt data is quarantined, and the rest is"
                    + " served. 0 disables verification.");

    /// Not a Kafka setting.
    public static final ConfigKey<Duration> SCRUB_INTERVAL = ConfigKey.ofMillis(
                    "log.scrub.interval.ms", Duration.ofDays(7))
            .allow(v -> !v.isNegative(), "0 or more milliseconds")
            .doc("The minimum time between the starts of two full verification passes.");

    // ---- replication

    public static final ConfigKey<Duration> LAG_TIME = ConfigKey.ofMillis(
                    "replica.lag.time.max.ms", Duration.ofSeconds(10))
            .doc("A replica that has not caught up with its leader for this long is removed from the ISR.")
            .differsFromKafka("producers with acks=all wait for it during this time");

    /// Not a Kafka setting.
    public static final ConfigKey<Duration> PARTITION_IDLE = ConfigKey.ofMillis(
                    "partition.idle.ms", Duration.ofSeconds(10))
            .allow(v -> v.toMillis() >= -1, "-1, or 0 or more milliseconds")
            .doc("A partition without traffic for this long goes dormant: its log is closed until it is needed."
                    + " With -1, the node keeps all its logs open.");

    /// Not a Kafka setting.
    public static final ConfigKey<Long> LAG_BYTES = ConfigKey.ofBytes("replica.lag.max.bytes", 256 * MIB)
            .allow(v -> v >= 1, "1 or more bytes")
            .doc("A replica that lags behind its leader by more than this many bytes is removed from the ISR, even"
                    + " before replica.lag.time.max.ms.");

    /// Not a Kafka setting.
    public static final ConfigKey<Long> CATCH_UP_RATE = ConfigKey.ofBytes("replica.catchup.bytes.per.second", 64 * MIB)
            .allow(v -> v >= 0, "0 (no limit), or 1 or more bytes")
            .doc("The maximum number of bytes per second that a node replicates for partitions where it is not in"
                    + " sync, so that catching up does not slow down other partitions. Reassigned partitions count"
                    + " too. As many records as producers write to these partitions meanwhile are replicated in"
                    + " addition.");

    public static final ConfigKey<Long> FOLLOWER_THROTTLED_RATE = throttledRate(
            "follower.replication.throttled.rate",
            "that this node copies from other nodes for the replicas in follower.replication.throttled.replicas");

    public static final ConfigKey<Long> LEADER_THROTTLED_RATE = throttledRate(
            "leader.replication.throttled.rate",
            "that another node copies from this one for the partitions in leader.replication.throttled.replicas");

    /// Every server setting that is defined here, including the defaults of topic settings.
    public static final List<ConfigKey<?>> ALL = Stream.of(
                    List.<ConfigKey<?>>of(
                            NODE_ID,
                            BROKER_ID,
                            BROKER_RACK,
                            PROCESS_ROLES,
                            CHANGE_ROLES,
                            LOG_DIRS,
                            LOG_DIR,
                            RESERVE_BYTES,
                            LISTENERS,
                            ADVERTISED_LISTENERS,
                            PROTOCOL_MAP,
                            CONTROLLER_LISTENERS,
                            INSECURE_OK,
                            VOLATILE_DATA_OK,
                            CERTIFICATE_HOSTS,
                            HTTP_LISTEN,
                            HTTP_INSECURE_OK,
                            HTTP_ANONYMOUS_OK,
                            MONITORING_LISTEN,
                            MONITORING_TOKEN,
                            CLUSTER_LISTEN,
                            CLUSTER_ADVERTISE,
                            AWAIT_SECOND_NODE,
                            PeerSettings.VOTERS,
                            PeerSettings.BOOTSTRAP_SERVERS,
                            NETWORK_THREADS,
                            IO_THREADS,
                            REQUEST_MAX_BYTES,
                            QUEUED_MAX_BYTES,
                            MAX_CONNECTIONS,
                            MAX_CONNECTIONS_PER_IP,
                            MAX_CONNECTION_RATE,
                            CONNECTION_IDLE,
                            FETCH_MAX_BYTES,
                            FETCH_SESSIONS,
                            DESCRIBE_MAX_PARTITIONS,
                            ELECTION_TIMEOUT_MS,
                            SESSION_TIMEOUT,
                            DELAY_LOG_RETENTION,
                            LEADERSHIP_ALLOWED,
                            CORDONED_LOG_DIRS,
                            REPLICAS_MOVE_TO,
                            BALANCE,
                            BALANCE_GRACE,
                            BALANCE_MOVES,
                            AUTO_CREATE_TOPICS,
                            NUM_PARTITIONS,
                            REPLICATION_FACTOR,
                            DELETE_TOPIC,
                            RETENTION_CHECK,
                            PRODUCER_EXPIRATION_MS,
                            PRODUCER_EVICTION_IDLE_MS,
                            CLEANER,
                            CLEANER_BACKOFF,
                            CLEANER_KEY_MAP_BYTES,
                            CLEANER_LOAD_FACTOR,
                            CLEANER_RATE,
                            CLEANER_THREADS,
                            CLEANER_IO_BUFFER,
                            SCRUB_RATE,
                            SCRUB_INTERVAL,
                            LAG_TIME,
                            LAG_BYTES,
                            PARTITION_IDLE,
                            OutageSettings.RESTART_WAIT,
                            OutageSettings.RESTORED,
                            CATCH_UP_RATE,
                            FOLLOWER_THROTTLED_RATE,
                            LEADER_THROTTLED_RATE),
                    DemotionSettings.ALL,
                    TlsSettings.ALL,
                    SaslSettings.ALL,
                    AccessSettings.ALL,
                    OidcSettings.ALL,
                    DelegationTokenSettings.ALL,
                    ObjectStoreSettings.ALL,
                    TelemetrySettings.ALL,
                    CoordinatorSettings.ALL,
                    ShareGroupSettings.ALL,
                    StreamsGroupSettings.DEFAULTS,
                    List.<ConfigKey<?>>of(StreamsGroupSettings.MAX_SIZE),
                    DeadLetterSettings.SERVER_KEYS,
                    GroupSettingRanges.SERVER_KEYS,
                    TopicDefaults.ALL)
            .<ConfigKey<?>>flatMap(List::stream)
            .toList();

    /// Groups of settings with the same meaning, highest precedence first. When an upper layer (such as `--set`)
    /// sets one of them, the others are ignored in the layers below.
    public static final List<List<String>> SYNONYMS = List.of(
            List.of("node.id", "broker.id"),
            List.of("log.dirs", "log.dir"),
            List.of("log.retention.ms", "log.retention.minutes", "log.retention.hours"),
            List.of("log.roll.ms", "log.roll.hours"),
            List.of("log.roll.jitter.ms", "log.roll.jitter.hours"),
            List.of("delegation.token.secret.key", "delegation.token.master.key"));

    private ServerSettings() {}

    private static ConfigKey<Long> throttledRate(String name, String what) {
        return ConfigKey.ofBytes(name, Long.MAX_VALUE)
                .allow(v -> v >= 0, "0 or more bytes")
                .doc("The maximum number of bytes per second " + what
                        + ". In-sync replicas are never throttled. For these replicas it replaces "
                        + "replica.catchup.bytes.per.second.");
    }

    /// The id of this node: `node.id`, else `broker.id`, else the default.
    public static int nodeId(ConfigValues values) {
        if (!values.isSet(NODE_ID.name())) {
            int brokerId = values.get(BROKER_ID);
            if (brokerId >= 0) return brokerId;
        }
        return values.get(NODE_ID);
    }

    /// The election timeout of the voters, within the range that has an effect.
    public static Duration electionTimeout(ConfigValues values) {
        return Duration.ofMillis(Math.clamp(values.get(ELECTION_TIMEOUT_MS), 200, 60_000));
    }

    /// The data directories: `log.dirs`, else `log.dir`; at least one.
    public static List<String> dataDirectories(ConfigValues values) {
        var directories = values.get(LOG_DIRS);
        return directories.isEmpty() ? values.get(LOG_DIR) : directories;
    }
}
