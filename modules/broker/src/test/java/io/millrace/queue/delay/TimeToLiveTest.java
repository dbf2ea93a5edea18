package io.millrace.queue.delay;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.model.record.BatchBuilder;
import io.millrace.model.record.LogRecord;
import io.millrace.model.record.RecordBatch;
import io.millrace.model.record.TimeToLive;
import io.millrace.replica.append.AppendOptions;
import io.millrace.replica.append.AppendResult;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The time to live begins when the leader gets a record, whatever the clock of its producer says.
class TimeToLiveTest extends DelayNodeTest {
    private static final long TTL_MS = 60_000;

    @BeforeEach
    void setTimeToLive() {
        configure("delivery.ttl.ms", Long.toString(TTL_MS));
    }

    private LogRecord withClockOff(long offMs, LogRecord record) {
        return new LogRecord(-1, fixture.clock.wallMs() + offMs, record.key(), record.value(), record.headers());
    }

    private List<Long> remainingMs() {
        return visibleRecords().stream()
                .map(record -> TimeToLive.expiresAtMs(record, TTL_MS) - fixture.clock.wallMs())
                .toList();
    }

    @ParameterizedTest
    @ValueSource(longs = {-86_400_000, -2_000, 1_800_000})
    void aWrongClockChangesNothing(long offMs) {
        var wrong = withClockOff(offMs, record("a=1"));
        append(0, wrong, record("b=2"), withClockOff(offMs, record("c=3", "expire-after", "5s")));
        assertEquals(List.of(TTL_MS, TTL_MS, 5_000L), remainingMs());
        assertEquals(wrong.timestampMs(), visibleRecords().getFirst().timestampMs());
        assertEquals(record("b=2").headers(), visibleRecords().get(1).headers());
    }

    @Test
    void aShortTimeToLiveToleratesLess() {
        append(0, withClockOff(-400, record("a=1")), withClockOff(-400, record("b=2", "expire-after", "300ms")));
        assertEquals(List.of(TTL_MS - 400, 300L), remainingMs());
    }

    @Test
    void aCompressedBatchStaysCompressedAndIsRecognizedAgain() throws Exception {
        configure("delivery.delay", "off");
        var plain = new BatchBuilder()
                .producer(5, (short) 0, 0)
                .add(withClockOff(-600_000, record("a=" + "x".repeat(100_000))))
                .build();
        for (int attempt = 0; attempt < 2; attempt++) {
            var compressed = fixture.shardContext.codecs().compressor().recompress(new RecordBatch(plain, 0), 1, 6);
            append(compressed.orElseThrow(), new AppendOptions((short) -1, 10_000));
        }
        assertEquals(List.of(TTL_MS), remainingMs());
        assertTrue(fixture.orders(0).metrics().sizeBytes() < 1_000);
    }

    @Test
    void aBatchWithTooManyRecordsToRewriteIsRefused() {
        var builder = new BatchBuilder();
        var old = LogRecord.of(fixture.clock.wallMs() - 600_000, null, null);
        for (int i = 0; i <= 100_000; i++) builder.add(old);
        var result = append(builder.build(), new AppendOptions((short) -1, 10_000));
        var reason = assertInstanceOf(AppendResult.Refused.class, result).reason();
        assertTrue(reason.contains("at most 100000 records"), reason);
    }

    @Test
    void aBatchDoesNotGrowBeyondWhatNodesRead() {
        configure("max.decompressed.message.bytes", "100");
        assertInstanceOf(AppendResult.Appended.class, append(0, record("a=1")));
        var refused = assertInstanceOf(AppendResult.Refused.class, append(1, withClockOff(-600_000, record("a=1"))));
        assertEquals(Errors.MESSAGE_TOO_LARGE, refused.code());
    }

    @Test
    void aCopyHasATimeToLiveOfItsOwn() {
        append(0, withClockOff(-600_000, record("a=1")));
        fixture.advanceTime(50_000);
        var original = visibleRecords().getFirst();
        append(1, original);
        append(2, withClockOff(0, original));
        assertEquals(List.of(10_000L, TTL_MS, TTL_MS), remainingMs());
        assertEquals(
                original.headers().size(), visibleRecords().get(1).headers().size());
    }

    @Test
    void thatOfADelayedRecordBeginsWhenItIsDue() {
        append(0, withClockOff(-600_000, record("a=1", "deliver-after", "1h")));
        fixture.advanceTime(3_600_000);
        assertEquals(List.of(TTL_MS), remainingMs());
        assertEquals(1, visibleRecords().getFirst().headers().size());
    }

    @Test
    void recordsThatDoNotExpireStayAsTheyAre() {
        var old = withClockOff(-600_000, record("a=1"));
        configure("delivery.ttl.ms", "0");
        append(0, old);
        assertEquals(old.headers(), visibleRecords().getFirst().headers());
    }
}
