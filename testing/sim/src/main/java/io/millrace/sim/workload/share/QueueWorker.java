package io.millrace.sim.workload.share;

import io.millrace.coordinator.delivery.AcknowledgeType;
import io.millrace.sim.workload.RetriableErrors;
import io.millrace.sim.workload.SimKafkaClient;
import io.millrace.wire.LeaseField;
import io.millrace.wire.LeaseField.Lease;
import java.net.InetSocketAddress;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData;
import org.apache.kafka.common.message.ShareAcknowledgeResponseData;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;

/// A naive worker at one node: it fetches jobs, processes all of them whatever became of the earlier ones, and
/// acknowledges them. Sometimes it hangs, or is restarted. It has a share session, or takes a lease for each fetch
/// as the REST API does. Runs on the client's event loop.
final class QueueWorker {
    private static final int VERSION = 2;
    private static final int MAX_WAIT_MS = 2_500;
    private static final int RESPONSE_TIMEOUT_MS = 2_000;
    private static final int RETRY_DELAY_MS = 200;
    private static final int MAX_PROCESSING_MS = 400;
    private static final int MAX_LONG_JOB_MS = 4_000;
    private static final int MAX_RECORDS = 12;
    private static final Lease LEASE = new Lease(LeaseField.OF_GROUP, LeaseField.OF_GROUP, false);
    private static final RetriableErrors ERRORS = RetriableErrors.of(
            Errors.SHARE_SESSION_NOT_FOUND,
            Errors.NOT_LEADER_OR_FOLLOWER,
            Errors.LEADER_NOT_AVAILABLE,
            Errors.UNKNOWN_TOPIC_OR_PARTITION,
            Errors.UNKNOWN_TOPIC_ID,
            Errors.KAFKA_STORAGE_ERROR);

    private final SimKafkaClient client;
    private final QueueGroup group;
    private final ShareMembership membership;
    private final InetSocketAddress node;
    private final boolean takesLeases;
    private final SplittableRandom random;
    private String memberId;
    private int epoch;

    /// Those of the session.
    private Set<Integer> partitions = Set.of();

    QueueWorker(
            SimKafkaClient client,
            QueueGroup group,
            ShareMembership membership,
            InetSocketAddress node,
            boolean takesLeases) {
        this.client = client;
        this.group = group;
        this.membership = membership;
        this.node = node;
        this.takesLeases = takesLeases;
        this.random = client.random();
        this.memberId = membership.id();
    }

    /// Fetches from the assigned partitions that the node leads, again and again.
    void work() {
        client.metadata().topic(group.topic()).thenAccept(topic -> {
            var led = new TreeSet<Integer>();
            topic.leaders().forEach((partition, leader) -> {
                if (leader.address().equals(node)) led.add(partition);
            });
            var wanted = new TreeSet<>(led);
            wanted.retainAll(membership.assigned());
            if (!wanted.isEmpty()) {
                fetch(wanted, led);
                return;
            }
            if (random.nextInt(10) == 0) client.metadata().invalidate(group.topic());
            client.schedule(RETRY_DELAY_MS, this::work);
        });
    }

    /// @param led the worker is idle for these partitions too, if they are not assigned to it
    private void fetch(Set<Integer> wanted, Set<Integer> led) {
        if (takesLeases) memberId = new Uuid(random.nextLong(), random.nextLong()).toString();
        if (!wanted.equals(partitions)) epoch = 0;
        partitions = wanted;
        var topic = new ShareFetchRequestData.FetchTopic().setTopicId(group.topicId());
        for (int index : wanted)
            topic.partitions().add(new ShareFetchRequestData.FetchPartition().setPartitionIndex(index));
        var request = new ShareFetchRequestData()
                .setGroupId(group.name())
                .setMemberId(memberId)
                .setShareSessionEpoch(epoch++)
                .setMaxWaitMs(MAX_WAIT_MS)
                .setMaxRecords(1 + random.nextInt(MAX_RECORDS))
                .setBatchSize(MAX_RECORDS)
                .setShareAcquireMode((byte) (takesLeases ? 1 : random.nextInt(2)));
        request.topics().add(topic);
        if (takesLeases) LeaseField.write(LEASE, request);
        long requestMs = nowMs();
        client.<ShareFetchResponseData>send(node, request, VERSION, MAX_WAIT_MS + RESPONSE_TIMEOUT_MS)
                .thenAccept(result -> {
                    if (isFailed(result.map(ShareFetchResponseData::errorCode))) {
                        startAnew();
                        return;
                    }
                    group.latency().onWaited(led, requestMs, nowMs());
                    process(deliveries(result.orElseThrow(), requestMs));
                });
    }

    /// The deliveries by partition and offset; empty where there is no record.
    private Map<Integer, Map<Long, Optional<JobDelivery>>> deliveries(ShareFetchResponseData response, long requestMs) {
        var all = new TreeMap<Integer, Map<Long, Optional<JobDelivery>>>();
        for (var topic : response.responses()) {
            for (var partition : topic.partitions()) {
                if (isFailed(Optional.of(partition.errorCode()))
                        || partition.acquiredRecords().isEmpty()) continue;
                var got = new TreeMap<Long, Optional<JobDelivery>>();
                for (var acquired : partition.acquiredRecords())
                    for (long offset = acquired.firstOffset(); offset <= acquired.lastOffset(); offset++)
                        got.put(offset, Optional.empty());
                for (var record : ((MemoryRecords) partition.records()).records()) {
                    if (!got.containsKey(record.offset())) continue;
                    var delivery = new JobDelivery(
                            group.jobOf(record, partition.partitionIndex(), record.offset()), requestMs, nowMs());
                    group.checker().onDelivered(delivery);
                    got.put(record.offset(), Optional.of(delivery));
                }
                group.checker()
                        .onResponse(got.values().stream()
                                .flatMap(Optional::stream)
                                .map(JobDelivery::job)
                                .toList());
                all.put(partition.partitionIndex(), got);
            }
        }
        return all;
    }

