package io.millrace.http.schemas;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.client.Call;
import io.millrace.client.KafkaSession;
import io.millrace.client.UnansweredException;
import io.millrace.client.config.Owners;
import io.millrace.config.TopicPolicy;
import io.millrace.metadata.controller.SkippedEpochs;
import io.millrace.metadata.image.ConfigResource;
import io.millrace.metadata.image.PartitionState;
import io.millrace.model.metrics.MemoryAccount;
import io.millrace.model.owner.OwnedObject;
import io.millrace.model.owner.OwnerChange;
import io.millrace.registry.SchemaAnswer;
import io.millrace.registry.SchemaQuery;
import io.millrace.registry.SchemaRegistry;
import io.millrace.registry.rest.RegistryAccess;
import io.millrace.registry.rest.RegistryReply;
import io.millrace.registry.rest.RegistryRequest;
import io.millrace.registry.schema.ParsedSchema;
import io.millrace.registry.state.RegistryError;
import io.millrace.registry.state.TopicRecord;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopicConfig;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The schema registry of this node. All nodes have the same, because each reads the topic `_schemas` to its end
/// before it answers.
///
/// Any node may write. It decides what to append with all records that it has read, and the leader of the topic
/// appends that only if nothing else has come after them. Otherwise the node reads on, and decides again. So two
/// nodes never give one id to two schemas, and no node has to be elected.
///
/// Each request is decided with a copy of the registry, in a thread of its own: schemas that take long to parse or to
/// compare do not delay other requests.
///
/// Any thread may use it. Nothing is read, and no library for schemas is loaded, before the first request.
public final class SchemaStore {

    private static final Logger LOG = LoggerFactory.getLogger(SchemaStore.class);

    /// How long a request waits for a leader of the topic.
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    private static final Duration APPEND_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration RETRY = Duration.ofMillis(50);
    private static final int METHOD_NOT_ALLOWED = 405;
    private static final int UNSUPPORTED_MEDIA_TYPE = 415;
    private static final String CHANGED = "other requests change it";

    private static final long HEAP = Runtime.getRuntime().maxMemory();

    /// Above this, nothing is added. It is the same for all nodes with a heap of 2 GB, so that each can read what the
    /// others accept.
    private static final long MAX_BYTES = Math.min(HEAP / 8, 256 << 20);

    /// More is not read: nodes with larger heaps, and other programs, may have added it.
    private static final long MAX_READ_BYTES = HEAP / 4;

    /// What the registry has for the records of a topic.
    sealed interface Lookup {

        /// @param schemas none if only their subject was looked up
        /// @param isFirstDefault whether the first schema is of the default context
        record Found(List<ParsedSchema> schemas, boolean isFirstDefault) implements Lookup {}

        /// @param reason what is missing
        record Missing(String reason) implements Lookup {}

        /// The topic of the registry cannot be read now.
        record Unavailable(String reason) implements Lookup {}
    }

    /// The registry at the time of a request.
    ///
    /// @param topic    null while there is none
    /// @param position the end of the topic that was read
    /// @param problem  why the topic cannot be read now; empty if it can
    private record Snapshot(
            SchemaRegistry registry, @Nullable Uuid topic, long position, String problem) {}

    /// What a request leads to.
    ///
    /// @param topic    null while there is none
    /// @param position the end of the topic, by which this was decided
    private record Decided(RegistryReply reply, @Nullable Uuid topic, long position) {}

    /// Why records were not stored; `error` is null if the request should be decided again.
    private record Refused(@Nullable RegistryError error, String reason) {}

    private final KafkaSession node;
    private final SchemaAppends appends;
    private final String version;
    private final SchemaLoss loss;
    private final Duration timeout;
    private final long maxBytes;
    private final SharedSchemas schemas = new SharedSchemas();
    private final ComputeThreads threads = new ComputeThreads("schemas");

    /// Held by the request that writes; the state can be read meanwhile.
    private final ReentrantLock writeLock = new ReentrantLock();

