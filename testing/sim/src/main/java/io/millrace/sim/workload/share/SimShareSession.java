package io.millrace.sim.workload.share;

import io.millrace.checker.Event;
import io.millrace.coordinator.delivery.AcknowledgeType;
import io.millrace.model.PartitionId;
import io.millrace.sim.InvariantViolation;
import io.millrace.sim.workload.LeadershipView;
import io.millrace.sim.workload.LeadershipView.Leadership;
import io.millrace.sim.workload.PartitionCursor;
import io.millrace.sim.workload.RetriableErrors;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.common.message.ShareAcknowledgeResponseData;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.message.ShareFetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.jspecify.annotations.Nullable;

/// The share session of a member with one node. It fetches from the partitions that the node leads, processes the
/// records for some time, and acknowledges them, one request after the other. A session that has ended does not
/// begin again.
final class SimShareSession {

    private static final int VERSION = 2;
    private static final int FINAL_EPOCH = -1;
    private static final int RESPONSE_TIMEOUT_MS = 2_000;
    private static final int MAX_PAUSE_MS = 150;
    private static final int MAX_PROCESSING_MS = 200;
    private static final int SLOW_ONE_IN = 8;
    private static final int FOREIGN_ONE_IN = 15;

    /// The connection has ended, and with it the session on the node.
    private static final RetriableErrors SESSION_ERRORS = RetriableErrors.of(Errors.SHARE_SESSION_NOT_FOUND);

    /// The node does not lead the partition, or cannot serve it now.
    private static final RetriableErrors PARTITION_ERRORS = RetriableErrors.of(
            Errors.NOT_LEADER_OR_FOLLOWER,
            Errors.LEADER_NOT_AVAILABLE,
            Errors.UNKNOWN_TOPIC_OR_PARTITION,
            Errors.UNKNOWN_TOPIC_ID,
            Errors.KAFKA_STORAGE_ERROR);

    private static final RetriableErrors ACKNOWLEDGE_ERRORS =
            PARTITION_ERRORS.plus(Set.of(Errors.INVALID_RECORD_STATE, Errors.INVALID_REQUEST));

    /// A request that waits for its response.
    ///
    /// @param acknowledged the acknowledgements in it, by partition
    /// @param leaderships  of the node when the request was sent
    private record Sent(
            long ns, Map<Integer, List<ShareAcknowledgement>> acknowledged, Map<Integer, Leadership> leaderships) {}

    private final SimShareMember member;
    private final InetSocketAddress node;
    private final LeadershipView leaderships;
    private final SplittableRandom random;

    /// What to acknowledge with the next request, by partition and offset.
    private final Map<Integer, TreeMap<Long, ShareAcknowledgement>> processed = new TreeMap<>();

    /// The partitions of the session, as the node knows them.
    private Set<Integer> partitions = Set.of();

    private int epoch;
    private int processingCount;
    private boolean isEnding;
    private boolean isClosed;

    /// To be thrown if the node knows the session later than at `suspectedNs`.
    private @Nullable InvariantViolation suspected;

    private long suspectedNs;

    SimShareSession(SimShareMember member, InetSocketAddress node, LeadershipView leaderships) {
        this.member = member;
        this.node = node;
        this.leaderships = leaderships;
        this.random = member.client().random();
    }

    SimShareMember member() {
        return member;
    }

    /// Whether the session has ended for the client. For the node, it may have ended earlier, or later.
    boolean isClosed() {
        return isClosed;
    }

    void start() {
        sendNext();
    }

    /// Ends the session with the next request.
    void end() {
        isEnding = true;
    }

    /// Ends the session without a request.
    void close() {
        isClosed = true;
    }

    /// A record that this session has got was treated as if it had not. That is a violation unless the session has
    /// ended on the node, which the next request shows.
    void reportIfAlive(InvariantViolation violation) {
        if (suspected != null || isClosed) return;
        suspected = violation;
        suspectedNs = member.client().nowNs();
    }

    /// Sends this acknowledgement with one of the next requests.
    void acknowledge(ShareAcknowledgement acknowledgement) {
        processed
                .computeIfAbsent(acknowledgement.partition(), _ -> new TreeMap<>())
                .put(acknowledgement.offset(), acknowledgement);
    }

