package io.millrace.client.produce;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.model.record.DueTime;
import java.nio.ByteBuffer;
import java.util.List;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class NewMessageTest {

    private static NewMessage message(String header, @Nullable Integer partition) {
        return new NewMessage(
                ByteBuffer.allocate(1), null, List.<Header>of(new RecordHeader(header, null)), partition, null);
    }

    private static List<String> lastHeaders(NewMessage... messages) {
        return NewMessage.cancellingByKey(List.of(messages)).stream()
                .map(message -> message.headers().getLast().key())
                .toList();
    }

    @Test
    void cancellationsGetAScopeUnlessTheRequestChoosesPartitions() {
        var cancellation = message(DueTime.CANCEL, null);
        assertEquals(List.of(DueTime.CANCEL_SCOPE, "other"), lastHeaders(cancellation, message("other", null)));
        assertEquals(List.of(DueTime.CANCEL, "other"), lastHeaders(cancellation, message("other", 1)));
    }
}
