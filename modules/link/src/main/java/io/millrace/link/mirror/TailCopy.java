package io.millrace.link.mirror;

import io.millrace.link.cluster.PartitionAddress;
import io.millrace.link.cluster.PartitionRequests;
import io.millrace.metadata.image.MirrorPartition.Fork;
import io.millrace.model.PartitionId;
import io.millrace.model.Result;
import io.millrace.model.Task;
import io.millrace.model.link.MirrorState;
import io.millrace.model.record.RecordBatch;
import io.millrace.request.ConcurrencyLimiter;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Fills one partition of a topic that is [MirrorState#RECEIVING]: copies the batches that another local topic is
/// about to give up, at their offsets. The log end is the position, so the next leader goes on without a
/// duplicate.
/// The delayed records that only this cluster has follow these batches.
final class TailCopy {

    private static final Logger LOG = LoggerFactory.getLogger(TailCopy.class);

    private static final int READ_BYTES = 4 << 20;

    private final LedMirror mirror;
    private final PartitionId original;
    private final ConcurrencyLimiter reads;

    /// The batches before it are copied, or not wanted.
    private long position;

    private boolean isReading;
    private boolean isAtEnd;
    private boolean hasDelayedRecords;

    TailCopy(LedMirror mirror, Uuid originalTopic, ConcurrencyLimiter reads) {
        this.reads = reads;
        this.mirror = mirror;
        this.original = new PartitionId(originalTopic, mirror.partition().id().index());
    }

    void step() {
        if (isReading || !mirror.log().isSettled()) return;
        var image = mirror.cluster().image();
        var topic = image.topic(original.topicId()).orElse(null);
        var saving = image.links().mirror(original.topicId());
        var fork = saving != null && saving.state() == MirrorState.ARCHIVING
                ? Fork.at(0)
                : image.links().partition(original).fork();
        var copied = mirror.stored().fork();
        if (topic == null || fork == null || hasDelayedRecords) {
            CopyEnd.finish(mirror, new LagTracker(), Fork.ALL_DELAYED);
        } else if (copied != null) {
            mirror.log().advanceStart(Math.min(fork.firstAffectedOffset(), copied.offset()));
            long savedBefore = mirror.partition().logEndOffset() - copied.offset();
            read(() -> DelayedHandover.save(mirror, original, fork, savedBefore), _ -> hasDelayedRecords = true);
        } else if (isAtEnd) {
            mirror.store(mirror.stored().withFork(Fork.at(mirror.partition().logEndOffset())));
        } else {
            var address = PartitionAddress.of(topic, original.index());
            if (!mirror.ensureEpochAbove(address.leaderEpoch())
                    || !mirror.log().obstacle().isEmpty()) return;
            position = Math.max(
                    position,
                    Math.max(fork.firstAffectedOffset(), mirror.partition().logEndOffset()));
            read(() -> copyNext(address, fork), atEnd -> isAtEnd = atEnd);
        }
    }

    private void read(Supplier<Task<Boolean>> work, Consumer<Boolean> whenDone) {
        isReading = true;
        reads.submit(work).thenAccept(reply -> {
            isReading = false;
            if (reply instanceof Result.Success<Boolean> answer) whenDone.accept(answer.value());
            else LOG.debug("{} cannot save records now: {}", mirror, reply.problem());
        });
    }

    /// Completes with true if nothing is left.
    private Task<Boolean> copyNext(PartitionAddress address, Fork fork) {
        var cluster = mirror.cluster();
        int epoch = mirror.partition().state().leaderEpoch();
        return PartitionRequests.range(cluster, address).then(range -> {
            position = Math.max(position, range.first());
            if (position >= range.end()) return Task.of(true);
            return PartitionRequests.read(cluster, address, position, READ_BYTES)
                    .map(read -> {
                        if (mirror.isIn(state -> state == MirrorState.RECEIVING)
                                && mirror.partition().state().leaderEpoch() == epoch) append(read.batches(), fork);
                        return false;
                    });
        });
    }

    private void append(List<RecordBatch> batches, Fork fork) {
        long end = mirror.partition().logEndOffset();
        var wanted = batches.stream()
                .filter(batch -> batch.baseOffset() >= end && fork.affects(batch))
                .toList();
        if (Fillers.append(mirror, wanted) == wanted.size() && !batches.isEmpty())
            position = batches.getLast().endOffset();
    }
}
