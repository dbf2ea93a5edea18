package io.millrace.dist;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The module structure as data: the layer of each module, and what only some modules may refer to.
///
/// A module may depend on modules in lower layers, not on others in its own layer or above. [#SAME_LAYER] and
/// [#FORBIDDEN] list the exceptions in either direction. ARCHITECTURE.md draws the same structure.
final class ModuleRules {

    private static final String PRODUCT = "io/millrace/";

    /// Every module and its layer.
    static final Map<String, Integer> LAYERS = Map.ofEntries(
            Map.entry("model", 0),
            Map.entry("config", 0),
            Map.entry("checker", 0),
            Map.entry("wire", 0),
            Map.entry("json", 0),
            Map.entry("certificate", 0),
            Map.entry("disk", 1),
            Map.entry("logdir", 1),
            Map.entry("log", 1),
            Map.entry("net", 1),
            Map.entry("store", 1),
            Map.entry("metadata", 1),
            Map.entry("coordinator", 1),
            Map.entry("registry", 1),
            Map.entry("rpc", 2),
            Map.entry("replica", 2),
            Map.entry("quorum", 2),
            Map.entry("client", 2),
            Map.entry("tiering", 3),
            Map.entry("link", 3),
            Map.entry("request", 3),
            Map.entry("queue", 3),
            Map.entry("broker", 3),
            Map.entry("http", 3),
            Map.entry("node", 4),
            Map.entry("cli", 4),
            Map.entry("sim", 4),
            Map.entry("dist", 4));

    /// Allowed although both modules are in the same layer.
    private static final Map<String, Set<String>> SAME_LAYER = Map.ofEntries(
            Map.entry("config", Set.of("model")),
            Map.entry("wire", Set.of("model")),
            Map.entry("certificate", Set.of("model")),
            Map.entry("logdir", Set.of("disk")),
            Map.entry("log", Set.of("disk", "logdir")),
            Map.entry("replica", Set.of("rpc")),
            Map.entry("quorum", Set.of("rpc")),
            Map.entry("queue", Set.of("request")),
            Map.entry("tiering", Set.of("request", "queue")),
            Map.entry("link", Set.of("request", "queue")),
            Map.entry("broker", Set.of("request", "queue", "tiering", "link")),
            Map.entry("sim", Set.of("node")));

    /// Forbidden although the other module is in a lower layer.
    private static final Map<String, Set<String>> FORBIDDEN = Map.ofEntries(
            Map.entry("disk", Set.of("wire")),
            Map.entry("logdir", Set.of("wire")),
            Map.entry("log", Set.of("wire")),
            Map.entry("net", Set.of("wire")),
            Map.entry("rpc", Set.of("disk", "logdir", "log", "metadata", "coordinator")),
            Map.entry("replica", Set.of("coordinator")),
            Map.entry("quorum", Set.of("logdir", "log")),
            Map.entry("http", Set.of("disk", "logdir", "log", "replica")),
            Map.entry("client", without(LAYERS.keySet(), Set.of("model", "config", "wire", "metadata"))),
            Map.entry(
                    "cli",
                    without(
                            LAYERS.keySet(),
                            Set.of(
                                    "model",
                                    "config",
                                    "wire",
                                    "json",
                                    "certificate",
                                    "disk",
                                    "logdir",
                                    "registry",
                                    "client"))),
            Map.entry("sim", Set.of("http", "cli")),
            Map.entry("dist", without(LAYERS.keySet(), Set.of("dist"))));

    /// Modules whose classes are public only because they have several packages: other modules may refer to these
    /// types and what is nested in them.
    private static final Map<String, Set<String>> EXPORTED = Map.of(
            "broker",
            Set.of(
                    "io/millrace/broker/ApiTable",
                    "io/millrace/broker/BrokerContext",
                    "io/millrace/broker/CertificateFrameHandler",
                    "io/millrace/broker/InProcessConnection",
                    "io/millrace/broker/KafkaFrameHandler",
                    "io/millrace/broker/SaslFrameHandler",
                    "io/millrace/broker/UserRequestHandler",
                    "io/millrace/broker/audit/AuditLog",
                    "io/millrace/broker/group/GroupCoordinator",
                    "io/millrace/broker/group/QueueTopicRecorder",
                    "io/millrace/broker/security/ExpiredTokenDeletion",
                    "io/millrace/broker/security/OwnerGroups",
                    "io/millrace/broker/txn/TransactionCoordinator"));

