package io.millrace.queue.delivery;

import static io.millrace.model.NameText.shellWord;

import io.millrace.config.GroupSettings;
import io.millrace.config.ResumePoints;
import io.millrace.coordinator.delivery.InFlightRecords;
import io.millrace.coordinator.sharestate.SharePartition;
import io.millrace.coordinator.sharestate.ShareState;
import io.millrace.metadata.image.ConfigResource;
import io.millrace.model.Promise;
import io.millrace.queue.sharestate.ShareStateStore.ReadResult;
import io.millrace.replica.Partition;
import io.millrace.replica.Shard;
import io.millrace.replica.read.TimeResult;
import io.millrace.request.TimeSearch;
import java.time.Duration;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reads the stored state of a group in a partition, and chooses the start offset if there is none. Transient
/// errors are retried. Belongs to the loop of the partition.
final class StoredStateReader {

    private static final Logger LOG = LoggerFactory.getLogger(StoredStateReader.class);

    private static final long RETRY_DELAY_NS = 100_000_000;
    private static final String BY_DURATION = "by_duration:";
    private static final long UNKNOWN = -1;

    sealed interface Result {

        /// @param epoch      see [ShareState#epoch]
        /// @param skippedEnd see [Progress#skippedEnd]
        record Found(InFlightRecords records, int epoch, long skippedEnd) implements Result {}

        record Refused(Errors code) implements Result {}
    }

    private final SharePartition key;
    private final Partition partition;
    private final int leaderEpoch;
    private final Shard shard;
    private final DeliveryContext context;
    private final DeliverySettings settings;

    StoredStateReader(DeliverySource source, int leaderEpoch) {
        this.key = source.key();
        this.partition = source.partition();
        this.leaderEpoch = leaderEpoch;
        this.shard = source.shard();
        this.context = source.context();
        this.settings = source.settings();
    }

    /// Whether an error of the state's coordinator passes by itself. The others say that this node has to read
    /// the state again, or has lost the partition.
    static boolean isTransient(Errors code) {
        boolean isFenced = code == Errors.FENCED_LEADER_EPOCH || code == Errors.FENCED_STATE_EPOCH;
        return !isFenced && code.exception() instanceof RetriableException;
    }

    Promise<Result> read() {
        return context.store().read(shard, key, leaderEpoch).flatMap(result -> switch (result) {
            case ReadResult.Found(var state) -> records(state);
            case ReadResult.Refused(var code) ->
                isTransient(code) && partition.isLeader() ? retry() : Promise.completed(new Result.Refused(code));
        });
    }

    private Promise<Result> retry() {
        var promise = new Promise<Result>();
        shard.loop().schedule(RETRY_DELAY_NS, () -> read().thenAccept(promise::complete));
        return promise;
    }

    private Promise<Result> records(ShareState state) {
        if (!partition.hasAllCommittedRecords())
            return partition.isLeader()
                    ? retry()
                    : Promise.completed(new Result.Refused(Errors.NOT_LEADER_OR_FOLLOWER));
        long logEnd = partition.logEndOffset();
        if (state.endOffset() > logEnd) return restartAt(Math.min(state.startOffset(), logEnd));
        if (state.startOffset() != ShareState.UNKNOWN_OFFSET)
            return Promise.completed(new Result.Found(
                    new InFlightRecords(state, context.now()),
                    state.epoch(),
                    state.progress().skippedEnd()));
        long resumed = resumeOffset();
        if (resumed > partition.logStartOffset())
            return Promise.completed(new Result.Found(new InFlightRecords(resumed), state.epoch(), 0));
        return firstOffset().flatMap(offset -> {
            if (offset == UNKNOWN) return retry();
            logOlderRecords(offset);
            return Promise.completed(new Result.Found(new InFlightRecords(offset), state.epoch(), offset));
        });
    }

    /// A group that would begin with the first record leaves out what a deleted queue of its name has finished.
    private long resumeOffset() {
        if (!settings.beginsWithFirstRecord()) return 0;
        var text = shard.image().config(ConfigResource.group(key.group())).get(GroupSettings.QUEUE_RESUME.name());
        return Math.min(
                ResumePoints.parse(text).offset(key.topicId().toString(), key.partition()), partition.highWatermark());
    }

    /// Users of other queues expect that a new group gets what is in the topic already.
    private void logOlderRecords(long offset) {
        long count = offset - partition.logStartOffset();
        if (count <= 0) return;
        LOG.info(
                "share group {} is new in partition {} and does not get the {} records before offset {}, because its"
                        + " share.auto.offset.reset is {}; to deliver them, stop its members and type: millrace group"
                        + " reset-offsets {} --to earliest --execute",
                key.group(),
                partition,
                count,
                offset,
                settings.offsetReset(),
                shellWord(key.group()));
    }

    /// The end of the log was lost, for example in an unclean election. The stored offsets after it will belong to
    /// other records, which must not count as finished, neither here nor for the next leader. Final states remain
    /// until a reset, so all of them are forgotten.
    private Promise<Result> restartAt(long offset) {
        LOG.warn(
                "share group {} continues in partition {} at offset {}, because records were lost: the log ends at {}",
                key.group(),
                partition,
                offset,
                partition.logEndOffset());
        return context.store().reset(shard, key, offset).flatMap(code -> code == Errors.NONE ? read() : retry());
    }

    /// Where a group begins that has not consumed the partition before.
    private Promise<Long> firstOffset() {
        var reset = settings.offsetReset();
        if (settings.beginsWithFirstRecord()) return Promise.completed(partition.logStartOffset());
        long end = partition.highWatermark();
        if (!reset.startsWith(BY_DURATION)) return Promise.completed(end);
        long timeMs = context.clock().wallMs()
                - Duration.parse(reset.substring(BY_DURATION.length())).toMillis();
        var search = new TimeSearch(shard, partition, context.coldReads(), context.reader(), end);
        return search.firstAtOrAfter(timeMs).map(result -> switch (result) {
            case TimeResult.Found(var found) -> found.offset();
            case TimeResult.None() -> end;
            case TimeResult.Failed _ -> UNKNOWN;
        });
    }
}
