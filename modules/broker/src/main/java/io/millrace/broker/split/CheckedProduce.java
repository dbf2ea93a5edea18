package io.millrace.broker.split;

import io.millrace.broker.produce.ProduceHandler;
import io.millrace.broker.split.RefusedBatches.FirstRecord;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.Topic;
import io.millrace.model.PartitionId;
import io.millrace.model.Promise;
import io.millrace.model.Split;
import io.millrace.model.record.BatchParser;
import io.millrace.model.record.Cancellations;
import io.millrace.model.record.RecordBatch;
import io.millrace.replica.append.AppendResult;
import io.millrace.request.ApiHandler;
import io.millrace.request.RequestContext;
import io.millrace.wire.PrivateTag;
import io.millrace.wire.RefusedAfterAppendField;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.BatchIndexAndErrorMessage;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.jspecify.annotations.Nullable;

/// One produce request whose keys may be looked at. Misplaced keys are refused if their topic says so. Moved keys
/// make their producer refresh its metadata, and keep their split open. Belongs to the connection's loop.
final class CheckedProduce {

    /// Until then after an [Announcement], a client may be refreshing its metadata by itself.
    private static final long REFUSAL_DELAY_NS = Duration.ofMillis(300).toNanos();
    private static final long REMINDER_DELAY_NS = Duration.ofSeconds(2).toNanos();

    /// How long requests are refused while a retry is missing. KafkaJS retries after 240 ms, with other batches.
    private static final long RETRY_TIMEOUT_NS = Duration.ofSeconds(2).toNanos();
    private static final long UNNAMED_RETRY_TIMEOUT_NS = Duration.ofMillis(200).toNanos();

    /// A timestamp further from the clock says nothing about when a record was sent.
    private static final long MAX_TIMESTAMP_AGE_MS = 60_000;

    private record Moved(int count, boolean isOutOfOrder) {}

    private record Misplaced(TopicProduceData topic, int partition, AppendResult.RecordError error) {}

    private final SplitRuntime runtime;
    private final RequestContext context;
    private final ProduceRequestData request;
    private final ClusterImage image;
    private final TopicUser user;
    private final long nowNs;
    private final Map<PartitionId, Moved> moved = new LinkedHashMap<>();
    private final List<Misplaced> misplaced = new ArrayList<>();
    private boolean needsRefresh;

    CheckedProduce(SplitRuntime runtime, RequestContext context, ProduceRequestData request) {
        this.runtime = runtime;
        this.context = context;
        this.request = request;
        image = context.image();
        user = runtime.users(context.shard()).of(context);
        nowNs = runtime.node().clock().monotonicNs();
    }

    Promise<ProduceResponseData> handle(ApiHandler<ProduceRequestData, ProduceResponseData> handler) {
        if (request.acks() == 0) user.keepOpen();
        var quotas = context.quotas();
        if (quotas != null) user.setThrottledUntil(nowNs + quotas.pauseNs());
        for (var data : request.topicData()) check(data);
        // without a response, the client refreshes before it retries; the requests behind it must not
        // overtake it
        boolean isDropped = user.isClosed() && request.acks() != 0;
        if (isDropped) context.suppressResponse();
        if (isDropped || isRefused()) return awaitSplits(refuseAll());
        for (var batch : misplaced)
            batch.topic()
                    .setPartitionData(batch.topic().partitionData().stream()
                            .filter(data -> data.index() != batch.partition())
                            .toList());
        return handler.handle(context, request).flatMap(response -> awaitSplits(addMisplaced(response)));
    }

    private void check(TopicProduceData data) {
        var topic = topic(data.topicId(), data.name());
        if (topic == null) return;
        var writer = user.writer(image, topic, runtime.samples(), nowNs);
        if (writer == null) return;
        var layout = writer.layout(image, topic);
        if (!layout.isEnforced() && PrivateTag.WRITTEN_AGAIN.isIn(request)) return;
        for (var partition : data.partitionData()) {
            if (partition.index() < layout.count()) writer.onKnown(partition.index() + 1);
            boolean isSampled = writer.takeSample(nowNs);
            if (isSampled || layout.checksEveryKey()) check(data, partition, writer, layout);
            if (isSampled && writer.sample().hasKeys()) runtime.samples().remember(topic.id(), writer.sample());
        }
        if (user.isStale(topic)
                && request.acks() != 0
                && runtime.growing(context.shard()).isKnownFor(topic.id(), 0)) refreshStale(writer, topic);
    }

