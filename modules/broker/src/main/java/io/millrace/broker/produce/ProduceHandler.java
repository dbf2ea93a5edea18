package io.millrace.broker.produce;

import io.millrace.metadata.image.TopicNameRules;
import io.millrace.model.Promise;
import io.millrace.model.record.DelayProducers;
import io.millrace.model.record.RecordBatch;
import io.millrace.queue.delay.DelayedAppends;
import io.millrace.replica.Partition;
import io.millrace.replica.Shard;
import io.millrace.replica.Shards;
import io.millrace.replica.append.AppendOptions;
import io.millrace.replica.append.AppendResult;
import io.millrace.replica.append.AppendResult.Appended;
import io.millrace.replica.append.AppendResult.Refused;
import io.millrace.request.ApiHandler;
import io.millrace.request.ConnectionState;
import io.millrace.request.LeaderHints;
import io.millrace.request.PartitionLookup;
import io.millrace.request.RequestContext;
import io.millrace.request.coordinator.TxnCoordinatorClient;
import io.millrace.wire.KeyedLists;
import io.millrace.wire.MetadataIndexField;
import io.millrace.wire.OriginalTimestampField;
import io.millrace.wire.PrivateTag;
import io.millrace.wire.RefusedAfterAppendField;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import jdk.jfr.FlightRecorder;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.BatchIndexAndErrorMessage;
import org.apache.kafka.common.message.ProduceResponseData.LeaderIdAndEpoch;
import org.apache.kafka.common.message.ProduceResponseData.NodeEndpoint;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.message.ProduceResponseData.TopicProduceResponse;
import org.apache.kafka.common.message.ProduceResponseData.TopicProduceResponseCollection;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.jspecify.annotations.Nullable;

/// Produce, versions 3 to 13: appends each batch to its partition and responds when `acks` is satisfied.
///
/// Batches for partitions of other loops go there in one message per loop. The request's bytes are released as
/// soon as every batch has been written to its log, which may be long before the response.
public final class ProduceHandler implements ApiHandler<ProduceRequestData, ProduceResponseData> {

    private static final int FIRST_VERSION_WITH_TOPIC_IDS = 13;
    private static final int FIRST_VERSION_WITH_LEADERS = 10;
    private static final int FIRST_VERSION_WITH_ZSTD = 7;

    /// The number of the codec, see [RecordBatch#codec].
    private static final int ZSTD = 4;

    private static final ByteBuffer EMPTY_BUFFER = ByteBuffer.allocate(0);

    /// How long the response is delayed if there was no space for any batch.
    private static final long NO_SPACE_DELAY_NS = 250_000_000;

    private final Shards shards;
    private final TxnCoordinatorClient txnCoordinator;

    /// @param txnCoordinator verifies a producer's transaction before its first batch is appended to a partition
    public ProduceHandler(Shards shards, TxnCoordinatorClient txnCoordinator) {
        this.shards = shards;
        this.txnCoordinator = txnCoordinator;
    }

    /// The options of a request, which apply to all its batches.
    ///
    /// @param transactionalId null for a producer without transactions; `appendOptions` then applies to every
    ///     partition unchanged
    /// @param isFromNode      whether a node of the cluster sends the request
    /// @param takesOnlyDuplicates see [PrivateTag#ONLY_DUPLICATES]
    private record RequestOptions(
            RequestContext context,
            long recordBytes,
            AppendOptions appendOptions,
            @Nullable String transactionalId,
            short version,
            boolean isFromNode,
            boolean takesOnlyDuplicates) {}

    /// The batch for one partition.
    private record PartitionBatch(Uuid topicId, TopicProduceData topic, PartitionProduceData data) {

        int index() {
            return data.index();
        }

        ByteBuffer records() {
            return data.records() instanceof MemoryRecords records ? records.buffer() : EMPTY_BUFFER;
        }

        TopicIdPartition partition() {
            return new TopicIdPartition(topicId, index(), topic.name());
        }
    }

    /// Releases the bytes of a request when they have been released for each of its batches.
    private static final class SharedBytes implements Runnable {

        private final AtomicInteger users;
        private final Runnable release;

        SharedBytes(int users, Runnable release) {
            this.users = new AtomicInteger(users);
            this.release = release;
        }

        @Override
        public void run() {
            if (users.decrementAndGet() == 0) release.run();
        }
    }