    /// Modules of state machines and rules, without I/O, clock, threads or randomness; `model` is one, too.
    private static final Set<String> DETERMINISTIC =
            Set.of("model", "config", "json", "metadata", "coordinator", "registry");

    /// Modules that may refer to [#KAFKA_TYPES] only, and to nothing else of kafka-clients.
    private static final Set<String> WITHOUT_KAFKA_CLIENTS = Set.of(
            "model",
            "config",
            "json",
            "disk",
            "logdir",
            "log",
            "net",
            "metadata",
            "coordinator",
            "registry",
            "replica",
            "quorum",
            "dist");

    private static final Set<String> KAFKA_TYPES =
            Set.of("org/apache/kafka/common/Uuid", "org/apache/kafka/common/protocol/Errors");

    private static final Pattern VAGUE_NAME = Pattern.compile("(Manager|Helper|Impl|Service|Base|Utils?)$");

    /// I/O, clocks, threads and randomness, which deterministic modules must not refer to. A name that ends in `/`
    /// is a package and all below it, one that ends in `*` a prefix, any other a class and what is nested in it.
    private static final List<String> SIDE_EFFECTS = List.of(
            "java/net/",
            "java/nio/channels/",
            "java/nio/file/",
            "java/io/",
            "java/util/concurrent/",
            "java/util/Timer",
            "java/util/TimerTask",
            "java/util/Random",
            "java/util/SplittableRandom",
            "java/util/random/",
            "java/security/",
            "java/time/Clock",
            "java/time/InstantSource",
            "java/lang/Thread*",
            "java/lang/ScopedValue",
            "java/lang/Process*",
            "java/lang/Runtime",
            "java/lang/management/",
            "java/lang/foreign/",
            "org/slf4j/");

    /// Types in the packages above that only use memory.
    private static final Set<String> IN_MEMORY = Set.of(
            "java/io/StringWriter",
            "java/io/Writer",
            "java/io/ByteArrayOutputStream",
            "java/io/OutputStream",
            "java/io/IOException",
            "java/io/UncheckedIOException",
            "java/security/MessageDigest",
            "java/security/NoSuchAlgorithmException");

    /// Members with side effects in classes that are allowed otherwise.
    private static final Set<String> SIDE_EFFECT_MEMBERS = Set.of(
            "java/lang/Math#random",
            "java/time/Instant#now",
            "java/time/LocalDate#now",
            "java/time/LocalTime#now",
            "java/time/LocalDateTime#now",
            "java/time/OffsetDateTime#now",
            "java/time/ZonedDateTime#now",
            "java/time/ZoneId#systemDefault",
            "java/util/UUID#randomUUID",
            "java/util/Collections#shuffle",
            "java/util/Collection#parallelStream",
            "java/util/List#parallelStream",
            "java/util/Set#parallelStream",
            "java/lang/Object#wait",
            "java/lang/Object#notify",
            "java/lang/Object#notifyAll",
            "org/apache/kafka/common/Uuid#randomUuid");

