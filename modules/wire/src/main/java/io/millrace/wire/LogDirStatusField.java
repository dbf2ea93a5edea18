package io.millrace.wire;

import io.millrace.model.LogDirStatus;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsResult;
import org.apache.kafka.common.protocol.Errors;

/// The status of a log directory in a DescribeLogDirs response. Kafka's response only has an error code for a
/// failed disk; why it failed, and whether it is full, is in a tagged field, which other clients ignore.
public final class LogDirStatusField {

    private static final short FIRST_VERSION_WITH_TAGS = 2;

    private LogDirStatusField() {}

    /// Adds the status to a result.
    ///
    /// @param version the version of the response
    public static void write(LogDirStatus status, DescribeLogDirsResult result, short version) {
        if (status.state() == LogDirStatus.State.FAILED) result.setErrorCode(Errors.KAFKA_STORAGE_ERROR.code());
        if (version >= FIRST_VERSION_WITH_TAGS) PrivateTag.LOG_DIR_STATUS.add(status.encode(), result);
    }

    /// The status in a result. Of other nodes than those of Millrace, only a failure is known.
    public static LogDirStatus read(DescribeLogDirsResult result) {
        var field = PrivateTag.LOG_DIR_STATUS.find(result, 1);
        if (field.isPresent()) return LogDirStatus.decode(field.get());
        return result.errorCode() == Errors.NONE.code()
                ? LogDirStatus.WRITABLE
                : new LogDirStatus(LogDirStatus.State.FAILED, "the disk of %s has failed".formatted(result.logDir()));
    }
}
