package io.millrace.link.mirror;

import io.millrace.link.cluster.FetchedBatches;
import io.millrace.link.cluster.PartitionAddress;
import io.millrace.link.cluster.SourceCluster;
import io.millrace.link.connection.Call;
import io.millrace.link.connection.SourceText;
import io.millrace.model.OffsetRange;
import io.millrace.model.Promise;
import io.millrace.model.Result;
import io.millrace.model.link.MirrorState;
import io.millrace.model.record.RecordBatch;
import io.millrace.replica.MirrorLog;
import io.millrace.replica.append.AppendOptions;
import io.millrace.replica.append.AppendResult;
import io.millrace.replica.append.AppendResult.Refused;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.jspecify.annotations.Nullable;

/// Sends the batches that producers write to a mirror to its source, unchanged.
///
/// Invariants:
///
/// 1. A batch is acknowledged only when the link has brought it back and it is committed here. So a promotion
///    loses no acknowledged batch, and recognizes the retry of any other batch that has come back.
/// 2. One batch is sent at a time, and its failure fails the batches behind it. So none overtakes another.
final class Forwarding implements MirrorLog.Forwarder {

    /// Nothing is sent while the mirror is further behind.
    static final long MAX_LAG_MS = 5_000;

    /// Further batches are refused, and their producers retry.
    private static final int MAX_BATCHES = 1_000;

    /// Kafka handles one request of a connection at a time.
    private static final int CHANNELS = 8;

    private static final int SOURCE_TIMEOUT_MS = 10_000;
    private static final Duration TIMEOUT = Duration.ofSeconds(15);

    /// A batch of a producer. It holds the bytes of its request until it has its result.
    private static final class Pending {

        private final RecordBatch batch;
        private final Promise<AppendResult> result = new Promise<>();

        /// Where the source has appended it; null before that.
        private @Nullable OffsetRange offsets;

        private long appendTimeMs = -1;

        Pending(RecordBatch batch) {
            this.batch = batch;
        }
    }

    private final LedMirror mirror;
    private final SourceCluster source;
    private final Supplier<@Nullable PartitionAddress> leader;
    private final LinkTraffic traffic;
    private final ArrayDeque<Pending> unsent = new ArrayDeque<>(0);

    /// All batches without a result, in their order.
    private final Set<Pending> pending = new LinkedHashSet<>();

    private final Runnable commitListener = this::acknowledge;
    private boolean isSending;

    Forwarding(
            LedMirror mirror, SourceCluster source, Supplier<@Nullable PartitionAddress> leader, LinkTraffic traffic) {
        this.mirror = mirror;
        this.source = source;
        this.leader = leader;
        this.traffic = traffic;
    }

    @Override
    public Promise<AppendResult> forward(RecordBatch batch, AppendOptions options, Runnable release) {
        var added = new Pending(batch);
        long timeoutMs = Math.clamp(options.timeoutMs(), 1_000, TIMEOUT.toMillis());
        long timeoutNs = TimeUnit.MILLISECONDS.toNanos(timeoutMs);
        var timer = mirror.cluster()
                .loop()
                .schedule(timeoutNs, () -> refuseAll("the records have not come back from the source in time"));
        added.result.thenAccept(_ -> {
            timer.cancel();
            pending.remove(added);
            release.run();
        });
        if (pending.size() >= MAX_BATCHES) {
            refuse(added, Errors.NOT_ENOUGH_REPLICAS, "too many batches wait for the source");
        } else {
            pending.add(added);
            unsent.add(added);
            sendNext();
        }
        return added.result;
    }

    private void sendNext() {
        if (isSending || unsent.isEmpty()) return;
        var address = leader.get();
        if (address == null) {
            refuseUnsent("the link is behind its source, or does not reach it");
            return;
        }
        var next = unsent.remove();
        isSending = true;
        traffic.onForwarded(next.batch.sizeBytes());
        int channel = MirrorFetcher.CHANNEL + 1 + Math.floorMod(address.name().hashCode(), CHANNELS);
        var response = source.send(address.leader(), channel, produceCall(address, next.batch), TIMEOUT);
        response.map(produced -> produced.responses()
                        .iterator()
                        .next()
                        .partitionResponses()
                        .getFirst())
                .thenAccept(reply -> {
                    isSending = false;
                    if (!next.result.isDone()) {
                        if (reply instanceof Result.Success<PartitionProduceResponse> answer)
                            onAnswer(next, answer.value());
                        else onFailure(next, reply.problem());
                    }
                    sendNext();
                });
    }

