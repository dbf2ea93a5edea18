package io.millrace.queue.delay;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.millrace.broker.BrokerFixture;
import io.millrace.metadata.image.MetadataRecord.DiskQuotaExceeded;
import io.millrace.model.delay.DelayedAnswer;
import io.millrace.model.delay.DelayedQuery;
import io.millrace.model.record.LogRecord;
import io.millrace.replica.append.AppendResult.Appended;
import io.millrace.replica.append.AppendResult.Refused;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What stops other records does not stop a cancellation, and a retry does not repeat it.
class CancellationsTest extends DelayNodeTest {
    @BeforeEach
    void delayARecord() {
        append(0, record("a=1", "deliver-after", "1h"));
    }

    private LogRecord cancellation(long timestampMs) {
        return new LogRecord(
                -1, timestampMs, bytes("a"), bytes("ignored"), List.of(new LogRecord.Header("deliver-cancel", null)));
    }

    private void assertCancels(long timestampMs) {
        assertInstanceOf(Appended.class, append(1, cancellation(timestampMs)));
        fixture.advanceTime(3_600_000);
        assertEquals(0, fixture.metrics.value("millrace_delayed_records"));
        assertEquals(List.of(), visible());
    }

    private void assertRefused(Errors code, LogRecord... records) {
        assertEquals(code, assertInstanceOf(Refused.class, append(1, records)).code());
    }

    @ParameterizedTest
    @ValueSource(strings = {"full", "header"})
    void aWrongClockDoesNotStopIt(String validation) {
        configure("record.validation", validation);
        long tomorrowMs = fixture.clock.wallMs() + 86_400_000;
        assertRefused(Errors.INVALID_TIMESTAMP, cancellation(tomorrowMs), LogRecord.of(tomorrowMs, null, null));
        assertCancels(tomorrowMs);
    }

    @Test
    void aLimitOfTheSizeDoesNotStopIt() {
        configure("max.message.bytes", "70");
        assertRefused(Errors.MESSAGE_TOO_LARGE, record("b=2"));
        assertCancels(fixture.clock.wallMs());
    }

    @Test
    void aDiskQuotaDoesNotStopIt() {
        fixture.applyRecords(new DiskQuotaExceeded("orders", true));
        assertRefused(Errors.POLICY_VIOLATION, cancellation(fixture.clock.wallMs()), record("b=2"));
        assertRefused(Errors.POLICY_VIOLATION, record("b=2", "deliver-after", "1h"));
        assertCancels(fixture.clock.wallMs());
    }

    @Test
    void aFullDiskStopsNeitherItNorAPurge() {
        fixture.disk.isNearlyFull = true;
        fixture.logDirectory.space().onWritten(Long.MAX_VALUE / 2);
        fixture.runAll();
        assertRefused(Errors.KAFKA_STORAGE_ERROR, record("b=2", "deliver-after", "1h"));
        assertCancels(fixture.clock.wallMs());
        assertInstanceOf(DelayedAnswer.Counted.class, ask("orders", BrokerFixture.ORDERS, new DelayedQuery.Purge()));
    }

    @Test
    void withoutDelaysItsHeaderIsNoWayAroundALimit() {
        configure("delivery.delay", "off");
        assertRefused(Errors.INVALID_TIMESTAMP, cancellation(fixture.clock.wallMs() + 86_400_000));
        fixture.applyRecords(new DiskQuotaExceeded("orders", true));
        assertRefused(Errors.POLICY_VIOLATION, cancellation(fixture.clock.wallMs()));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRetryDoesNotCancelItsOwnRecord(boolean restarts) {
        LogRecord[] batch = {cancellation(fixture.clock.wallMs()), record("a=2", "deliver-after", "1h"), record("b=3")};
        lostResponses = 1;
        assertRefused(Errors.NOT_ENOUGH_REPLICAS, batch);
        assertInstanceOf(Appended.class, append(1, batch));
        if (restarts) restart();
        fixture.advanceTime(3_600_000);
        assertEquals(List.of("b=3", "a=2"), visible());
    }
}