    /// Libraries, and parts of the JDK, that only these modules or packages (`module/package`) may refer to.
    private static final Map<String, Set<String>> ALLOWED_IN = Map.ofEntries(
            Map.entry("org/apache/ratis/", Set.of("quorum/ratis")),
            Map.entry("io/millrace/checker/", Set.of("checker", "sim")),
            Map.entry("java/nio/channels/Selector", Set.of("net")),
            Map.entry("java/nio/channels/SelectionKey", Set.of("net")),
            Map.entry("java/nio/channels/SocketChannel", Set.of("net", "http/server")),
            Map.entry("java/nio/channels/ServerSocketChannel", Set.of("net", "http/server")),
            Map.entry("javax/net/ssl/SSLEngine", Set.of("net", "node", "http")),
            Map.entry(
                    "java/nio/channels/FileChannel",
                    Set.of("disk", "store", "quorum", "node", "cli", "dist", "certificate")),
            Map.entry("java/nio/channels/FileLock", Set.of("disk", "quorum", "node", "cli", "dist")),
            Map.entry(
                    "java/nio/file/Files",
                    Set.of(
                            "disk",
                            "store",
                            "quorum",
                            "node",
                            "cli",
                            "dist",
                            "certificate",
                            "model/system",
                            "wire/library",
                            "client/provider",
                            "link/connection/kerberos")),
            Map.entry("java/io/File", Set.of("disk", "quorum", "node", "cli", "dist")),
            Map.entry("java/io/RandomAccessFile", Set.of()),
            Map.entry("java/lang/foreign/", Set.of("disk", "model/system")),
            Map.entry("com/sun/net/httpserver/", Set.of("http")),
            Map.entry("com/google/re2j/", Set.of("coordinator", "registry/jsonschema/pattern")),
            Map.entry("org/eclipse/jetty/", Set.of("http/server")),
            Map.entry("io/prometheus/", Set.of("http")),
            Map.entry(
                    "tools/jackson/",
                    Set.of("json", "http/rest/message", "cli/records", "registry/jsonschema", "dist/packaging")),
            Map.entry("org/apache/avro/", Set.of("registry/avro")),
            Map.entry("com/google/protobuf/", Set.of("registry/protobuf")),
            Map.entry("com/squareup/", Set.of("registry/protobuf")),
            Map.entry(
                    "com/networknt/",
                    Set.of("registry/jsonschema", "registry/jsonschema/compatibility", "registry/jsonschema/pattern")),
            Map.entry("kotlin/", Set.of("registry/protobuf")),
            Map.entry("com/rabbitmq/", Set.of("link/bridge/amqp")),
            Map.entry("com/nimbusds/", Set.of("node/token", "node/sso")),
            Map.entry("org/bouncycastle/", Set.of("certificate/bouncycastle")),
            Map.entry("software/amazon/", Set.of("store/s3", "link/connection/iam")),
            Map.entry("org/apache/hc/", Set.of("store/s3", "store/azure")),
            Map.entry("com/azure/", Set.of("store/azure")),
            Map.entry("com/microsoft/aad/", Set.of("store/azure")),
            Map.entry("reactor/", Set.of("store/azure")),
            Map.entry("de/siegmar/fastcsv/", Set.of("cli/csv")),
            Map.entry("org/snakeyaml/", Set.of("cli/apply")),
            Map.entry("picocli/", Set.of("cli")),
            Map.entry("org/apache/commons/compress/", Set.of("dist/packaging")),
            Map.entry("org/tinylog/", Set.of("cli")));

    /// The only classes that may read the settings of a topic itself, which lack the inherited defaults. Others ask
    /// a `TopicPolicy`, or `ClusterImage.ownPolicy`.
    static final Set<String> OWN_TOPIC_SETTINGS_READERS = Set.of(
            // it tells a chosen retention from a default
            "replica/UnfinishedJobs",
            // they store, list, copy or compare them
            "broker/admin/AlterConfigsHandlers",
            "broker/admin/NamedResourceCheck",
            "broker/admin/SettingListing",
            "client/deadletter/DeadLetterCount",
            "link/sync/ForwardedCreation",
            "metadata/controller/AdoptedTopics",
            "metadata/controller/BalancingMoves",
            "metadata/controller/ConfigChanges",
            "metadata/controller/FollowedTopics",
            "metadata/controller/MirrorCreation",
            "metadata/controller/MirrorSettings",
            "metadata/controller/OwnerRules",
            "metadata/controller/ReplicationFactorChange",
            "metadata/image/ClusterImageBuilder",
            "queue/sharestate/DeadLetterTopics",
            "quorum/ReplicaRemovals",
            "tiering/backup/SavedTopics",
            "tiering/restore/MergedSettings",
            "tiering/restore/TopicRebuild",
            // they put them on top of the defaults
            "metadata/controller/NodeRules",
            "metadata/controller/SplitRules",
            "metadata/controller/TopicSettingRules",
            "metadata/image/ClusterImage",
            "metadata/image/MinInSyncReplicas",
            "node/cluster/StartPlan",
            "node/partition/DecompressionLimit",
            "request/EffectiveConfig",
            "tiering/restore/TopicSource",
            // they need a value that no default can change
            "http/schemas/SchemaStore",
            "replica/ReplicaTiers",
            "replica/fetch/CatchUpThrottle",
            // they check the product, and must not share its mistakes
            "sim/cluster/InvariantChecker",
            "sim/cluster/TieringChecker");

