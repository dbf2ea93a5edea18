package io.millrace.sim.workload.share;

import io.millrace.coordinator.delivery.AcknowledgeType;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What a member of a share group says that it did with a record.
///
/// @param delivery null if the member never got the record
record ShareAcknowledgement(
        int partition,
        long offset,
        AcknowledgeType type,
        @Nullable ShareDelivery delivery) {

    /// Consecutive records in a request.
    ///
    /// @param types of each record; a single one if it is that of all
    record Batch(long first, long last, List<Byte> types) {}

    /// @param all for one partition, in the order of their offsets
    static List<Batch> batches(List<ShareAcknowledgement> all) {
        var batches = new ArrayList<Batch>();
        int from = 0;
        for (int i = 1; i <= all.size(); i++) {
            if (i < all.size() && all.get(i).offset == all.get(i - 1).offset + 1) continue;
            var types = all.subList(from, i).stream()
                    .map(each -> each.type.number())
                    .toList();
            boolean isUniform = types.stream().distinct().count() == 1;
            batches.add(new Batch(
                    all.get(from).offset, all.get(i - 1).offset, isUniform ? List.of(types.getFirst()) : types));
            from = i;
        }
        return batches;
    }
}
