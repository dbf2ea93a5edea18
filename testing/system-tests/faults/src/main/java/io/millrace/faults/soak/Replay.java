package io.millrace.faults.soak;

import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;

/// A new consumer that looks up a time, and reads a topic again from there.
///
/// @param sinceMs on the wall clock
/// @param first   the number of the first record that was written after that time
record Replay(Ledger ledger, long sinceMs, int first) {

    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    /// Of the records that are written from now on.
    static Replay fromNow(Ledger ledger) {
        return new Replay(ledger, System.currentTimeMillis(), ledger.count());
    }

    /// Reads the records that are acknowledged by now, and compares them with what was written.
    void run(SoakClients clients) throws Exception {
        var reader = ledger.replay("replay from record " + first, first);
        try (var consumer = clients.assignedConsumer(ledger.topic())) {
            var times = consumer.assignment().stream().collect(Collectors.toMap(partition -> partition, _ -> sinceMs));
            consumer.offsetsForTimes(times).forEach((partition, found) -> {
                if (found == null) consumer.seekToEnd(List.of(partition));
                else consumer.seek(partition, found.offset());
            });
            long deadlineNs = System.nanoTime() + TIMEOUT.toNanos();
            while (!reader.hasSeenAll() && System.nanoTime() - deadlineNs < 0)
                consumer.poll(SoakClients.POLL).forEach(reader::onRead);
        }
        reader.check();
    }
}