    /// Packages of a library in which a module has a class of its own that replaces the library's.
    private static final Map<String, String> REPLACED_PACKAGES = Map.of(
            "org/apache/ratis/util/",
            "quorum",
            "org/apache/ratis/server/impl/",
            "quorum",
            "org/apache/ratis/server/leader/",
            "quorum");

    /// Modules that the simulator runs on one thread: the same seed must give the same run.
    private static final Set<String> SIMULATED = Set.of(
            "model",
            "config",
            "json",
            "wire",
            "logdir",
            "log",
            "metadata",
            "coordinator",
            "registry",
            "rpc",
            "replica",
            "quorum",
            "tiering",
            "link",
            "request",
            "queue",
            "broker",
            "node");

    /// What differs between two runs of the same seed: clocks, threads, unseeded randomness, collections ordered
    /// by identity. A name without `#` is a class; `<init>()` is a constructor without parameters.
    private static final Set<String> NONDETERMINISTIC = Set.of(
            "java/lang/System#nanoTime",
            "java/lang/System#currentTimeMillis",
            "java/lang/System#identityHashCode",
            "java/lang/Runtime",
            "java/lang/Math#random",
            "java/lang/Thread#<init>",
            "java/lang/Thread#ofVirtual",
            "java/lang/Thread#ofPlatform",
            "java/lang/Thread#startVirtualThread",
            "java/lang/Thread#sleep",
            "java/time/Instant#now",
            "java/time/LocalDate#now",
            "java/time/LocalTime#now",
            "java/time/LocalDateTime#now",
            "java/time/OffsetDateTime#now",
            "java/time/ZonedDateTime#now",
            "java/time/Clock",
            "java/security/SecureRandom",
            "java/util/Random#<init>()",
            "java/util/SplittableRandom#<init>()",
            "java/util/Timer",
            "java/util/Collections#shuffle",
            "java/util/Collection#parallelStream",
            "java/util/List#parallelStream",
            "java/util/Set#parallelStream",
            "java/util/concurrent/CompletableFuture#runAsync",
            "java/util/concurrent/CompletableFuture#supplyAsync",
            "java/util/concurrent/ForkJoinPool",
            "java/util/UUID#randomUUID",
            "org/apache/kafka/common/Uuid#randomUuid",
            "java/util/Map#copyOf",
            "java/util/Set#copyOf",
            "java/util/IdentityHashMap",
            "java/util/WeakHashMap",
            "java/util/concurrent/Executors",
            "java/util/concurrent/ThreadLocalRandom");

    /// Classes of simulated modules that the simulator replaces, or whose values do not influence a run. One that
    /// ends in `*` is a prefix.
    private static final Set<String> NOT_SIMULATED = Set.of(
            "io/millrace/rpc/HostResolver",
            "io/millrace/link/bridge/amqp/*",
            "io/millrace/link/bridge/runtime/*",
            "io/millrace/link/connection/iam/*",
            "io/millrace/quorum/ratis/Ratis*",
            "io/millrace/quorum/peer/PeerAddressFile",
            "io/millrace/log/directory/LogDirDependencies",
            "io/millrace/node/NodeStartup",
            "io/millrace/node/NodeServer",
            "io/millrace/node/cluster/ClusterJoin",
            "io/millrace/node/logging/StderrLogProvider",
            "io/millrace/node/logging/StderrWriter",
            "io/millrace/node/cluster/NodeCredentials",
            "io/millrace/node/startup/NodeConfig",
            "io/millrace/node/cluster/NodeRegistration",
            "io/millrace/node/recovery/RecoverCommand",
            "io/millrace/node/keys/ReplaceTokenCommand",
            "io/millrace/node/keys/TokenReplacement",
            "io/millrace/node/BackupsCommand",
            "io/millrace/node/StartCommand",
            "io/millrace/node/startup/SystemClock",
            "io/millrace/node/AotTraining",
            "io/millrace/node/AotTrainingClient",
            "io/millrace/node/RenewedTlsContext",
            "io/millrace/node/http/QueueGauges",
            "io/millrace/node/http/MonitoringServerStartup");