    @Override
    public Promise<ProduceResponseData> handle(RequestContext context, ProduceRequestData request) {
        short acks = request.acks();
        if (acks == 0) context.suppressResponse();
        var batches = batches(context, request);
        if (lacksMetadata(context, request)) {
            AppendResult refusal = new Refused(Errors.NOT_LEADER_OR_FOLLOWER, "this node lacks the newest metadata");
            return Promise.completed(response(context, batches, Collections.nCopies(batches.size(), refusal)));
        }
        boolean isFromNode = ConnectionState.isNode(context.connection()) && !PrivateTag.RELAYED.isIn(request);
        var options = new AppendOptions(acks, request.timeoutMs());
        var ownOptions = isFromNode ? options.fromNode() : options;
        long recordBytes = 0;
        for (var batch : batches)
            if (batch.data().records() != null)
                recordBytes += batch.data().records().sizeInBytes();
        var requestOptions = new RequestOptions(
                context,
                recordBytes,
                ownOptions,
                request.transactionalId(),
                context.version(),
                isFromNode,
                PrivateTag.ONLY_DUPLICATES.isIn(request));
        var event = FlightRecorder.isInitialized() ? new ProduceEvent(context.clientId(), batches.size()) : null;
        var results = (acks < -1 || acks > 1)
                ? Promise.completed(refuseAcks(context, batches))
                : append(context, batches, requestOptions);
        return results.flatMap(all -> delayIfNoSpace(context, all)).map(all -> {
            if (event != null) event.commit();
            return response(context, batches, all);
        });
    }

    private static boolean lacksMetadata(RequestContext context, ProduceRequestData request) {
        return ConnectionState.isNode(context.connection())
                && MetadataIndexField.read(request) > context.image().index();
    }

    /// Delays the results if all batches were refused because of a full or broken disk, or a disk quota. The
    /// producer sends more immediately and would fail again, thousands of times a second. If any batch was
    /// accepted, there is no delay.
    private static Promise<List<AppendResult>> delayIfNoSpace(RequestContext context, List<AppendResult> results) {
        boolean isRefused = !results.isEmpty()
                && isForLackOfSpace(results.getFirst())
                && results.stream().allMatch(ProduceHandler::isForLackOfSpace);
        if (!isRefused || context.expectsNoResponse()) return Promise.completed(results);
        var delayed = new Promise<List<AppendResult>>();
        context.shard().loop().schedule(NO_SPACE_DELAY_NS, () -> delayed.complete(results));
        return delayed;
    }

    private static boolean isForLackOfSpace(AppendResult result) {
        return result instanceof Refused refused
                && (refused.code() == Errors.KAFKA_STORAGE_ERROR || refused.code() == Errors.POLICY_VIOLATION);
    }

    private Promise<List<AppendResult>> append(
            RequestContext context, List<PartitionBatch> batches, RequestOptions options) {
        if (batches.isEmpty()) return Promise.completed(List.of());
        var release = context.takeFrame();
        if (batches.size() == 1) {
            var batch = batches.getFirst();
            return shards.call(
                            shards.owner(batch.topicId(), batch.index()),
                            context.shard(),
                            owner -> append(owner, batch, options, release),
                            () -> refused(Errors.NOT_LEADER_OR_FOLLOWER, release))
                    .map(List::of);
        }
        return appendMany(context, batches, options, new SharedBytes(batches.size(), release));
    }

    private Promise<List<AppendResult>> appendMany(
            RequestContext context, List<PartitionBatch> batches, RequestOptions options, Runnable release) {
        var resultsByShard = new ArrayList<Promise<List<AppendResult>>>();
        var indexesByShard = new ArrayList<List<Integer>>();
        for (var shard : shards.all()) {
            var indexes = new ArrayList<Integer>();
            for (int i = 0; i < batches.size(); i++) {
                if (shards.owner(batches.get(i).topicId(), batches.get(i).index()) == shard) indexes.add(i);
            }
            if (indexes.isEmpty()) continue;
            indexesByShard.add(indexes);
            resultsByShard.add(shards.call(
                    shard,
                    context.shard(),
                    owner -> Promise.allOf(indexes, i -> append(owner, batches.get(i), options, release)),
                    () -> indexes.stream()
                            .map(_ -> refused(Errors.NOT_LEADER_OR_FOLLOWER, release))
                            .toList()));
        }
        return Promise.allOf(resultsByShard).map(lists -> {
            var results = new AppendResult[batches.size()];
            for (int s = 0; s < lists.size(); s++) {
                for (int i = 0; i < lists.get(s).size(); i++) {
                    results[indexesByShard.get(s).get(i)] = lists.get(s).get(i);
                }
            }
            return List.of(results);
        });
    }