    private void sendNext() {
        if (isClosed) return;
        var wanted = member.partitionsOf(node);
        boolean isUnused = wanted.isEmpty() && processed.isEmpty() && processingCount == 0;
        if (epoch == 0 && (isEnding || isUnused)) close();
        else if (isEnding || isUnused) sendAcknowledgements(FINAL_EPOCH);
        else if (epoch > 0 && (hasAddedForeignRecord(wanted) || (!processed.isEmpty() && random.nextInt(3) == 0)))
            sendAcknowledgements(epoch);
        else fetch(wanted);
    }

    private void continueLater() {
        member.schedule(1 + random.nextInt(MAX_PAUSE_MS), this::sendNext);
    }

    private void fetch(Set<Integer> wanted) {
        var sent = startRequest(wanted, epoch > 0);
        var request = new ShareFetchBuilder(member, epoch).request(wanted, partitions, sent.acknowledged(), random);
        var unanswered = member.group().onFetching(wanted, sent.ns());
        member.client()
                .<ShareFetchResponseData>send(node, request, VERSION, RESPONSE_TIMEOUT_MS)
                .thenAccept(result -> {
                    if (result.isEmpty()) {
                        unanswered.onLost(member.client().nowNs());
                        close();
                        return;
                    }
                    member.group().onAnswered(unanswered, member.client().nowNs());
                    var response = result.get();
                    if (!onResponse(Errors.forCode(response.errorCode()), sent)) return;
                    partitions = wanted;
                    for (var topic : response.responses())
                        for (var partition : topic.partitions())
                            onFetched(partition, sent, response.acquisitionLockTimeoutMs());
                    continueLater();
                });
    }

    /// Takes what is to be acknowledged, unless this is the first request of the session.
    private Sent startRequest(Set<Integer> wanted, boolean mayAcknowledge) {
        long nowNs = member.client().nowNs();
        var acknowledged = new TreeMap<Integer, List<ShareAcknowledgement>>();
        if (mayAcknowledge) {
            processed.forEach((partition, all) -> acknowledged.put(partition, List.copyOf(all.values())));
            processed.clear();
        }
        acknowledged.values().forEach(all -> member.group().onAcknowledging(all, this, nowNs));
        var concerned = new TreeSet<>(wanted);
        concerned.addAll(acknowledged.keySet());
        var before = new HashMap<Integer, Leadership>();
        for (int partition : concerned) {
            var leadership = leadership(partition);
            if (leadership != null) before.put(partition, leadership);
        }
        return new Sent(nowNs, acknowledged, before);
    }

    private @Nullable Leadership leadership(int partition) {
        return leaderships.of(node, new PartitionId(member.history().id(), partition));
    }

    private void sendAcknowledgements(int requestEpoch) {
        var sent = startRequest(Set.of(), epoch > 0);
        boolean isLast = requestEpoch == FINAL_EPOCH;
        var request = new ShareFetchBuilder(member, requestEpoch).acknowledgement(sent.acknowledged());
        member.client()
                .<ShareAcknowledgeResponseData>send(node, request, VERSION, RESPONSE_TIMEOUT_MS)
                .thenAccept(result -> {
                    if (result.isEmpty()
                            || !onResponse(Errors.forCode(result.get().errorCode()), sent)) {
                        close();
                        return;
                    }
                    for (var topic : result.get().responses())
                        for (var partition : topic.partitions())
                            onAcknowledged(partition.partitionIndex(), sent, Errors.forCode(partition.errorCode()));
                    if (isLast) close();
                    else continueLater();
                });
        if (isLast) close();
    }

    /// Returns whether the node knows the session.
    private boolean onResponse(Errors code, Sent sent) {
        if (SESSION_ERRORS.mustRetry(code, this)) {
            close();
            return false;
        }
        if (suspected != null && sent.ns() > suspectedNs) throw suspected;
        epoch = epoch == Integer.MAX_VALUE ? 1 : epoch + 1;
        return true;
    }

    private ShareExchange exchange(int partition, Sent sent) {
        var before = sent.leaderships().get(partition);
        boolean isSame = before != null && before.equals(leadership(partition));
        return new ShareExchange(
                this, isSame ? before : null, sent.ns(), member.client().nowNs());
    }

