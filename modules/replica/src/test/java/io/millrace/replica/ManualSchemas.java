package io.millrace.replica;

import io.millrace.model.record.LogRecord;
import io.millrace.model.record.RecordSchemas;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;

/// Schemas of a test: each value says what is found. Checks run when the test says so.
final class ManualSchemas implements RecordSchemas {

    private final Deque<Runnable> checks = new ArrayDeque<>();

    void runOne() {
        checks.remove().run();
    }

    /// Runs the latest check before the others.
    void runLast() {
        checks.removeLast().run();
    }

    int waiting() {
        return checks.size();
    }

    @Override
    public void execute(Runnable work) {
        checks.add(work);
    }

    @Override
    public Finding check(String topic, LogRecord record, boolean decodes) {
        if (record.value() == null) return new Finding.Mismatched("the key is wrong");
        var value = StandardCharsets.UTF_8.decode(record.value().duplicate()).toString();
        return switch (value) {
            case "unknown" -> new Finding.Undecided("no connection");
            case "wrong" -> new Finding.Mismatched("the value is wrong");
            case "wrong if decoded" ->
                decodes ? new Finding.Mismatched("Order.id: the value is wrong") : new Finding.Matching();
            default -> new Finding.Matching();
        };
    }
}