    private void process(Map<Integer, Map<Long, Optional<JobDelivery>>> got) {
        boolean isHealed = client.simulation().isHealed();
        boolean mayFail = got.values().stream()
                .flatMap(each -> each.values().stream())
                .flatMap(Optional::stream)
                .allMatch(this::mayFail);
        if (got.isEmpty()) {
            client.schedule(1 + random.nextInt(20), this::work);
        } else if (takesLeases && !isHealed && random.nextInt(3) == 0) {
            workForLong(got);
        } else if (mayFail && random.nextInt(15) == 0) {
            if (!isHealed && random.nextBoolean()) client.disconnect();
            client.schedule(random.nextInt(4_000), this::work);
        } else {
            client.schedule(random.nextInt(mayFail ? MAX_PROCESSING_MS : 10), () -> acknowledge(got));
        }
    }

    /// After the faults, only the first delivery of a new job fails, so that the run ends in time.
    private boolean mayFail(JobDelivery delivery) {
        var job = delivery.job();
        return !client.simulation().isHealed()
                || (job.isCalm() && group.checker().deliveriesOf(job).size() == 1);
    }

    private AcknowledgeType outcome(JobDelivery delivery) {
        int percent = mayFail(delivery) ? random.nextInt(100) : 0;
        var type =
                percent < 75 ? AcknowledgeType.ACCEPT : percent < 93 ? AcknowledgeType.RELEASE : AcknowledgeType.REJECT;
        delivery.onAcknowledging(type, nowMs());
        return type;
    }

    /// Renews the locks once, and may take longer than they last.
    private void workForLong(Map<Integer, Map<Long, Optional<JobDelivery>>> got) {
        long sentMs = nowMs();
        var request = request(got, _ -> AcknowledgeType.RENEW).setIsRenewAck(true);
        client.<ShareAcknowledgeResponseData>send(node, request, VERSION, RESPONSE_TIMEOUT_MS)
                .thenAccept(result -> {
                    result.stream()
                            .flatMap(response -> response.responses().stream())
                            .flatMap(topic -> topic.partitions().stream())
                            .filter(partition -> partition.errorCode() == Errors.NONE.code())
                            .flatMap(partition ->
                                    got.getOrDefault(partition.partitionIndex(), Map.of()).values().stream())
                            .flatMap(Optional::stream)
                            .forEach(delivery -> group.checker().onRenewed(delivery, sentMs));
                    client.schedule(random.nextInt(MAX_LONG_JOB_MS), () -> acknowledge(got));
                });
    }

    private ShareAcknowledgeRequestData request(
            Map<Integer, Map<Long, Optional<JobDelivery>>> got, Function<JobDelivery, AcknowledgeType> type) {
        var topic = new ShareAcknowledgeRequestData.AcknowledgeTopic().setTopicId(group.topicId());
        got.forEach((index, deliveries) -> {
            var partition = new ShareAcknowledgeRequestData.AcknowledgePartition().setPartitionIndex(index);
            deliveries.forEach((offset, delivery) -> partition
                    .acknowledgementBatches()
                    .add(new ShareAcknowledgeRequestData.AcknowledgementBatch()
                            .setFirstOffset(offset)
                            .setLastOffset(offset)
                            .setAcknowledgeTypes(List.of(delivery.map(type)
                                    .orElse(AcknowledgeType.GAP)
                                    .number()))));
            topic.partitions().add(partition);
        });
        var request = new ShareAcknowledgeRequestData()
                .setGroupId(group.name())
                .setMemberId(memberId)
                .setShareSessionEpoch(epoch++);
        request.topics().add(topic);
        if (takesLeases) LeaseField.write(LEASE, request);
        return request;
    }

    private void acknowledge(Map<Integer, Map<Long, Optional<JobDelivery>>> got) {
        client.<ShareAcknowledgeResponseData>send(node, request(got, this::outcome), VERSION, RESPONSE_TIMEOUT_MS)
                .thenAccept(result -> {
                    if (isFailed(result.map(ShareAcknowledgeResponseData::errorCode))) {
                        startAnew();
                        return;
                    }
                    for (var partition :
                            result.orElseThrow().responses().iterator().next().partitions())
                        onAcknowledged(
                                got.getOrDefault(partition.partitionIndex(), Map.of())
                                        .values(),
                                partition.errorCode());
                    work();
                });
    }

    private void onAcknowledged(Collection<Optional<JobDelivery>> sent, short code) {
        var deliveries = sent.stream().flatMap(Optional::stream).toList();
        if (code == Errors.INVALID_RECORD_STATE.code() || code == Errors.INVALID_REQUEST.code())
            deliveries.forEach(JobDelivery::onRefused);
        else if (!isFailed(Optional.of(code)))
            deliveries.forEach(delivery -> delivery.onConfirmed(nowMs(), takesLeases));
    }

    /// @param code empty without a response
    private boolean isFailed(Optional<Short> code) {
        boolean isFailed = code.isEmpty() || ERRORS.mustRetry(Errors.forCode(code.get()), membership);
        if (isFailed) {
            group.latency().onDisturbed(nowMs());
            client.metadata().invalidate(group.topic());
        }
        return isFailed;
    }

    private void startAnew() {
        epoch = 0;
        client.schedule(RETRY_DELAY_MS, this::work);
    }

    private long nowMs() {
        return client.simulation().eventQueue().elapsedMs();
    }
}