    /// Set while the node starts, and read by requests.
    private volatile MemoryAccount heap = MemoryAccount.UNLIMITED;

    /// What schemas and settings take. Written by requests, and read by every thread that admits state.
    private volatile long storedBytes;

    /// Null before the first request. It and the following are guarded by `this`.
    private @Nullable SchemaTopic topic;

    /// When the last reading of the topic has begun.
    private long readSinceNs;

    /// Why it has failed; empty if it has not.
    private String readProblem = "";

    /// @param node    sends requests with the rights of this node
    /// @param version of the product
    /// @param areIdsChecked whether the node has looked for backups that are newer than its disk; thread-safe
    public SchemaStore(KafkaSession node, SchemaAppends appends, String version, BooleanSupplier areIdsChecked) {
        this(node, appends, version, areIdsChecked, TIMEOUT, MAX_BYTES);
    }

    /// @param timeout  of a request without a leader of the topic
    /// @param maxBytes that schemas and settings may take before requests cannot add any
    SchemaStore(
            KafkaSession node,
            SchemaAppends appends,
            String version,
            BooleanSupplier areIdsChecked,
            Duration timeout,
            long maxBytes) {
        this.loss = new SchemaLoss(areIdsChecked, timeout.dividedBy(2));
        this.node = node;
        this.timeout = timeout;
        this.maxBytes = maxBytes;
        this.appends = appends;
        this.version = version;
    }

    /// Counts the stored and parsed schemas in the limit for all state of the node, and refuses new schemas at
    /// that limit.
    public void countIn(MemoryAccount shared) {
        heap = shared;
        shared.track(() -> storedBytes + schemas.usedBytes());
    }

    MemoryAccount memory() {
        return heap;
    }

    /// Answers a request to the REST API. If it changes something, the change is committed, and later requests to
    /// any node see it.
    public RegistryReply handle(RegistryRequest request, RegistryAccess access) throws InterruptedException {
        return handle(request, access, () -> "");
    }

    /// @param beforeChange is called if the request changes something; returns why it must not, or an empty text
    RegistryReply handle(RegistryRequest request, RegistryAccess access, Supplier<String> beforeChange)
            throws InterruptedException {
        long deadlineNs = System.nanoTime() + timeout.toNanos();
        boolean wasChecked = loss.isChecked();
        var decided = decide(request, access, null, deadlineNs);
        if (!wasChecked && !decided.reply().records().isEmpty()) {
            loss.awaitCheck();
            decided = decide(request, access, null, deadlineNs);
        }
        if (decided.reply().records().isEmpty()) return decided.reply();
        var refusal = beforeChange.get();
        if (!refusal.isEmpty()) return RegistryReply.refusal(RegistryError.UNAVAILABLE, refusal);
        writeLock.lockInterruptibly();
        try {
            // a node may have stopped between an earlier deletion and its release
            releaseDeletedSubjects();
            var reply = write(decided, request, access, deadlineNs);
            if (request.method().equals("DELETE")) releaseDeletedSubjects();
            return reply;
        } finally {
            writeLock.unlock();
        }
    }

    /// Ends the ownership of subjects without versions. A subject gets its owner after its first version, so the
    /// owners are read before the topic.
    private void releaseDeletedSubjects() throws InterruptedException {
        var image = node.image();
        var releases = new ArrayList<OwnerChange>();
        image.owners().forEach((object, ownership) -> {
            if (object.kind() == OwnedObject.Kind.SUBJECT)
                releases.add(new OwnerChange(object, ownership.owner(), null));
        });
        if (releases.isEmpty() || image.remoteLogs().isRestoring()) return;
        long sinceNs = System.nanoTime();
        synchronized (this) {
            var registry = readToEnd(sinceNs).registry();
            if (!readProblem.isEmpty()) return;
            releases.removeIf(
                    release -> registry.hasActiveVersion(release.object().name()));
        }
        try {
            new Owners.Change(List.of(), releases).run(node);
        } catch (IOException e) {
            LOG.warn("deleted subjects keep their owners until the next change of the registry: {}", e.getMessage());
        }
    }

