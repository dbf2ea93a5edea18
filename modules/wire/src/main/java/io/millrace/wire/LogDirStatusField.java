package io.millrace.wire;

import io.millrace.model.LogDirStatus;
import java.nio.ByteBuffer;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsResult;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.types.RawTaggedField;

/// The status of a log directory in a DescribeLogDirs response. Kafka's response only has an error code for a
/// failed disk; why it failed, and whether it is full, is in a tagged field, which other clients ignore.
public final class LogDirStatusField {

    /// Far above the tags that Kafka assigns.
    private static final int TAG = 20_000;

    private static final short FIRST_VERSION_WITH_TAGS = 2;

    private LogDirStatusField() {}

    /// Adds the status to a result.
    ///
    /// @param version the version of the response
    public static void write(LogDirStatus status, DescribeLogDirsResult result, short version) {
        if (status.state() == LogDirStatus.State.FAILED) result.setErrorCode(Errors.KAFKA_STORAGE_ERROR.code());
        if (version >= FIRST_VERSION_WITH_TAGS)
            result.unknownTaggedFields().add(new RawTaggedField(TAG, status.encode()));
    }

    /// The status in a result. Of other nodes than those of Millrace, only a failure is known.
    public static LogDirStatus read(DescribeLogDirsResult result) {
        for (var field : result.unknownTaggedFields())
            if (field.tag() == TAG && field.size() > 0) return LogDirStatus.decode(ByteBuffer.wrap(field.data()));
        return result.errorCode() == Errors.NONE.code()
                ? LogDirStatus.WRITABLE
                : new LogDirStatus(LogDirStatus.State.FAILED, "the disk of %s has failed".formatted(result.logDir()));
    }
}
