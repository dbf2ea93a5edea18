package io.millrace.client.deadletter;

import io.millrace.model.record.LogRecord;
import io.millrace.model.record.LogRecord.Header;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// The dead letters of the topic `dlq.billing`, in one partition. Each is written a second after the one before.
final class DeadLetterFixture {

    static final String TOPIC = "dlq.billing";
    static final DeadLetterSelection ALL = new DeadLetterSelection(null, null, null, Long.MAX_VALUE);

    private final List<LogRecord> records = new ArrayList<>();
    private final Map<Integer, RedriveProgress> progress = new HashMap<>();

    static RedriveSource source(int partitions) {
        return new RedriveSource(
                new Uuid(1, 1), new Uuid(1, 1), partitions, RedriveSource.MISSING.writers(), null, null);
    }

    static ByteBuffer bytes(String text) {
        return ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
    }

    static Header header(String name, String value) {
        return new Header(name, bytes(value));
    }

    /// The headers of a share group.
    static List<Header> headersFrom(String topic, int partition, long offset, String reason) {
        return List.of(
                header("__dlq.errors.topic", topic),
                header("__dlq.errors.partition", Integer.toString(partition)),
                header("__dlq.errors.offset", Long.toString(offset)),
                header("__dlq.errors.group", "billing"),
                header("__dlq.errors.message", reason));
    }

    DeadLetterFixture add(@Nullable String value, List<Header> headers) {
        int offset = records.size();
        records.add(new LogRecord(offset, 1_000L * offset, null, value == null ? null : bytes(value), headers));
        return this;
    }

    /// A rejected record of `orders`.
    DeadLetterFixture addRejected(long offset) {
        return add("order " + offset, headersFrom("orders", 1, offset, "rejected"));
    }

    /// The states at the beginning of the next command.
    DeadLetterStates states() {
        return new DeadLetterStates(progress);
    }

    void store(DeadLetterStates states) {
        progress.putAll(states.takeChanges());
    }

    /// Those from `first` on, in order.
    List<DeadLetter> read(DeadLetterStates states, int first) {
        return records.subList(first, records.size()).stream()
                .map(record -> states.next(0, record))
                .toList();
    }

    /// Sends back what is selected, and returns it. The topics `orders` and `payments` exist, with two partitions.
    ///
    /// @param first the first dead letter that is not deleted
    List<Redrive.SourceRecord> redrive(DeadLetterSelection selection, long max, int first) {
        var states = states();
        var redrive = new Redrive(TOPIC, selection, max, states);
        var sent = new ArrayList<Redrive.SourceRecord>();
        for (var record : records.subList(first, records.size())) {
            var candidate = redrive.next(states.next(0, record));
            if (redrive.hasMore()) break;
            if (candidate == null) continue;
            boolean exists =
                    List.of("orders", "payments").contains(candidate.origin().topic());
            var message = redrive.complete(candidate, exists ? source(2) : RedriveSource.MISSING, null);
            if (message == null) continue;
            sent.add(message);
            redrive.onSent(message.topic(), candidate.place(), false);
        }
        store(states);
        result = redrive.result();
        return sent;
    }

    private Redrive.@Nullable Result result;

    Redrive.Result result() {
        if (result == null) throw new IllegalStateException("nothing was sent");
        return result;
    }
}
