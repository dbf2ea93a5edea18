package io.millrace.request.activity;

import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.Topic;
import io.millrace.metadata.quota.AppliedQuota;
import io.millrace.metadata.quota.QuotaType;
import io.millrace.model.NameText;
import io.millrace.model.PartitionId;
import io.millrace.model.activity.ClientError;
import io.millrace.model.activity.ClientIdentity;
import io.millrace.model.activity.ClientReport;
import io.millrace.model.activity.ParentReading;
import io.millrace.model.activity.ReaderReport;
import io.millrace.model.activity.Throttling;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// What one client has done on one event loop. Times are those of the monotonic clock.
public final class ClientActivity {

    /// For how long errors, and clients without a connection, are remembered.
    static final long MEMORY_NS = Duration.ofMinutes(10).toNanos();

    /// Of the topics that it writes, and of those that it reads. At these limits the oldest entry is forgotten.
    static final int MAX_TOPICS = 32;

    static final int MAX_ERRORS = 8;
    private static final int MAX_GROUPS = 4;
    private static final int MAX_TRANSACTIONAL_IDS = 4;

    private static final int MAX_MESSAGE_CHARS = 300;

    /// Longer names are not remembered. A part of a name could be the name of something with other rights.
    private static final int MAX_NAME_CHARS = 249;

    private static final long NS_PER_MS = 1_000_000;
    static final long NO_TIME = Long.MIN_VALUE;

    private record Occurrences(String message, long count, long latestNs) {}

    private final ClientIdentity identity;
    private final long firstNs;
    private final RateMeter requests;
    private final RateMeter producedBytes;
    private final RateMeter fetchedBytes;

    /// Ids or names of topics, as the requests have them: only a report looks them up.
    private final SequencedSet<Object> writes = new LinkedHashSet<>();

    private final SequencedSet<Object> reads = new LinkedHashSet<>();
    private final SequencedSet<String> groups = new LinkedHashSet<>();
    private final SequencedMap<ClientError.Kind, Occurrences> errors = new LinkedHashMap<>();

    private final SequencedSet<String> soughtGroups = new LinkedHashSet<>();
    private final SequencedSet<String> transactionalIds = new LinkedHashSet<>();
    private final FirstOffsets firstOffsets = new FirstOffsets();
    private final ParentFetches parentFetches = new ParentFetches();
    private final RecentLookups lookups = new RecentLookups();
    private int connections;

    /// The connections that have fetched.
    private int readers;

    private long latestNs;

    /// When the latest fetch was answered, or will be at the latest.
    private long fetchEndNs = NO_TIME;

    private long commitNs = NO_TIME;
    private @Nullable QuotaType exceededQuota;
    private long pausedNs;
    private long pauseEndNs;

    ClientActivity(ClientIdentity identity, long nowNs) {
        this.identity = identity;
        firstNs = nowNs;
        latestNs = nowNs;
        pauseEndNs = nowNs;
        requests = new RateMeter(nowNs);
        producedBytes = new RateMeter(nowNs);
        fetchedBytes = new RateMeter(nowNs);
    }

    public ClientIdentity identity() {
        return identity;
    }

    public void onRequest(long nowNs) {
        latestNs = nowNs;
        requests.add(1, nowNs);
    }

    public void onProduce(int bytes, long nowNs) {
        producedBytes.add(bytes, nowNs);
    }

    void onFetch(int maxWaitMs, long nowNs) {
        fetchEndNs = nowNs + Math.max(0, maxWaitMs) * NS_PER_MS;
    }

    public void onFetched(long bytes, long nowNs) {
        latestNs = nowNs;
        fetchEndNs = nowNs;
        fetchedBytes.add(bytes, nowNs);
    }

    public void onCommit(long nowNs) {
        commitNs = nowNs;
    }

    /// @param id zero if the request names the topic
    public void onWritten(Uuid id, String topic) {
        remember(writes, id.equals(Uuid.ZERO_UUID) ? topic : id, MAX_TOPICS);
    }

    /// @param id zero if the request names the topic
    public void onRead(Uuid id, String topic) {
        remember(reads, id.equals(Uuid.ZERO_UUID) ? topic : id, MAX_TOPICS);
    }

    public void onGroupUsed(String group) {
        if (group.length() <= MAX_NAME_CHARS) remember(groups, group, MAX_GROUPS);
    }

    /// The client has asked for the coordinator of a group.
    public void onGroupSought(String group) {
        if (group.length() <= MAX_NAME_CHARS) remember(soughtGroups, group, MAX_GROUPS);
    }

    /// The client has written in a transaction.
    public void onTransactionalIdUsed(String id) {
        if (id.length() <= MAX_NAME_CHARS) remember(transactionalIds, id, MAX_TRANSACTIONAL_IDS);
    }

    public List<String> transactionalIds() {
        return List.copyOf(transactionalIds);
    }

