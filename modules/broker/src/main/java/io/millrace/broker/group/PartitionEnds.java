package io.millrace.broker.group;

import io.millrace.model.OffsetRange;
import io.millrace.model.PartitionId;
import io.millrace.model.Promise;
import io.millrace.replica.Shard;
import java.util.Collection;
import java.util.Map;
import org.apache.kafka.common.protocol.Errors;

/// Finds one end of partitions, also of those of views, whichever nodes lead them: the high watermark, unless the
/// instance is for the start of the log.
public interface PartitionEnds {

    /// The end of one partition.
    ///
    /// @param code   `NONE` if it is known
    /// @param offset -1 if unknown
    /// @param deletedOnRequest for the start of the log, see [io.millrace.replica.Replica#deletedOnRequest]
    record End(Errors code, long offset, OffsetRange deletedOnRequest) {

        public End(Errors code, long offset) {
            this(code, offset, OffsetRange.EMPTY);
        }

        static End unknown(Errors code) {
            return new End(code, -1);
        }
    }

    /// @param caller the shard of the calling loop, on which the promise completes
    /// @return the end of each partition
    Promise<Map<PartitionId, End>> find(Shard caller, Collection<PartitionId> partitions);
}