    /// Nondeterministic classes that only these may use, since no decision depends on them.
    private static final Map<String, Set<String>> HARMLESS_IN = Map.of(
            // keys, passwords and nonces of connections: they must be unpredictable, and no decision depends on
            // their value
            "java/security/SecureRandom",
            Set.of(
                    "io/millrace/link/connection/SourceTls",
                    "io/millrace/node/startup/Administrator",
                    "io/millrace/node/NodeStartup",
                    "io/millrace/rpc/ClusterKey",
                    "io/millrace/rpc/Handshake",
                    "io/millrace/rpc/RpcChannelFactory",
                    "io/millrace/rpc/PeerServer"),
            // only to count each buffer once
            "java/util/IdentityHashMap",
            Set.of("io/millrace/broker/SharedBytesRegion"),
            // the share of the heap for sessions, coordinators and quotas: no simulated run reaches it
            "java/lang/Runtime",
            Set.of(
                    "io/millrace/request/SessionLimits",
                    "io/millrace/request/coordinator/CoordinatorMemory",
                    "io/millrace/request/quota/QuotaUsage"));

    private ModuleRules() {}

    /// The rules that a class breaks, each as `class -> what it refers to (why)`; empty if there are none.
    static Set<String> violations(ClassReferences references) {
        var found = new TreeSet<String>();
        String name = references.name();
        String module = moduleContaining(name);
        if (!LAYERS.containsKey(module)) {
            found.add(name + " is in no known module");
            return found;
        }
        boolean isNamedHere = !REPLACED_PACKAGES.containsKey(packageOf(name) + "/");
        if (isNamedHere && VAGUE_NAME.matcher(name).find()) found.add(name + " has a name that says nothing");
        for (var used : references.classes()) {
            String why = whyForbidden(name, module, used);
            if (!why.isEmpty()) found.add(name + " -> " + used + " (" + why + ")");
        }
        if (isDeterministic(name, module)) {
            references.members().stream()
                    .filter(ModuleRules::hasSideEffects)
                    .forEach(member -> found.add(name + " -> " + member + " (" + module + " is deterministic)"));
        }
        found.addAll(nondeterministicUses(references, module));
        found.addAll(AdministrationRules.violations(references));
        if (readsOwnTopicSettings(references)
                && !OWN_TOPIC_SETTINGS_READERS.contains(AdministrationRules.sourceOf(references)))
            found.add(name + " reads the settings of a topic without its defaults (ask a TopicPolicy)");
        return found;
    }

    /// Whether a class names the resource of a topic, and reads the settings of a resource.
    static boolean readsOwnTopicSettings(ClassReferences references) {
        var image = PRODUCT + "metadata/image/";
        var members = references.members();
        return members.contains(image + "ClusterImage#config")
                && (members.contains(image + "ConfigResource#topic")
                        || members.contains(image + "ConfigResource$Kind#TOPIC"));
    }

    /// The package `model.system` asks the C library for its error messages.
    private static boolean isDeterministic(String className, String module) {
        // all threads of a node share its account of memory; state machines only ask it what is free
        return DETERMINISTIC.contains(module)
                && Stream.of("model/system/", "model/metrics/MemoryAccount", "model/metrics/Reservation")
                        .noneMatch(shared -> className.startsWith(PRODUCT + shared));
    }