    /// A fetch names this offset.
    public void onFetchFrom(Uuid topic, int partition, long offset, ConnectedClient connection) {
        lookups.onFetch(topic, partition, offset, connection);
        firstOffsets.onFetch(topic, partition, offset);
    }

    /// The time since its latest fetch, or [ClientReport#NEVER].
    public long fetchIdleMs(long nowNs) {
        return ageMs(fetchEndNs, nowNs);
    }

    public ParentFetches parentFetches() {
        return parentFetches;
    }

    public ParentReading reading(PartitionId parent, long nowNs) {
        return parentFetches.of(parent, lookups.of(parent, nowNs), nowNs);
    }

    public RecentLookups lookups() {
        return lookups;
    }

    /// What the client has to do with a group and its topics; empty if nothing.
    public Optional<ReaderReport> reportReading(String group, List<Topic> topics) {
        var offsets = new TreeMap<String, Map<Integer, Long>>();
        for (var topic : topics) {
            var firsts = firstOffsets.of(topic.id());
            if (!firsts.isEmpty()) offsets.put(topic.name(), new TreeMap<>(firsts));
        }
        boolean seeksGroup = soughtGroups.contains(group);
        return seeksGroup || !offsets.isEmpty()
                ? Optional.of(new ReaderReport(identity, seeksGroup, offsets))
                : Optional.empty();
    }

    private static <T> void remember(SequencedSet<T> known, T entry, int max) {
        if (known.add(entry) && known.size() > max) known.removeFirst();
    }

    public void onError(ClientError.Kind kind, @Nullable String message, long nowNs) {
        boolean isTooLong = Math.max(kind.topic().length(), kind.group().length()) > MAX_NAME_CHARS;
        var key = isTooLong ? new ClientError.Kind(kind.api(), kind.code(), "", "") : kind;
        var text = message == null || isTooLong ? "" : NameText.printable(message, MAX_MESSAGE_CHARS);
        var earlier = errors.get(key);
        errors.putLast(key, new Occurrences(text, earlier == null ? 1 : earlier.count + 1, nowNs));
        if (errors.size() > MAX_ERRORS) errors.pollFirstEntry();
    }

    /// The client has to pause from now on. Pauses that overlap count once.
    public void onThrottled(QuotaType quota, long pauseNs, long nowNs) {
        exceededQuota = quota;
        long addedNs = Math.min(pauseNs, nowNs + pauseNs - pauseEndNs);
        if (addedNs <= 0) return;
        pausedNs += addedNs;
        pauseEndNs = nowNs + pauseNs;
    }

    /// Returns the new number.
    int addConnections(int count) {
        connections += count;
        return connections;
    }

    void addReaders(int count) {
        readers += count;
        if (readers == 0) firstOffsets.clear();
    }

    boolean isOld(long nowNs) {
        return nowNs - latestNs > MEMORY_NS;
    }

    /// Everything that is known, whoever asks. No error is marked as denied: that takes the rules of access.
    public ClientReport report(int node, ClusterImage image, long nowNs) {
        var recent = new ArrayList<ClientError>();
        errors.forEach((kind, seen) -> {
            if (nowNs - seen.latestNs <= MEMORY_NS)
                recent.add(new ClientError(kind, seen.message, seen.count, ageMs(seen.latestNs, nowNs), false));
        });
        return new ClientReport(
                identity,
                new ClientReport.Presence(
                        List.of(node),
                        connections,
                        readers > 0,
                        ageMs(firstNs, nowNs),
                        ageMs(latestNs, nowNs),
                        fetchIdleMs(nowNs),
                        ageMs(commitNs, nowNs)),
                new ClientReport.Rates(
                        requests.perSecond(nowNs), producedBytes.perSecond(nowNs), fetchedBytes.perSecond(nowNs)),
                new ClientReport.Names(
                        existing(writes, image),
                        existing(reads, image),
                        groups.stream().sorted().toList()),
                recent,
                throttling(image, nowNs));
    }

    private @Nullable Throttling throttling(ClusterImage image, long nowNs) {
        var type = exceededQuota;
        if (type == null || nowNs - pauseEndNs > MEMORY_NS) return null;
        return AppliedQuota.find(image.accessControl().quotas(), type, identity.user(), identity.clientId())
                .map(quota -> new Throttling(
                        type.label(),
                        quota.limit(),
                        quota.sharers().user(),
                        quota.sharers().clientId(),
                        pausedNs / NS_PER_MS,
                        ageMs(pauseEndNs, nowNs)))
                .orElse(null);
    }

    private static List<String> existing(Set<Object> topics, ClusterImage image) {
        return topics.stream()
                .map(topic -> topic instanceof Uuid id ? image.readableTopic(id) : image.readableTopic((String) topic))
                .flatMap(Optional::stream)
                .map(Topic::name)
                .distinct()
                .sorted()
                .toList();
    }

    static long ageMs(long timeNs, long nowNs) {
        return timeNs == NO_TIME ? ClientReport.NEVER : Math.max(0, nowNs - timeNs) / NS_PER_MS;
    }
}
