package io.millrace.client.read;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.millrace.client.ClientException;
import io.millrace.client.Failure;
import java.time.Duration;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

final class TopicReaderTest {

    private static Errors errorAfterEmptyFetch(Errors code, long end) {
        var topic = new TopicInMemory().with("a").withEmptyFetch(code, end);
        var reader = new TopicReader(TopicInMemory.NAME, false);
        reader.seek(0, 0);
        var thrown = assertThrows(ClientException.class, () -> reader.readWithRetries(topic, 1, Duration.ZERO));
        return assertInstanceOf(Failure.Refused.class, thrown.failure()).code();
    }

    @Test
    void messagesThatDoNotComeInTimeAreARetriableError() {
        assertEquals(Errors.REQUEST_TIMED_OUT, errorAfterEmptyFetch(Errors.NONE, 1));
        assertEquals(Errors.KAFKA_STORAGE_ERROR, errorAfterEmptyFetch(Errors.KAFKA_STORAGE_ERROR, -1));
        assertEquals(Errors.OFFSET_NOT_AVAILABLE, errorAfterEmptyFetch(Errors.NONE, -1));
    }
}
