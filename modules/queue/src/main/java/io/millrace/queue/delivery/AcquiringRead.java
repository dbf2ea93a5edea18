package io.millrace.queue.delivery;

import io.millrace.coordinator.delivery.Acquisition;
import io.millrace.coordinator.delivery.BatchSelection;
import io.millrace.coordinator.delivery.DeliveryLimits;
import io.millrace.coordinator.delivery.InFlightRecords;
import io.millrace.model.Promise;
import io.millrace.model.record.RecordReader.MalformedRecords;
import java.io.IOException;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Gives a member available records of a partition. Belongs to the loop of the partition.
///
/// Only the headers of batches are read, unless the order of deliveries depends on the records. The bytes are sent
/// from the file, as for other consumers, unless they are [trimmed][TrimmedBatches].
final class AcquiringRead {
    private static final Logger LOG = LoggerFactory.getLogger(AcquiringRead.class);

    /// How many times the log is read while it has nothing for the member, before other tasks of the loop get
    /// their turn.
    private static final int MAX_READS = 4;

    /// The same for looking ahead. The rest is done in the background.
    private static final int MAX_LOOKS = 3;

    /// The same for a lease that would get nothing, because it may not wait for the background. That is enough for
    /// a million small records.
    private static final int MAX_LEASE_LOOKS = 50;

    /// When a member asks again that waits for the background.
    private static final long CATCH_UP_DELAY_NS = 50_000_000;

    private final DeliverySource source;
    private final InFlightRecords records;
    private final Lookahead lookahead;
    private final AcquireRequest request;
    private final DeliveryLimits limits;
    private final Supplier<Errors> refusal;

    /// Records that are written during this read need not be considered.
    private final long target;

    private int reads;
    private int looks;

    /// @param limits  those for this member
    /// @param refusal why nothing must be given to the member any more; NONE if it can get records
    AcquiringRead(
            DeliverySource source,
            InFlightRecords records,
            Lookahead lookahead,
            AcquireRequest request,
            DeliveryLimits limits,
            Supplier<Errors> refusal) {
        this.source = source;
        this.records = records;
        this.lookahead = lookahead;
        this.request = request;
        this.limits = limits;
        this.refusal = refusal;
        this.target = source.endOffset();
    }

    Promise<AcquireResult> run() {
        var code = refusal.get();
        if (code != Errors.NONE) return Promise.completed(new AcquireResult.Refused(code));
        if (source.settings().isPaused()) return Promise.completed(AcquireResult.NOTHING);
        if (++reads > MAX_READS) return Promise.completed(new AcquireResult.Nothing(0));
        source.endDeleted(records);
        return lookahead.ordered() == null ? deliverNext() : deliverOrdered(AcquireResult.NOTHING);
    }

    /// In the order of the offsets. Offsets without a record would count towards a strict limit, so that each
    /// could cost the member a whole request.
    private Promise<AcquireResult> deliverNext() {
        long nowMs = source.context().nowMs();
        long offset = records.nextOffset(limits, nowMs);
        var selection = new Acquisition(records, request.member(), request.options(), limits, offset, nowMs);
        boolean mustKnowGaps = request.options().isRecordLimit() && lookahead.mayContinue();
        return deliver(selection, mustKnowGaps ? lookahead.end() : Long.MAX_VALUE);
    }

    /// @param lastLook why the log could not be looked at any further; what is known is delivered nevertheless
    private Promise<AcquireResult> deliverOrdered(AcquireResult lastLook) {
        var ordered = lookahead.ordered();
        if (ordered == null || refusal.get() != Errors.NONE) return run();
        var now = source.context().now();
        int wanted = request.options().maxRecords();
        ordered.expire(limits, now.wallMs());
        boolean isBehind = lastLook.equals(AcquireResult.NOTHING) && lookahead.isBehind(target, wanted);
        if (isBehind && looks++ < MAX_LOOKS) return lookahead.advance().flatMap(this::deliverOrdered);
        var later = new AcquireResult.Nothing(CATCH_UP_DELAY_NS);
        if (isBehind && (lookahead.mustCatchUp(target, now.ms()) || ordered.readyCount() == 0))
            return request.session().lease() != null && looks <= MAX_LEASE_LOOKS
                    ? lookahead.advance().flatMap(this::deliverOrdered)
                    : Promise.completed(later);
        var selection = ordered.select(request.member(), wanted, limits, now);
        return selection.firstOffset() == InFlightRecords.NONE
                ? Promise.completed(isBehind ? later : lastLook)
                : deliver(selection, Long.MAX_VALUE);
    }

    /// @param knownEnd see [SelectedBatches]
    private Promise<AcquireResult> deliver(BatchSelection selection, long knownEnd) {
        long offset = selection.firstOffset();
        if (offset == InFlightRecords.NONE) return Promise.completed(AcquireResult.NOTHING);
        int maxRecords =
                Math.clamp(records.freeLocks(limits), 1, request.options().maxRecords());
        var visible = source.visible();
        int maxBytes = Math.min(request.maxBytes(), visible.recordSize().estimateBytes(maxRecords));
        return visible.read(offset, maxBytes).flatMap(read -> switch (read) {
            case VisibleRecords.Missing(var result) -> Promise.completed(result);
            case VisibleRecords.Batches batches -> {
                var selected = new SelectedBatches(selection, knownEnd, request.maxBytes());
                var result = deliver(batches, selected, selection);
                if (result == null) yield selected.isAtUnknownGaps() ? findGaps() : run();
                visible.readAhead(records.firstNewOffset(), maxBytes);
                yield result instanceof AcquireResult.Acquired acquired
                        ? TrimmedBatches.of(source, acquired, selected.used(), request.maxBytes())
                        : Promise.completed(result);
            }
        });
    }

    private Promise<AcquireResult> findGaps() {
        return lookahead
                .advance()
                .flatMap(result -> result.equals(AcquireResult.NOTHING) ? run() : Promise.completed(result));
    }

    /// Null if the batches have nothing for the member. They are not read again then.
    private @Nullable AcquireResult deliver(
            VisibleRecords.Batches batches, SelectedBatches selected, BatchSelection selection) {
        var lost = refusal.get();
        try {
            // the group may have been paused during the read
            var bytes = lost == Errors.NONE && !source.settings().isPaused() ? selected.cut(batches) : null;
            if (bytes == null) {
                batches.release();
                return lost == Errors.NONE ? null : new AcquireResult.Refused(lost);
            }
            source.visible().recordSize().add(selection.count(), bytes.sizeInBytes());
            return new AcquireResult.Acquired(bytes, selection.acquired(), selection.count());
        } catch (IOException | MalformedRecords e) {
            LOG.warn("partition {} cannot be read at offset {}", source.partition(), selection.firstOffset(), e);
            batches.release();
            return new AcquireResult.Refused(Errors.KAFKA_STORAGE_ERROR);
        }
    }
}