    private static Set<String> nondeterministicUses(ClassReferences references, String module) {
        String name = references.name();
        if (!SIMULATED.contains(module) || NOT_SIMULATED.stream().anyMatch(covers(name))) return Set.of();
        var used = new TreeSet<>(references.classes());
        used.addAll(references.members());
        return used.stream()
                .filter(NONDETERMINISTIC::contains)
                .filter(one -> !HARMLESS_IN.getOrDefault(one, Set.of()).contains(name))
                .filter(one -> !isReportedAlready(module, one))
                .map(one -> name + " -> " + one + " (" + module + " is simulated)")
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /// Whether the stricter rule for deterministic modules covers `used` as well.
    private static boolean isReportedAlready(String module, String used) {
        var owner = used.split("#", 2)[0];
        return DETERMINISTIC.contains(module)
                && (hasSideEffects(used) || SIDE_EFFECTS.stream().anyMatch(covers(owner)));
    }

    /// Whether classes of module `from` may refer to classes of module `to`.
    static boolean mayDependOn(String from, String to) {
        if (from.equals(to)) return true;
        if (SAME_LAYER.getOrDefault(from, Set.of()).contains(to)) return true;
        return layer(to) < layer(from)
                && !FORBIDDEN.getOrDefault(from, Set.of()).contains(to);
    }

    /// The module that a class was compiled in.
    static String moduleContaining(String className) {
        return REPLACED_PACKAGES.getOrDefault(packageOf(className) + "/", moduleOf(className));
    }

    /// The first part of the package below `io/millrace`; empty for classes elsewhere.
    static String moduleOf(String className) {
        if (!className.startsWith(PRODUCT)) return "";
        int end = className.indexOf('/', PRODUCT.length());
        return end < 0 ? "" : className.substring(PRODUCT.length(), end);
    }

    /// The package of a class, with slashes.
    static String packageOf(String className) {
        return className.substring(0, className.lastIndexOf('/'));
    }

    private static String whyForbidden(String name, String module, String used) {
        String other = moduleOf(used);
        if (!other.isEmpty()) {
            if (!mayDependOn(module, other)) return module + " must not depend on " + other;
            if (used.equals(PRODUCT + "metadata/history/EpochGaps")
                    && !Set.of("metadata", "quorum").contains(module)) return "ask History";
            var exported = EXPORTED.get(other);
            boolean isHidden = exported != null
                    && !module.equals(other)
                    && exported.stream().noneMatch(covers(used));
            return isHidden ? "internal to " + other : "";
        }
        if (isDeterministic(name, module)
                && !IN_MEMORY.contains(used)
                && SIDE_EFFECTS.stream().anyMatch(covers(used))) {
            return module + " is deterministic";
        }
        if (used.startsWith("org/apache/kafka/")) return whyForbiddenKafka(module, used);
        for (var allowed : ALLOWED_IN.entrySet()) {
            boolean isMeant = covers(used).test(allowed.getKey()) && !name.startsWith(allowed.getKey());
            var places = allowed.getValue();
            if (isMeant
                    && !places.contains(module)
                    && !places.contains(packageOf(name).replace(PRODUCT, ""))) {
                return "allowed in " + new TreeSet<>(allowed.getValue());
            }
        }
        return "";
    }

    private static String whyForbiddenKafka(String module, String used) {
        if (used.startsWith("org/apache/kafka/shaded/"))
            return Set.of("broker", "http").contains(module) ? "" : "only broker and http read and write OTLP";
        if (!used.startsWith("org/apache/kafka/common/") && !used.startsWith("org/apache/kafka/clients/")) {
            return "of Kafka's modules, only kafka-clients may be used";
        }
        if (!WITHOUT_KAFKA_CLIENTS.contains(module)
                || KAFKA_TYPES.stream().anyMatch(type -> covers(used).test(type))) {
            return "";
        }
        return module + " may use Uuid and Errors only";
    }

    /// `System.arraycopy` only copies; everything else in `System` is a side effect.
    private static boolean hasSideEffects(String member) {
        if (member.startsWith("java/lang/System#")) return !member.equals("java/lang/System#arraycopy");
        return SIDE_EFFECT_MEMBERS.contains(member);
    }

    private static Predicate<String> covers(String used) {
        return rule -> switch (rule.charAt(rule.length() - 1)) {
            case '/' -> used.startsWith(rule);
            case '*' -> used.startsWith(rule.substring(0, rule.length() - 1));
            default -> used.equals(rule) || used.startsWith(rule + "$");
        };
    }

    private static int layer(String module) {
        Integer layer = LAYERS.get(module);
        return layer == null ? Integer.MAX_VALUE : layer;
    }

    private static Set<String> without(Set<String> all, Set<String> some) {
        var rest = new HashSet<>(all);
        rest.removeAll(some);
        return Set.copyOf(rest);
    }
}
