package io.millrace.queue.api;

import io.millrace.coordinator.delivery.AcknowledgeType;
import io.millrace.coordinator.delivery.Acknowledgement;
import io.millrace.model.OffsetRange;
import io.millrace.request.RequestContext;
import io.millrace.wire.RequestTooLargeException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The acknowledgements of a member for one partition, as a request contains them: checked, and consecutive
/// records of the same type as one. Belongs to the connection's loop.
final class AcknowledgementBatches {

    private static final int FIRST_VERSION_WITH_RENEWALS = 2;

    /// Estimated heap of an [Acknowledgement].
    private static final long ACKNOWLEDGEMENT_BYTES = 64;

    private final RequestContext context;
    private final boolean hasRenewals;
    private final List<Acknowledgement> acknowledgements = new ArrayList<>();
    private long lastOffset = -1;
    private boolean isInvalid;

    /// @param hasRenewals whether the request says that it has some
    AcknowledgementBatches(RequestContext context, boolean hasRenewals) {
        this.context = context;
        this.hasRenewals = hasRenewals && context.version() >= FIRST_VERSION_WITH_RENEWALS;
    }

    /// Adds a batch of the request.
    ///
    /// @param types one for all records, or one for each
    void add(long first, long last, @Nullable List<Byte> types) {
        isInvalid |= first < 0
                || last < first
                || last == Long.MAX_VALUE
                || first < lastOffset
                || types == null
                || types.isEmpty()
                || (types.size() > 1 && last - first != types.size() - 1);
        lastOffset = last;
        if (isInvalid || types == null) return;
        if (types.size() == 1) {
            add(first, last + 1, types.getFirst());
            return;
        }
        long from = first;
        for (int index = 1; index <= types.size(); index++) {
            if (index < types.size() && types.get(index).equals(types.get(index - 1))) continue;
            add(from, first + index, types.get(index - 1));
            from = first + index;
        }
    }

    private void add(long first, long end, byte number) {
        var type = AcknowledgeType.of(number);
        if (type.isEmpty() || (type.get() == AcknowledgeType.RENEW && !hasRenewals)) {
            isInvalid = true;
            return;
        }
        if (!context.reserveMemory(ACKNOWLEDGEMENT_BYTES))
            throw new RequestTooLargeException("the acknowledgements of a request take too much memory");
        acknowledgements.add(new Acknowledgement(new OffsetRange(first, end), type.get()));
    }

    /// Empty if the request is invalid.
    Optional<List<Acknowledgement>> acknowledgements() {
        return isInvalid ? Optional.empty() : Optional.of(acknowledgements);
    }
}
