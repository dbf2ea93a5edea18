package io.millrace.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.model.LogDirStatus;
import org.apache.kafka.common.message.DescribeLogDirsResponseData;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsResult;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.MessageUtil;
import org.junit.jupiter.api.Test;

class LogDirStatusFieldTest {

    private static DescribeLogDirsResult sent(LogDirStatus status, short version) {
        var result = new DescribeLogDirsResult().setLogDir("/data");
        LogDirStatusField.write(status, result, version);
        var response = new DescribeLogDirsResponseData();
        response.results().add(result);
        var bytes = MessageUtil.toByteBufferAccessor(response, version).buffer();
        return new DescribeLogDirsResponseData(new ByteBufferAccessor(bytes), version)
                .results()
                .getFirst();
    }

    @Test
    void theStatusIsInEveryVersionWithTaggedFields() {
        for (short version = 2; version <= DescribeLogDirsResponseData.HIGHEST_SUPPORTED_VERSION; version++) {
            for (var state : LogDirStatus.State.values()) {
                var status = new LogDirStatus(state, "the disk of /größe is " + state);
                var received = sent(status, version);
                assertEquals(status, LogDirStatusField.read(received));
                boolean hasFailed = state == LogDirStatus.State.FAILED;
                assertEquals((hasFailed ? Errors.KAFKA_STORAGE_ERROR : Errors.NONE).code(), received.errorCode());
            }
        }
    }

    @Test
    void otherwiseOnlyAFailureIsKnown() {
        var failed = new LogDirStatus(LogDirStatus.State.FAILED, "the disk of /data has failed: Input/output error");
        assertEquals(
                new LogDirStatus(LogDirStatus.State.FAILED, "the disk of /data has failed"),
                LogDirStatusField.read(sent(failed, (short) 1)));
        var full = new LogDirStatus(LogDirStatus.State.FULL, "the disk of /data is full");
        assertEquals(LogDirStatus.WRITABLE, LogDirStatusField.read(sent(full, (short) 1)));
    }
}
