package io.millrace.link.mirror;

import io.millrace.coordinator.delay.DelayLogEntry.SourceBatch;
import io.millrace.coordinator.delay.UndeliveredRecords.Undelivered;
import io.millrace.log.producer.ProducerView;
import io.millrace.metadata.image.MirrorPartition.Fork;
import io.millrace.metadata.image.MirroredTopic;
import io.millrace.metadata.image.TopicNameRules;
import io.millrace.model.PartitionId;
import io.millrace.model.Result;
import io.millrace.model.Task;
import io.millrace.model.link.MirrorState;
import io.millrace.model.record.BatchBuilder;
import io.millrace.model.record.DelayProducers;
import io.millrace.model.record.RecordBatch;
import io.millrace.queue.delay.DelayedAppends;
import io.millrace.request.ConcurrencyLimiter;
import java.util.List;
import java.util.function.Function;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Moves the delayed records that wait for a partition, when the partition changes sides.
final class DelayedHandover {

    private DelayedHandover() {}

    /// Stores what has waited at the source in this cluster's own log of delayed records. Each part has its last
    /// offset as sequence number, so that log recognizes what the next leader stores again.
    ///
    /// @return see [Fork#delayedEnd]
    static Task<Long> takeOver(LedMirror mirror, ConcurrencyLimiter replays) {
        var image = mirror.cluster().image();
        var id = mirror.partition().id();
        var topic = MirroredTopic.find(image, id.topicId()).orElse(null);
        if (topic == null) return Task.failed("the topic is deleted");
        boolean isPlanned = topic.state() == MirrorState.PROMOTED;
        var delayLog = MirroredTopic.delayLogOf(image, topic.mirror().link())
                .filter(_ -> topic.hasDelays(image))
                .orElse(null);
        if (delayLog == null) return Task.of(isPlanned ? Fork.ALL_DELAYED : 0);
        var target = new PartitionId(topic.origin().topicId(), id.index());
        long producerId = DelayProducers.id(
                delayLog.id().getLeastSignificantBits() + topic.origin().generation());
        Function<List<Undelivered>, Task<Boolean>> sink = part -> store(
                mirror,
                producerId,
                part.stream()
                        .filter(waiting -> isOwed(mirror, waiting, isPlanned))
                        .toList());
        return replays.submit(() -> DelayLogReplay.of(mirror.cluster(), DelayLogReplay.logOf(delayLog.topic(), target))
                .then(replay -> replay.forEach(target, sink).map(_ -> isPlanned ? Fork.ALL_DELAYED : replay.end())));
    }

    /// Not if the mirror has its delivery. Nor if the fence has refused the rest of its batch: the producer sends
    /// that batch again.
    private static boolean isOwed(LedMirror mirror, Undelivered waiting, boolean isPlanned) {
        var delivery = waiting.delivery();
        if (delivery != null && hasSequence(mirror.log().producer(delivery.producerId()), delivery.baseSequence()))
            return false;
        var source = waiting.source();
        var producer = isPlanned && !source.isTransactional() ? mirror.log().producer(source.producerId()) : null;
        return producer == null || producer.epoch() != source.epoch() || hasSequence(producer, source.baseSequence());
    }

    /// Sequence numbers begin at 0 again after the highest `int`.
    private static boolean hasSequence(@Nullable ProducerView producer, int sequence) {
        return producer != null && ((producer.lastSequence() - sequence) & Integer.MAX_VALUE) < 1 << 30;
    }

    private static Task<Boolean> store(LedMirror mirror, long producerId, List<Undelivered> part) {
        if (part.isEmpty()) return Task.of(true);
        if (!mirror.isIn(MirrorState::isDetached)) return Task.failed("another node leads the partition");
        var records = part.stream().map(Undelivered::record).toList();
        int sequence = (int) (records.getLast().offset() & Integer.MAX_VALUE);
        var source = new SourceBatch(
                producerId, (short) 0, sequence, false, part.getLast().source().codec());
        return DelayedAppends.of(mirror.partition())
                .takeOver(source, records)
                .tryMap(code -> code == Errors.NONE
                        ? Result.of(true)
                        : Result.failed("delayed records cannot be stored now: " + code));
    }

    /// Appends the records that wait for `original` in this cluster, and that its new source has not taken over,
    /// to the topic that saves its records. Their timestamps are their due times.
    ///
    /// @param savedBefore how many of them earlier attempts have appended
    static Task<Boolean> save(LedMirror saved, PartitionId original, Fork fork, long savedBefore) {
        var image = saved.cluster().image();
        var delayLog = image.topic(TopicNameRules.DELAYED_RECORDS).orElse(null);
        boolean hasDelays = MirroredTopic.find(image, original.topicId())
                .filter(topic -> topic.hasDelays(image))
                .isPresent();
        if (delayLog == null || !hasDelays || fork.delayedEnd() == Fork.ALL_DELAYED) return Task.of(true);
        int epoch = saved.partition().state().leaderEpoch();
        long[] toSkip = {savedBefore};
        return DelayLogReplay.of(saved.cluster(), DelayLogReplay.logOf(delayLog, original))
                .then(replay -> replay.forEach(original, part -> {
                    var batch = new BatchBuilder();
                    // the outcome of a transaction may have come after the fork, although its records came before
                    for (var waiting : part)
                        if ((waiting.arrival() >= fork.delayedEnd()
                                        || waiting.source().isTransactional())
                                && toSkip[0]-- <= 0) batch.add(waiting.record());
                    boolean isAppended = saved.partition().state().leaderEpoch() == epoch
                            && (batch.isEmpty()
                                    || saved.partition()
                                            .append(new RecordBatch(batch.build(), 0))
                                            .isPresent());
                    return isAppended ? Task.of(true) : Task.failed("the partition has another leader epoch");
                }));
    }
}