    private RegistryReply write(Decided first, RegistryRequest request, RegistryAccess access, long deadlineNs)
            throws InterruptedException {
        var decided = first;
        while (!decided.reply().records().isEmpty()) {
            boolean isCurrent = expectAppend(decided);
            var refused = isCurrent ? store(decided) : new Refused(null, CHANGED);
            if (refused == null) {
                readNow();
                return decided.reply();
            }
            if (refused.error() != null) return RegistryReply.refusal(refused.error(), refused.reason());
            if (System.nanoTime() - deadlineNs >= 0) {
                return RegistryReply.refusal(
                        RegistryError.TIMED_OUT,
                        "The change may take effect later: check before you repeat it. The topic _schemas could not be "
                                + "written in time: " + refused.reason());
            }
            if (isCurrent) Thread.sleep(RETRY);
            decided = decide(request, access, isCurrent ? decided : null, deadlineNs);
        }
        return decided.reply();
    }

    /// Prepares to find the records of a decision in the topic. False if others have come meanwhile: then the decision
    /// may be wrong.
    private synchronized boolean expectAppend(Decided decided) {
        var current = topic;
        if (current == null
                || current.position() != decided.position()
                || !Objects.equals(current.id(), decided.topic())) return false;
        current.watchAppend(decided.reply().records().size());
        return true;
    }

    /// Applies what was written, so that this node knows it even if the leader fails now.
    private void readNow() throws InterruptedException {
        long sinceNs = System.nanoTime();
        synchronized (this) {
            readToEnd(sinceNs);
        }
    }

    /// Decides a request by all that is committed. Without a leader of the topic it waits for one, unless the answer
    /// is known.
    ///
    /// @param previous the previous attempt to write; if its records are in the topic after all, that was the right
    ///     decision
    private Decided decide(RegistryRequest request, RegistryAccess access, @Nullable Decided previous, long deadlineNs)
            throws InterruptedException {
        while (true) {
            long sinceNs = System.nanoTime();
            Snapshot current;
            synchronized (this) {
                var read = readToEnd(sinceNs);
                if (previous != null && read.hasAppended(previous.reply().records()))
                    return new Decided(previous.reply().withoutRecords(), read.id(), read.position());
                current = snapshotOf(read);
            }
            var reply = onThread(() -> answer(current.registry(), request, access));
            boolean isCertain = current.problem().isEmpty() || isCertainWithoutTopic(reply);
            boolean isLate = System.nanoTime() - deadlineNs >= 0;
            if (!isCertain && isLate)
                reply = RegistryReply.refusal(
                        RegistryError.UNAVAILABLE,
                        "Try again later. The topic _schemas cannot be read now: " + current.problem());
            else if (isFull(current, request, reply)) reply = full(current);
            if (isCertain || isLate) return new Decided(reply, current.topic(), current.position());
            Thread.sleep(RETRY);
        }
    }

    private RegistryReply answer(SchemaRegistry registry, RegistryRequest request, RegistryAccess access) {
        int seconds = SkippedEpochs.clockSeconds(System.currentTimeMillis());
        return loss.history(node::image, registry.hasUsedIds())
                .map(history -> registry.handleAfterLoss(request, access, history, seconds))
                .orElseGet(() -> registry.handle(request, access));
    }

    /// Whether a reply is right although the topic cannot be read now. What the registry has is still true, but
    /// something may have been added since it was read.
    private static boolean isCertainWithoutTopic(RegistryReply reply) {
        return switch (reply.status()) {
            case METHOD_NOT_ALLOWED, UNSUPPORTED_MEDIA_TYPE -> true;
            default -> reply.status() < 300 && reply.records().isEmpty();
        };
    }