    private Promise<AppendResult> append(Shard shard, PartitionBatch batch, RequestOptions options, Runnable release) {
        var transactionalId = options.transactionalId();
        if (transactionalId == null) return append(shard, batch, options.appendOptions(), options, release);
        var verified = withVerifier(shard, batch, options, transactionalId);
        if (!RedrivenBatches.isRedriven(batch.records())) return append(shard, batch, verified, options, release);
        var refusal = RedrivenBatches.refusal(shard.image(), transactionalId);
        if (refusal != null) {
            release.run();
            return Promise.completed(refusal);
        }
        var addressees = RedrivenBatches.addressees(shard.image(), transactionalId, batch.topicId());
        return append(shard, batch, verified.withAddressees(addressees), options, release);
    }

    private static Promise<AppendResult> append(
            Shard shard, PartitionBatch batch, AppendOptions appendOptions, RequestOptions options, Runnable release) {
        var open = shard.partitionIfOpen(batch.topicId(), batch.index());
        if (open != null) return append(open, batch.records(), appendOptions, options, release);
        return shard.find(batch.topicId(), batch.index()).flatMap(found -> switch (found) {
            case Shard.LookupResult.Local(var partition) ->
                append(partition, batch.records(), appendOptions, options, release);
            case Shard.LookupResult.Unavailable(var code) -> {
                var view = shard.image().view(batch.topicId());
                if (view.isEmpty()) yield Promise.completed(refused(code, release));
                release.run();
                yield Promise.completed(new Refused(
                        Errors.INVALID_TOPIC_EXCEPTION,
                        view.get().name() + " is a view, which can only be read: produce to its source"));
            }
        });
    }

    private static Promise<AppendResult> append(
            Partition partition, ByteBuffer records, AppendOptions options, RequestOptions request, Runnable release) {
        if (request.version() < FIRST_VERSION_WITH_ZSTD && isZstd(records)) {
            return Promise.completed(refused(Errors.UNSUPPORTED_COMPRESSION_TYPE, release));
        }
        if (request.takesOnlyDuplicates() && partition.isLeader() && !isDuplicate(partition, records))
            return Promise.completed(refused(Errors.UNKNOWN_PRODUCER_ID, release));
        long pauseNs = partition.producerPauseNs(request.recordBytes());
        if (pauseNs > 0)
            Shards.execute(
                    request.context().shard(),
                    () -> request.context().connection().pauseRequests(pauseNs));
        return request.isFromNode() && areDelayed(partition, records)
                ? DelayedAppends.of(partition).appendFromNode(records, options, release)
                : partition.append(records, options, release);
    }

    private static boolean isDuplicate(Partition partition, ByteBuffer records) {
        return records.remaining() >= RecordBatch.HEADER_BYTES
                && partition.mirror().contains(new RecordBatch(records, records.position()));
    }

    /// Whether the records are delivered later, or were.
    private static boolean areDelayed(Partition partition, ByteBuffer records) {
        return partition.topic().equals(TopicNameRules.DELAYED_RECORDS)
                || (records.remaining() >= RecordBatch.HEADER_BYTES
                        && DelayProducers.isDelayProducer(new RecordBatch(records, records.position()).producerId()));
    }

    private static boolean isZstd(ByteBuffer records) {
        return records.remaining() >= RecordBatch.HEADER_BYTES
                && new RecordBatch(records, records.position()).codec() == ZSTD;
    }

    private AppendOptions withVerifier(
            Shard shard, PartitionBatch batch, RequestOptions options, String transactionalId) {
        var verifier = new ProduceTxnVerifier(
                txnCoordinator, shard, transactionalId, batch.topicId(), batch.index(), options.version());
        return new AppendOptions(
                options.appendOptions().acks(), options.appendOptions().timeoutMs(), verifier);
    }

    private static AppendResult refused(Errors code, Runnable release) {
        release.run();
        return new Refused(code, code.message());
    }

    /// The batches in the order of the request. If it names a partition again, only the last batch counts, as in
    /// Kafka.
    private static List<PartitionBatch> batches(RequestContext context, ProduceRequestData request) {
        var batches = new ArrayList<PartitionBatch>();
        for (var topic : request.topicData()) {
            var id = topicId(context, topic);
            for (var data : topic.partitionData()) batches.add(new PartitionBatch(id, topic, data));
        }
        return batches.size() == 1 ? batches : lastOfEachPartition(batches);
    }

    private static List<PartitionBatch> lastOfEachPartition(List<PartitionBatch> batches) {
        var partitions = HashSet.<TopicIdPartition>newHashSet(batches.size());
        var last = new ArrayList<PartitionBatch>(batches.size());
        for (var batch : batches.reversed()) if (partitions.add(batch.partition())) last.add(batch);
        return last.reversed();
    }