    private void onFetched(PartitionData response, Sent sent, int lockMs) {
        int partition = response.partitionIndex();
        if (sent.acknowledged().containsKey(partition))
            onAcknowledged(partition, sent, Errors.forCode(response.acknowledgeErrorCode()));
        if (PARTITION_ERRORS.mustRetry(Errors.forCode(response.errorCode()), this)) {
            member.onLeaderChanged();
            return;
        }
        var byOffset = new HashMap<Long, Record>();
        if (response.records() instanceof MemoryRecords records)
            for (var record : records.records()) byOffset.put(record.offset(), record);
        var exchange = exchange(partition, sent);
        for (var acquired : response.acquiredRecords()) {
            var deliveries = new TreeMap<Long, ShareDelivery>();
            member.addEvent(new Event.PositionSet(exchange.responseNs(), partition, acquired.firstOffset()));
            for (long offset = acquired.firstOffset(); offset <= acquired.lastOffset(); offset++) {
                var record = byOffset.get(offset);
                if (record != null)
                    member.addEvent(new Event.Read(
                            exchange.responseNs(), partition, PartitionCursor.recordId(record, partition), offset));
                deliveries.put(
                        offset,
                        member.group().onDelivered(partition, offset, exchange, acquired.deliveryCount(), lockMs));
            }
            process(partition, deliveries, byOffset.keySet());
        }
    }

    /// Acknowledges records after some time, in which their locks may expire and the session may end.
    ///
    /// @param existing the offsets at which there is a record
    private void process(int partition, Map<Long, ShareDelivery> deliveries, Set<Long> existing) {
        boolean isHealed = member.client().simulation().isHealed();
        boolean isSlow = !isHealed && random.nextInt(SLOW_ONE_IN) == 0;
        var acknowledgements = new ArrayList<ShareAcknowledgement>();
        var common = isHealed || random.nextBoolean() ? AcknowledgeType.ACCEPT : null;
        deliveries.forEach((offset, delivery) -> {
            var type = common == null ? randomType() : common;
            if (!existing.contains(offset)) type = AcknowledgeType.GAP;
            if (type != null) acknowledgements.add(new ShareAcknowledgement(partition, offset, type, delivery));
        });
        processingCount++;
        int lockMs = member.group().spec().lockMs();
        member.schedule(random.nextInt(isSlow ? 2 * lockMs : MAX_PROCESSING_MS), () -> {
            processingCount--;
            if (isClosed) acknowledgements.forEach(member::acknowledgeLate);
            else acknowledgements.forEach(this::acknowledge);
        });
    }

    /// Null if the member forgets the record.
    private @Nullable AcknowledgeType randomType() {
        int percent = random.nextInt(100);
        if (percent < 60) return AcknowledgeType.ACCEPT;
        if (percent < 80) return AcknowledgeType.RELEASE;
        if (percent < 86) return AcknowledgeType.REJECT;
        return percent < 96 ? AcknowledgeType.RENEW : null;
    }

    private void onAcknowledged(int partition, Sent sent, Errors code) {
        var acknowledged = sent.acknowledged().getOrDefault(partition, List.of());
        member.group().onAcknowledged(acknowledged, exchange(partition, sent), code);
        if (ACKNOWLEDGE_ERRORS.mustRetry(code, this)) {
            if (PARTITION_ERRORS.codes().contains(code)) member.onLeaderChanged();
            return;
        }
        var renewed = new TreeMap<Long, ShareDelivery>();
        for (var each : acknowledged)
            if (each.type() == AcknowledgeType.RENEW && each.delivery() != null)
                renewed.put(each.offset(), each.delivery());
        if (!renewed.isEmpty()) process(partition, renewed, renewed.keySet());
    }

    /// Sometimes tries to accept a record that another member has got.
    private boolean hasAddedForeignRecord(Set<Integer> wanted) {
        if (random.nextInt(FOREIGN_ONE_IN) > 0 || member.client().simulation().isHealed()) return false;
        for (int partition : wanted) {
            var last = member.group().lastDelivery(partition);
            if (last == null || last.member() == member || processed.containsKey(partition)) continue;
            acknowledge(new ShareAcknowledgement(partition, last.offset(), AcknowledgeType.ACCEPT, null));
            return true;
        }
        return false;
    }

    @Override
    public String toString() {
        return "%s at %s".formatted(member, node.getAddress().getHostAddress());
    }
}