    /// The splits wait for this client, also if none of its keys has moved.
    private void refreshStale(TopicWriter writer, Topic topic) {
        if (user.library() == ClientLibrary.OLD_KAFKA_PYTHON) return;
        if (user.library().refreshesOnDisconnect()) remind(topic);
        else needsRefresh |= writer.takeRefusal();
        writer.onKnown(topic.partitions().size());
    }

    private void remind(Topic topic) {
        boolean isClosing = runtime.users(context.shard()).remind(context, topic);
        if (isClosing && user.library() == ClientLibrary.OLD_LIBRDKAFKA) user.onClosed();
    }

    private void check(TopicProduceData topic, PartitionProduceData data, TopicWriter writer, KeyLayout layout) {
        var batch = layout.topic().partition(data.index()).isPresent() ? batchWithKeys(data) : null;
        if (batch == null) return;
        boolean onlyCancels = onlyCancels(batch, layout);
        if (onlyCancels
                && Cancellations.haveScope(batch, runtime.node().codecs().reader())) return;
        var cachedCounts = runtime.growing(context.shard())
                .plainGrowths()
                .cachedCounts(layout.topic().id(), nowNs);
        var scanners = runtime.node().codecs().scanners();
        var scanner = scanners.take();
        var placement = writer.sample().add(batch, data.index(), layout, cachedCounts, scanner, nowNs);
        scanners.giveBack(scanner);
        // they have no order, but miss their records if their client hashes differently, which the sample shows
        if (onlyCancels) return;
        if (request.acks() == 0) writer.sample().onUnacknowledged();
        if (placement.misplaced() != null) misplaced.add(new Misplaced(topic, data.index(), placement.misplaced()));
        int count = placement.count();
        // without acknowledgements there is no order to keep, and asking for a refresh would lose records
        if (count == layout.count() || request.acks() == 0) return;
        boolean isRecent = Math.abs(runtime.node().clock().wallMs() - batch.baseTimestampMs()) < MAX_TIMESTAMP_AGE_MS;
        moved.put(
                new PartitionId(layout.topic().id(), data.index()),
                new Moved(count, isRecent && writer.sample().hasGoneBack(batch, count)));
        if (layout.accepts(count, data.index())) askToRefresh(writer, layout, data.index(), count);
    }

    /// Null if the batch is invalid, or if its keys may be in any partition.
    private @Nullable RecordBatch batchWithKeys(PartitionProduceData data) {
        if (!(data.records() instanceof MemoryRecords records)
                || !(BatchParser.parse(records.buffer()) instanceof BatchParser.Parsed.Batches(var batches))
                || batches.size() != 1) return null;
        var batch = batches.getFirst();
        return batch.isControl() || batch.isRedriven() ? null : batch;
    }

    private boolean onlyCancels(RecordBatch batch, KeyLayout layout) {
        return image.ownPolicy(layout.topic().name()).hadDelays()
                && Cancellations.isSmall(batch)
                && Cancellations.fill(batch, 0, runtime.node().codecs().reader());
    }

    private void askToRefresh(TopicWriter writer, KeyLayout layout, int partition, int count) {
        var growing = runtime.growing(context.shard());
        var topic = layout.topic();
        // the client has missed an earlier growth, however new the latest is
        boolean isLate =
                topic.splits().find(partition, count).filter(Split::isOpen).isEmpty();
        if (user.library().refreshesOnDisconnect()) {
            // this may be the retry of a request that another loop has dropped
            if (user.library() == ClientLibrary.OLD_LIBRDKAFKA && user.ageNs(nowNs) < REMINDER_DELAY_NS) return;
            if (isLate || growing.isKnownFor(topic.id(), REMINDER_DELAY_NS)) remind(topic);
        } else if (user.library() != ClientLibrary.OLD_KAFKA_PYTHON
                && (isLate || growing.isKnownFor(topic.id(), REFUSAL_DELAY_NS))) {
            // KafkaJS would drop the records that it then has for a broker that has responded already
            boolean isSafe = user.library() != ClientLibrary.UNNAMED || layout.hasOneLeader(partition, count);
            needsRefresh |= isSafe && writer.takeRefusal();
        }
    }

    private boolean isRefused() {
        var refused = user.refused();
        boolean awaitsRetry = refused.awaitsRetry(nowNs);
        if (!needsRefresh) return awaitsRetry && request.acks() != 0 && !refused.admit(firstRecords());
        refused.refuse(
                firstRecords(),
                nowNs + (user.library() == ClientLibrary.UNNAMED ? UNNAMED_RETRY_TIMEOUT_NS : RETRY_TIMEOUT_NS));
        return true;
    }