    /// The bytes are copied, because the batch may time out before its request is written.
    private static Call<ProduceResponseData> produceCall(PartitionAddress address, RecordBatch batch) {
        var records = MemoryRecords.readableRecords(
                ByteBuffer.allocate(batch.sizeBytes()).put(batch.bytes()).flip());
        var request = new ProduceRequestData().setAcks((short) -1).setTimeoutMs(SOURCE_TIMEOUT_MS);
        request.topicData()
                .add(new TopicProduceData()
                        .setName(address.topic())
                        .setTopicId(address.topicId())
                        .setPartitionData(List.of(new PartitionProduceData()
                                .setIndex(address.index())
                                .setRecords(records))));
        return new Call<>(ApiKeys.PRODUCE, 7, address.hasTopicId() ? 13 : 12, _ -> request, ProduceResponseData.class);
    }

    private void onAnswer(Pending sent, PartitionProduceResponse answer) {
        var code = Errors.forCode(answer.errorCode());
        var reason = "the source of this mirror answers %s: %s"
                .formatted(code, SourceText.excerpt(Objects.requireNonNullElse(answer.errorMessage(), code.message())));
        if (code == Errors.NONE && answer.baseOffset() >= 0 && answer.baseOffset() <= FetchedBatches.MAX_OFFSET) {
            sent.offsets = new OffsetRange(answer.baseOffset(), answer.baseOffset() + sent.batch.recordCount());
            sent.appendTimeMs = answer.logAppendTimeMs();
            mirror.log().onAccepted(sent.batch);
            acknowledge();
        } else if (code == Errors.NONE
                || code == Errors.DUPLICATE_SEQUENCE_NUMBER
                || code.exception() instanceof RetriableException) {
            // a duplicate is acknowledged by a later retry, when this log has the original
            onFailure(sent, reason);
        } else {
            sent.result.complete(new Refused(code, reason));
        }
    }

    private void onFailure(Pending sent, String reason) {
        refuse(sent, Errors.NOT_ENOUGH_REPLICAS_AFTER_APPEND, reason);
        refuseUnsent(reason);
    }

    private void acknowledge() {
        var partition = mirror.partition();
        partition.removeListener(commitListener);
        if (!mirror.isIn(MirrorState::isCopying)) return;
        for (var waiting : List.copyOf(pending)) {
            var offsets = waiting.offsets;
            if (offsets == null || offsets.end() > partition.highWatermark() || waiting.result.isDone()) continue;
            // after an unclean election at the source, other records may have these offsets
            if (waiting.batch.hasProducerId() && !mirror.log().contains(waiting.batch))
                refuse(waiting, Errors.NOT_ENOUGH_REPLICAS_AFTER_APPEND, "the source has lost the batch");
            else
                waiting.result.complete(
                        new AppendResult.Appended(offsets, waiting.appendTimeMs, partition.logStartOffset()));
        }
        if (!pending.isEmpty()) partition.addListener(commitListener);
    }

    /// Tells the producers of all batches to retry.
    void refuseAll(String reason) {
        refuseUnsent(reason);
        for (var waiting : List.copyOf(pending)) refuse(waiting, Errors.NOT_ENOUGH_REPLICAS_AFTER_APPEND, reason);
    }

    private void refuseUnsent(String reason) {
        while (!unsent.isEmpty()) refuse(unsent.remove(), Errors.NOT_ENOUGH_REPLICAS, reason);
    }

    private void refuse(Pending refused, Errors code, String reason) {
        if (refused.result.isDone()) return;
        if (mirror.partition().isLeader()) mirror.log().expectRetry(refused.batch);
        refused.result.complete(new Refused(code, reason, List.of(), code == Errors.NOT_ENOUGH_REPLICAS_AFTER_APPEND));
    }

    boolean isBusy() {
        return isSending || !pending.isEmpty();
    }
}