    private Snapshot snapshotOf(SchemaTopic read) {
        storedBytes = read.registry().sizeBytes();
        schemas.fitBeside(storedBytes, MAX_BYTES);
        return new Snapshot(read.registry().copy(schemas), read.id(), read.position(), readProblem);
    }

    /// Whether a request would add a schema or setting, and the limit for all of them is reached.
    private boolean isFull(Snapshot current, RegistryRequest request, RegistryReply reply) {
        long bytes = current.registry().sizeBytes();
        return (bytes > maxBytes || !heap.admits(bytes, 0))
                && !request.method().equals("DELETE")
                && !reply.records().isEmpty();
    }

    private RegistryReply full(Snapshot current) {
        if (current.registry().sizeBytes() <= maxBytes)
            return RegistryReply.refusal(
                    RegistryError.STORE_FAILED,
                    "Partitions and the state of clients leave no heap for further schemas."
                            + " Delete unused groups, topics or schemas, or give all nodes a larger heap.");
        return RegistryReply.refusal(
                RegistryError.STORE_FAILED,
                "The schemas and settings take more than %d MB of memory. Delete some permanently."
                        .formatted(maxBytes >> 20));
    }

    /// Whether there is a subject, possibly with deleted versions only.
    Lookup findSubject(String subject) {
        return find(registry -> registry.hasSubject(subject)
                ? new Lookup.Found(List.of(), false)
                : new Lookup.Missing("there is no subject '" + subject + "'"));
    }

    /// The schemas that a new record may have.
    Lookup findSchemas(SchemaQuery query) {
        return find(registry -> lookup(registry.schemasForRecords(query)));
    }

    /// The schemas that a stored record may have, as far as a client may read them.
    Lookup findSchemas(SchemaQuery query, RegistryAccess access) {
        return find(registry -> lookup(registry.schemasForReader(query, access)));
    }

    private static Lookup lookup(SchemaAnswer answer) {
        return switch (answer) {
            case SchemaAnswer.Found(var schemas, boolean isFirstDefault) -> new Lookup.Found(schemas, isFirstDefault);
            case SchemaAnswer.Missing(var reason) -> new Lookup.Missing(reason);
        };
    }

    private Lookup find(Function<SchemaRegistry, Lookup> search) {
        long sinceNs = System.nanoTime();
        try {
            Snapshot current;
            synchronized (this) {
                current = snapshotOf(readToEnd(sinceNs));
            }
            var found = onThread(() -> search.apply(current.registry()));
            return found instanceof Lookup.Missing && !current.problem().isEmpty()
                    ? new Lookup.Unavailable(current.problem())
                    : found;
        } catch (SharedSchemas.BusyException e) {
            return new Lookup.Unavailable(String.valueOf(e.getMessage()));
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return new Lookup.Unavailable("this node is stopping");
        }
    }

    /// Works with all that is committed, or with what is known if the topic cannot be read now.
    <T> T compute(Function<SchemaRegistry, T> work) throws InterruptedException {
        long sinceNs = System.nanoTime();
        SchemaRegistry registry;
        synchronized (this) {
            registry = snapshotOf(readToEnd(sinceNs)).registry();
        }
        return onThread(() -> work.apply(registry));
    }

    /// @throws SharedSchemas.BusyException if a schema cannot be parsed now
    private <T> T onThread(Supplier<T> work) throws InterruptedException {
        return threads.call(() -> SharedSchemas.within(memory(), work));
    }

    /// Reads the topic to its end, unless another request has begun to do so after `sinceNs`.
    private SchemaTopic readToEnd(long sinceNs) throws InterruptedException {
        var current = topic;
        if (current == null) {
            String clusterId = node.image().clusterId();
            current = new SchemaTopic(node, () -> new SchemaRegistry(clusterId, version), MAX_READ_BYTES);
            topic = current;
        } else if (readSinceNs - sinceNs >= 0) {
            return current;
        }
        readSinceNs = System.nanoTime();
        readProblem = current.readToEnd();
        return current;
    }