    private Map<PartitionId, FirstRecord> firstRecords() {
        var firsts = new LinkedHashMap<PartitionId, FirstRecord>();
        for (var data : request.topicData()) {
            var topic = topic(data.topicId(), data.name());
            for (var partition : data.partitionData()) {
                if (topic == null
                        || partition.index() < 0
                        || !(partition.records() instanceof MemoryRecords records)
                        || records.sizeInBytes() < RecordBatch.HEADER_BYTES) continue;
                var batch = new RecordBatch(records.buffer(), records.buffer().position());
                firsts.put(
                        new PartitionId(topic.id(), partition.index()),
                        new FirstRecord(batch.baseTimestampMs(), batch.baseSequence()));
            }
        }
        return firsts;
    }

    /// KafkaJS repeats a whole request, so no part of it may be appended.
    private ProduceResponseData refuseAll() {
        var response = new ProduceResponseData();
        for (var topic : request.topicData())
            for (var data : topic.partitionData())
                refuse(
                        add(response, topic, data.index()),
                        Errors.NOT_LEADER_OR_FOLLOWER,
                        "partitions were added: refresh the metadata");
        return response;
    }

    private ProduceResponseData addMisplaced(ProduceResponseData response) {
        for (var batch : misplaced) {
            var error = new BatchIndexAndErrorMessage()
                    .setBatchIndex(batch.error().index())
                    .setBatchIndexErrorMessage(batch.error().reason());
            refuse(
                            add(response, batch.topic(), batch.partition()),
                            Errors.INVALID_RECORD,
                            batch.error().reason())
                    .setRecordErrors(List.of(error));
            if (request.acks() == 0)
                context.connection().onUnansweredRefusal("a batch with acks=0 has a misplaced key");
        }
        return response;
    }

    /// Completes when the splits cover the moved keys.
    private Promise<ProduceResponseData> awaitSplits(ProduceResponseData response) {
        if (moved.isEmpty() && image.index() == context.image().index()) return Promise.completed(response);
        var covered = new ArrayList<Promise<Boolean>>();
        for (var results : response.responses()) {
            var topic = topic(results.topicId(), results.name());
            if (topic == null) continue;
            for (var result : results.partitionResponses())
                if (topic.partition(result.index()).isPresent()) covered.add(awaitSplits(topic, result));
        }
        return Promise.allOf(covered).map(_ -> response);
    }

    private Promise<Boolean> awaitSplits(Topic topic, PartitionProduceResponse result) {
        var id = new PartitionId(topic.id(), result.index());
        // if the topic has grown since the check, any key may have moved
        var keys = moved.getOrDefault(id, new Moved(topic.partitions().size(), false));
        if (split(id, keys).isEmpty()) return Promise.completed(true);
        long offset = result.errorCode() == Errors.NONE.code() ? result.baseOffset() : -1;
        var batch = new SplitLeader.MovedKeys(
                user.client(), keys.count(), offset, user.pauseNs(nowNs), keys.isOutOfOrder());
        return runtime.onMovedKeys(context.shard(), id, batch).map(isCovered -> {
            if (!isCovered)
                RefusedAfterAppendField.write(
                        refuse(result, Errors.NOT_LEADER_OR_FOLLOWER, "the leader has changed"), context.version());
            split(id, keys).filter(Split::isFinal).ifPresent(split -> runtime.countIfLate(topic, split, offset));
            return isCovered;
        });
    }

    private Optional<Split> split(PartitionId parent, Moved keys) {
        return context.image()
                .topic(parent.topicId())
                .flatMap(topic -> topic.splits().find(parent.index(), keys.count()));
    }

    private PartitionProduceResponse refuse(PartitionProduceResponse result, Errors code, String reason) {
        return result.setErrorCode(context.countError(code).code())
                .setErrorMessage(reason)
                .setBaseOffset(-1)
                .setLogStartOffset(-1);
    }

    private static PartitionProduceResponse add(ProduceResponseData response, TopicProduceData topic, int partition) {
        var result = new PartitionProduceResponse().setIndex(partition);
        ProduceHandler.topicResponse(response.responses(), topic)
                .partitionResponses()
                .add(result);
        return result;
    }

    private @Nullable Topic topic(Uuid id, String name) {
        return (id.equals(Uuid.ZERO_UUID) ? image.topic(name) : image.topic(id)).orElse(null);
    }
}
