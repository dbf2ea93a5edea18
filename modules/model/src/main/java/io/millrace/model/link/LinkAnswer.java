package io.millrace.model.link;

import java.util.List;
import org.apache.kafka.common.protocol.Errors;

/// The answer to a [LinkRequest].
public sealed interface LinkAnswer {

    /// @param code    `RESOURCE_NOT_FOUND`, `DUPLICATE_RESOURCE`, `INVALID_REQUEST`,
    ///                `CLUSTER_AUTHORIZATION_FAILED`, `UNSUPPORTED_VERSION` for a feature level that is too low,
    ///                `BROKER_NOT_AVAILABLE` if the source cannot be used, or a retriable error of this cluster
    /// @param message says what to do, without a capital letter or a full stop
    record Failed(Errors code, String message) implements LinkAnswer {}

    record Done() implements LinkAnswer {}

    /// What moves and what does not.
    record Plan(String sourceClusterId, List<PlanItem> items) implements LinkAnswer {

        public Plan {
            items = List.copyOf(items);
        }
    }

    /// @param links ordered by name
    record Statuses(List<LinkStatus> links) implements LinkAnswer {

        public Statuses {
            links = List.copyOf(links);
        }
    }

    record Checked(List<Difference> differences) implements LinkAnswer {

        public Checked {
            differences = List.copyOf(differences);
        }
    }

    /// What would stay behind at the source; empty if nothing would.
    record Left(List<Uncopied> uncopied) implements LinkAnswer {

        public Left {
            uncopied = List.copyOf(uncopied);
        }
    }

    /// One step of a comparison. The comparison is complete when `nextOffset` reaches the `endOffset` of its first
    /// step, or of any later step.
    ///
    /// @param endOffset   one past the last copied record
    /// @param records     how many records of this step are in batches that have the same checksum on both sides
    /// @param skipped     how many records could not be compared, because one side has deleted or compacted them,
    ///                    or the mirror begins after them
    /// @param differences each names its offsets
    record Verified(long nextOffset, long endOffset, long records, long skipped, List<String> differences)
            implements LinkAnswer {

        public Verified {
            differences = List.copyOf(differences);
        }
    }
}
