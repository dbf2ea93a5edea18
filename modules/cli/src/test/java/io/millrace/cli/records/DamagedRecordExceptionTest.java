package io.millrace.cli.records;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.cli.command.CommandException;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.command.StandardOutput;
import java.io.ByteArrayOutputStream;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.MockConsumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

/// Tests the search for the end of corrupt records, and the error message with their offsets.
class DamagedRecordExceptionTest {

    private static final TopicPartition ORDERS = new TopicPartition("orders-eu", 3);
    private static final long END = 1000;

    /// A partition of 1000 records, some of which are corrupt.
    private static final class Damaged extends MockConsumer<byte[], byte[]> {

        private final long first;
        private final long end;
        private final String message;
        private int polls;

        Damaged(long first, long end, String message) {
            super("earliest");
            this.first = first;
            this.end = end;
            this.message = message;
            updateBeginningOffsets(Map.of(ORDERS, 0L));
            updateEndOffsets(Map.of(ORDERS, END));
        }

        @Override
        public synchronized ConsumerRecords<byte[], byte[]> poll(Duration timeout) {
            polls++;
            long at = position(ORDERS);
            if (first <= at && at < end) throw new KafkaException(message.formatted(at));
            addRecord(new ConsumerRecord<>(ORDERS.topic(), ORDERS.partition(), at, new byte[0], "v".getBytes(UTF_8)));
            return super.poll(timeout);
        }
    }

    private static final String REFUSED =
            "Encountered corrupt message when fetching offset %d for topic-partition orders-eu-3";

    private static OptionalLong search(Damaged consumer) {
        return new DamageSearch(consumer, ORDERS, Duration.ofMinutes(1)).firstReadableAfter(consumer.first);
    }

    @Test
    void theEndOfTheCorruptRecordsIsFoundWithFewPolls() {
        for (long end : new long[] {101, 102, 103, 107, 108, 109, 140, 999}) {
            try (var consumer = new Damaged(100, end, REFUSED)) {
                assertEquals(OptionalLong.of(end), search(consumer));
                assertTrue(consumer.polls <= 20, end + ": " + consumer.polls);
            }
        }
    }

    @Test
    void corruptRecordsUpToTheEndOfThePartitionEndThere() {
        try (var consumer = new Damaged(100, END, REFUSED)) {
            assertEquals(OptionalLong.of(END), search(consumer));
        }
        try (var consumer = new Damaged(END - 1, END, REFUSED)) {
            assertEquals(OptionalLong.of(END), search(consumer));
        }
    }

    @Test
    void aFailedSearchSuggestsTheNextOffset() {
        try (var consumer = new Damaged(100, 140, "Unexpected error code 56 while fetching at offset %d")) {
            assertEquals(OptionalLong.empty(), search(consumer));
        }
        var met = new DamagedRecordException(ORDERS, 100, new KafkaException(REFUSED.formatted(100)));
        var failure = met.unreadableOffsets(OptionalLong.empty()).toException(null, met.thrown());
        assertEquals("millrace consume orders-eu --partition 3 --from 101", hint(failure));
    }

    @Test
    void theErrorNamesTheOffsetsAndHowToContinue() {
        var met = new DamagedRecordException(ORDERS, 100, new KafkaException(REFUSED.formatted(100)));
        var unreadable = met.unreadableOffsets(OptionalLong.of(140));
        var failure = unreadable.toException(null, met.thrown());
        assertEquals(
                "offsets 100 to 139 of orders-eu, partition 3, cannot be read: corrupt on the broker's disk, and quarantined"
                        + " there; some records in between may be readable: `millrace log verify` shows which",
                failure.getMessage());
        assertEquals(ExitCode.FAILED, failure.exitCode());
        assertEquals("millrace consume orders-eu --partition 3 --from 140", hint(failure));
        assertEquals(
                "millrace group reset-offsets billing --topic orders-eu --partition 3 --to 140 --execute",
                hint(unreadable.toException("billing", met.thrown())));
    }

    /// The search has tried each of up to three offsets.
    @Test
    void upToThreeOffsetsAreAllKnownToBeUnreadable() {
        var met = new DamagedRecordException(ORDERS, 100, new KafkaException(REFUSED.formatted(100)));
        for (long end : new long[] {101, 102, 103}) {
            var failure = met.unreadableOffsets(OptionalLong.of(end)).toException(null, met.thrown());
            var said = Objects.requireNonNull(failure.getMessage());
            assertTrue(said.endsWith("quarantined there"), said);
        }
    }

    /// A record that only the client cannot read may have been sent like that by a producer.
    @Test
    void recordsThatTheBrokerServesAreNotReportedAsCorruptOnItsDisk() {
        var message = "Received exception when fetching the next record from orders-eu-3. If needed, please seek past";
        var invalid = "Record batch for partition orders-eu-3 at offset 5 is invalid, cause: Record is corrupt";
        assertEquals(
                "offset 5 of orders-eu, partition 3, cannot be read: unknown codec",
                said(new KafkaException(message, new IllegalArgumentException("unknown codec"))));
        assertEquals(
                "offset 5 of orders-eu, partition 3, cannot be read: " + invalid, said(new KafkaException(invalid)));
    }

    private static String said(KafkaException thrown) {
        var met = new DamagedRecordException(ORDERS, 5, thrown);
        var failure = met.unreadableOffsets(OptionalLong.of(6)).toException(null, thrown);
        return Objects.requireNonNull(failure.getMessage());
    }

    private static String hint(CommandException failure) {
        var hint = Objects.requireNonNull(failure.hint());
        return hint.substring(hint.indexOf("millrace"));
    }

    /// Records that only the client finds corrupt are not reported as quarantined.
    @Test
    void allExceptionsForCorruptRecordsAreRecognised() {
        for (var message : new String[] {
            REFUSED,
            "Record batch for partition orders-eu-3 at offset %d is invalid, cause: Record is corrupt",
            "Record for partition orders-eu-3 at offset %d is invalid, cause: Record is corrupt",
            "Received exception when fetching the next record from orders-eu-3. If needed, please seek past the record"
                    + " to continue consumption. (%d)"
        }) {
            var out = new ByteArrayOutputStream();
            try (var consumer = new Damaged(5, 9, message)) {
                var met = assertThrows(
                        DamagedRecordException.class,
                        () -> loop(consumer, out).consumeAssigned(Map.of(ORDERS, 2L), Map.of(ORDERS, END)));
                assertEquals(ORDERS, met.partition());
                assertEquals(5, met.offset());
                assertEquals("v\nv\nv\n", out.toString(UTF_8));
                assertEquals(
                        message.equals(REFUSED),
                        met.unreadableOffsets(OptionalLong.empty()).isQuarantined());
            }
        }
        try (var consumer = new Damaged(0, 9, "something else at %d")) {
            var loop = loop(consumer, new ByteArrayOutputStream());
            assertThrows(KafkaException.class, () -> loop.consumeAssigned(Map.of(ORDERS, 0L), Map.of(ORDERS, END)));
        }
    }

    private static ConsumeLoop loop(Damaged consumer, ByteArrayOutputStream out) {
        var printer =
                new RecordPrinter(new Format.Plain(Codec.TEXT), false, false, false, "\n", new StandardOutput(out));
        return new ConsumeLoop(
                consumer, printer, Long.MAX_VALUE, new StopRequest(consumer::wakeup), Duration.ofMillis(1));
    }
}