    /// The topic's id, or the zero id if there is no topic of that name. No topic has the zero id.
    private static Uuid topicId(RequestContext context, TopicProduceData topic) {
        if (context.version() >= FIRST_VERSION_WITH_TOPIC_IDS) return topic.topicId();
        return context.image()
                .readableTopic(topic.name())
                .map(existing -> existing.id())
                .orElse(Uuid.ZERO_UUID);
    }

    /// Refuses batches because of an invalid `acks`. Partitions that do not exist are reported as such, as in
    /// Kafka.
    private static List<AppendResult> refuseAcks(RequestContext context, List<PartitionBatch> batches) {
        return batches.stream()
                .map(batch -> {
                    var topic = context.image().topic(batch.topicId());
                    if (topic.isEmpty()) return Errors.UNKNOWN_TOPIC_ID;
                    return topic.get().partition(batch.index()).isEmpty()
                            ? Errors.UNKNOWN_TOPIC_OR_PARTITION
                            : Errors.INVALID_REQUIRED_ACKS;
                })
                .<AppendResult>map(code -> new Refused(code, code.message()))
                .toList();
    }

    /// @param results a result for each of the batches
    private static ProduceResponseData response(
            RequestContext context, List<PartitionBatch> batches, List<AppendResult> results) {
        var topics = new TopicProduceResponseCollection(KeyedLists.capacityFor(batches.size()));
        var hints = new LeaderHints(context, FIRST_VERSION_WITH_LEADERS);
        boolean anyRefused = false;
        for (int i = 0; i < batches.size(); i++) {
            var batch = batches.get(i);
            var result = results.get(i);
            anyRefused |= result instanceof Refused;
            var partition = response(context, batch.index(), result);
            if (result instanceof Refused refused) {
                hints.leader(batch.topicId(), batch.index(), refused.code())
                        .ifPresent(state -> partition.setCurrentLeader(new LeaderIdAndEpoch()
                                .setLeaderId(state.leader())
                                .setLeaderEpoch(state.leaderEpoch())));
            }
            topicResponse(topics, batch.topic()).partitionResponses().add(partition);
        }
        var response = new ProduceResponseData().setResponses(topics);
        if (!anyRefused) return response;
        if (context.expectsNoResponse())
            context.connection().onUnansweredRefusal("a batch sent with acks=0 was refused");
        hints.leaderEndpoints((node, endpoint) -> new NodeEndpoint()
                        .setNodeId(node.id())
                        .setHost(endpoint.host())
                        .setPort(endpoint.port())
                        .setRack(node.rack().isEmpty() ? null : node.rack()))
                .forEach(response.nodeEndpoints()::add);
        return response;
    }

    /// The entry of a topic, which is added if it is missing.
    public static TopicProduceResponse topicResponse(TopicProduceResponseCollection topics, TopicProduceData topic) {
        var existing = topics.find(topic.name(), topic.topicId());
        if (existing != null) return existing;
        var response = new TopicProduceResponse().setName(topic.name()).setTopicId(topic.topicId());
        topics.add(response);
        return response;
    }

    private static PartitionProduceResponse response(RequestContext context, int index, AppendResult result) {
        var response = new PartitionProduceResponse().setIndex(index);
        return switch (result) {
            case Appended(var offsets, long appendTimeMs, long logStart, long originalTimeMs) -> {
                if (originalTimeMs >= 0) OriginalTimestampField.write(originalTimeMs, response, context.version());
                yield response.setBaseOffset(offsets.first())
                        .setLogAppendTimeMs(appendTimeMs)
                        .setLogStartOffset(logStart);
            }
            case Refused(var code, var reason, var recordErrors, boolean isAppended) -> {
                if (isAppended) RefusedAfterAppendField.write(response, context.version());
                yield response.setErrorCode(context.countError(errorForVersion(context, code))
                                .code())
                        .setErrorMessage(reason)
                        .setRecordErrors(recordErrors.stream()
                                .map(error -> new BatchIndexAndErrorMessage()
                                        .setBatchIndex(error.index())
                                        .setBatchIndexErrorMessage(error.reason()))
                                .toList())
                        .setBaseOffset(-1)
                        .setLogStartOffset(-1);
            }
        };
    }

    private static Errors errorForVersion(RequestContext context, Errors code) {
        return context.version() < FIRST_VERSION_WITH_TOPIC_IDS ? PartitionLookup.toNameBasedError(code) : code;
    }
}
