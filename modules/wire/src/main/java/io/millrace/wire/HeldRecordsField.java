package io.millrace.wire;

import io.millrace.model.retention.HeldRecords;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsPartition;

/// Which group keeps records of a partition from being deleted (`retention.consumers`), as a tagged field of
/// DescribeLogDirs. Other clients ignore it. The leader of the partition has it.
public final class HeldRecordsField {

    private static final short FIRST_VERSION_WITH_TAGS = 2;

    private HeldRecordsField() {}

    /// @param version the version of the response
    public static void write(HeldRecords held, DescribeLogDirsPartition partition, short version) {
        if (version < FIRST_VERSION_WITH_TAGS) return;
        var group = held.group().getBytes(StandardCharsets.UTF_8);
        var content = ByteBuffer.allocate(Long.BYTES + group.length)
                .putLong(held.count())
                .put(group);
        PrivateTag.HELD_RECORDS.add(content.array(), partition);
    }

    /// Empty if no group keeps records, or if the node does not know.
    public static Optional<HeldRecords> read(DescribeLogDirsPartition partition) {
        return PrivateTag.HELD_RECORDS.find(partition, Long.BYTES).map(content -> {
            long count = content.getLong();
            return new HeldRecords(StandardCharsets.UTF_8.decode(content).toString(), count);
        });
    }
}