    /// Appends the records of a decision, all or none. Returns null when they are committed.
    private @Nullable Refused store(Decided decided) throws InterruptedException {
        var id = decided.topic();
        if (id == null) return createTopic();
        var image = node.image();
        // only the topic's own policy counts, because a default can change
        var own = image.config(ConfigResource.Kind.TOPIC, SchemaTopic.NAME);
        if (!TopicPolicy.of(own::get).isOnlyCompacted())
            return new Refused(
                    RegistryError.STORE_FAILED,
                    "The topic _schemas would lose schemas: its setting cleanup.policy must be 'compact'.");
        int leader = image.topic(id)
                .flatMap(found -> found.partition(0))
                .map(PartitionState::leader)
                .orElse(PartitionState.NO_LEADER);
        if (leader == PartitionState.NO_LEADER) return new Refused(null, "it has no leader");
        try {
            var code = appends.append(
                    leader, id, decided.position(), batch(decided.reply().records()), APPEND_TIMEOUT);
            return switch (code) {
                case NONE -> null;
                case OFFSET_OUT_OF_RANGE -> new Refused(null, CHANGED);
                case POLICY_VIOLATION -> readOnly(id);
                case MESSAGE_TOO_LARGE, RECORD_LIST_TOO_LARGE ->
                    new Refused(
                            RegistryError.SCHEMA_TOO_LARGE,
                            "The schema is larger than the setting max.message.bytes of the topic _schemas allows.");
                default -> refused(code, code.message());
            };
        } catch (UnansweredException e) {
            return new Refused(null, String.valueOf(e.getMessage()));
        }
    }

    /// Two clusters that both took new schemas would give the same id to different schemas.
    private Refused readOnly(Uuid id) {
        var reason = ReadOnlyReason.of(node.image().links(), id);
        return reason.isEmpty()
                ? refused(Errors.POLICY_VIOLATION, Errors.POLICY_VIOLATION.message())
                : new Refused(RegistryError.OPERATION_NOT_PERMITTED, reason);
    }

    private static Refused refused(Errors code, String message) {
        boolean mayRepeat = code.exception() instanceof RetriableException;
        return mayRepeat
                ? new Refused(null, message)
                : new Refused(RegistryError.STORE_FAILED, "The topic _schemas refuses the change: " + message);
    }

    private static ByteBuffer batch(List<TopicRecord> records) {
        long nowMs = System.currentTimeMillis();
        var all = new SimpleRecord[records.size()];
        for (int i = 0; i < all.length; i++) {
            var value = records.get(i).value();
            all[i] = new SimpleRecord(
                    nowMs, records.get(i).key().getBytes(UTF_8), value == null ? null : value.getBytes(UTF_8));
        }
        return MemoryRecords.withRecords(Compression.NONE, all).buffer();
    }

    /// Creates the topic, with as many replicas as other topics get.
    private Refused createTopic() throws InterruptedException {
        var created = new CreatableTopic()
                .setName(SchemaTopic.NAME)
                .setNumPartitions(1)
                .setReplicationFactor((short) -1);
        created.configs()
                .add(new CreatableTopicConfig().setName("cleanup.policy").setValue("compact"));
        var request = new CreateTopicsRequestData().setTimeoutMs((int) APPEND_TIMEOUT.toMillis());
        request.topics().add(created);
        try {
            var result = node.send(Call.of(request), APPEND_TIMEOUT)
                    .topics()
                    .iterator()
                    .next();
            var code = Errors.forCode(result.errorCode());
            boolean exists = code == Errors.NONE || code == Errors.TOPIC_ALREADY_EXISTS;
            return exists ? new Refused(null, "it was just created") : refused(code, result.errorMessage());
        } catch (UnansweredException e) {
            return new Refused(null, String.valueOf(e.getMessage()));
        }
    }
}
