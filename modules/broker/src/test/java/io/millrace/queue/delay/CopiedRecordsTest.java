package io.millrace.queue.delay;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.model.record.BatchBuilder;
import io.millrace.model.record.DueTime;
import io.millrace.model.record.LogRecord;
import io.millrace.replica.append.AppendOptions;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Records whose `deliver-at` has passed, as in the copy of a topic.
class CopiedRecordsTest extends DelayNodeTest {
    /// @param dueInMs from now, as is `timestampInMs`
    private LogRecord copy(String text, long dueInMs, long timestampInMs) {
        long nowMs = fixture.clock.wallMs();
        var record = record(text, "deliver-at", DueTime.format(nowMs + dueInMs));
        return new LogRecord(-1, nowMs + timestampInMs, record.key(), record.value(), record.headers());
    }

    /// The copy has the timestamp of its source or a new one; the source has a fast clock, or ignores the header.
    @ParameterizedTest
    @CsvSource({"-5000, -5000", "-5000, 0", "0, 0", "800, 800", "-700000, -800000"})
    void aCopyKeepsItsOrder(long dueInMs, long timestampInMs) {
        append(0, copy("apple=old", dueInMs, timestampInMs), record("apple=new"));
        assertEquals(List.of("apple=old", "apple=new"), visible());
    }

    @Test
    void aDurationDoesNotDependOnTheClockOfTheProducer() {
        var record = record("a=1", "deliver-after", "300ms");
        append(0, new LogRecord(-1, fixture.clock.wallMs() + 60_000, record.key(), record.value(), record.headers()));
        assertEquals(List.of(), visible());
    }

    @Test
    void theDefaultDelayDoesNotApplyToATimeThatHasPassed() {
        configure("delivery.delay.ms", "60000");
        append(0, copy("a=1", -5_000, -5_000), copy("b=2", -9_000, -9_000));
        assertEquals(List.of("a=1", "b=2"), visible());
    }

    @Test
    void aProducerWithoutAnIdKeepsItsOrderWhateverTheTimestamps() {
        var batch = new BatchBuilder().add(copy("apple=old", -1, -5_000)).add(record("apple=new"));
        append(batch.build(), new AppendOptions((short) -1, 10_000));
        assertEquals(List.of("apple=old", "apple=new"), visible());
    }

    @Test
    void aTimestampInTheFutureDoesNotEndADelay() {
        append(0, copy("a=1", 60_000, 60_000), copy("b=2", 500, 0));
        assertEquals(List.of(), visible());
    }
}
