package io.millrace.checker;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// A history for [CheckerTest], built event by event. Each event is a millisecond after the previous one.
final class TestHistory {

    static final int WRITER = 1;
    static final int PROBE = 2;

    /// The numbers of the histories.
    static final int CLIENT = 0;

    static final int READER = 1;
    static final int OTHER_READER = 2;

    private final Findings findings = new Findings(0);
    private final List<Event> events = new ArrayList<>();
    private final List<Integer> histories = new ArrayList<>();

    TestHistory() {
        add(CLIENT, new Event.ProducerStarted(now(), WRITER, true));
        add(CLIENT, new Event.ProducerStarted(now(), PROBE, false));
    }

    /// The record is sent, and acknowledged at this offset.
    TestHistory sentAndAcked(int sequence, int partition, long offset) {
        return sent(sequence, partition).acked(sequence, partition, offset);
    }

    TestHistory sent(int sequence, int partition) {
        return add(CLIENT, new Event.Sent(now(), partition, RecordId.of(WRITER, sequence)));
    }

    TestHistory acked(int sequence, int partition, long offset) {
        return add(CLIENT, new Event.Acked(now(), partition, RecordId.of(WRITER, sequence), offset));
    }

    TestHistory refused(int sequence, int partition) {
        return add(CLIENT, new Event.Refused(now(), partition, RecordId.of(WRITER, sequence)));
    }

    TestHistory positionSet(int reader, int partition, long offset) {
        return add(reader, new Event.PositionSet(now(), partition, offset));
    }

    TestHistory read(int reader, int sequence, int partition, long offset) {
        return add(reader, new Event.Read(now(), partition, RecordId.of(WRITER, sequence), offset));
    }

    TestHistory committed(int reader, int partition, long offset) {
        return committing(reader, partition, offset).add(reader, new Event.Committed(now(), partition, offset));
    }

    TestHistory committing(int reader, int partition, long offset) {
        return add(reader, new Event.Committing(now(), partition, offset));
    }

    TestHistory watermark(int reader, int partition, long end) {
        return add(reader, new Event.Watermark(now(), partition, end));
    }

    /// Partition 0 contains these records of the writer after the test, from offset 0.
    TestHistory finalRecords(int... sequences) {
        for (int offset = 0; offset < sequences.length; offset++)
            kept(RecordId.of(WRITER, sequences[offset]), 0, offset);
        return add(READER, new Event.EndReached(now(), 0, sequences.length));
    }

    TestHistory kept(long id, int partition, long offset) {
        return add(READER, new Event.Kept(now(), partition, id, offset));
    }

    TestHistory add(int history, Event event) {
        histories.add(history);
        events.add(event);
        return this;
    }

    long now() {
        return events.size() * 1_000_000L;
    }

    /// What the checker finds in it.
    Map<Anomaly, Integer> findings() {
        var checker = new Checker(findings, List.of("client", "reader", "other reader"));
        for (int i = 0; i < events.size(); i++) checker.onEvent(histories.get(i), events.get(i));
        checker.finish();
        return findings.counts();
    }

    List<String> lines() {
        return findings.lines();
    }
}
