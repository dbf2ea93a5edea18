package io.millrace.faults.soak;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.checker.Anomaly;
import io.millrace.checker.Findings;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LedgerTest {

    private final Findings findings = new Findings(0);
    private final Ledger ledger = new Ledger("orders", true, findings);
    private final Ledger.Reader reader = ledger.reader("group");

    /// Records 0 and 1 are acknowledged, 2 is aborted, and the outcome of 3 is unknown.
    LedgerTest() {
        ledger.onAcknowledged(ledger.next());
        ledger.onAcknowledged(ledger.next());
        ledger.onAborted(ledger.next());
        ledger.next();
    }

    @ParameterizedTest
    @CsvSource({"0, LOST", "0 1 1, DUPLICATE", "1 0, REORDERED", "0 1 2, REFUSED_AND_THERE", "0 1 4, FOREIGN"})
    void aWrongLogIsFound(String log, Anomaly expected) {
        read(reader, log);
        assertFound(Map.of(expected, 1));
    }

    @Test
    void readingOffsetsAgainAndUnknownOutcomesAreLegal() {
        read(reader, "0 1");
        read(reader, "0 1 3");
        assertTrue(ledger.isFullyRead());
        assertFound(Map.of());
    }

    @Test
    void aReplayHasToSeeWhatWasAcknowledgedFromItsFirstRecordOn() {
        var replay = ledger.replay("replay", 1);
        ledger.onAcknowledged(3);
        replay.check();
        assertEquals(Map.of(Anomaly.LOST, 1), findings.counts());
        read(replay, "1");
        assertTrue(replay.hasSeenAll());
    }

    @Test
    void everyReaderHasToSeeEveryRecord() {
        read(reader, "0 1");
        read(ledger.reader("late reader"), "0");
        assertFalse(ledger.isFullyRead());
        assertFound(Map.of(Anomaly.LOST, 1));
    }

    @Test
    void aRecordWithOtherContentDoesNotCount() {
        read(reader, "0");
        reader.onRead(new ConsumerRecord<>("orders", 0, 1, "", new Ledger("other", true, findings).value(1)));
        assertFound(Map.of(Anomaly.FOREIGN, 1, Anomaly.LOST, 1));
    }

    private void read(Ledger.Reader by, String log) {
        long offset = 0;
        for (var number : log.split(" ", -1))
            by.onRead(new ConsumerRecord<>("orders", 0, offset++, "", ledger.value(Integer.parseInt(number))));
    }

    private void assertFound(Map<Anomaly, Integer> expected) {
        ledger.check();
        assertEquals(expected, findings.counts());
    }
}
