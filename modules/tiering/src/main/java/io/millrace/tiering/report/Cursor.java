package io.millrace.tiering.report;

import java.util.Optional;
import java.util.regex.Pattern;

/// Where a verification continues: first it checks the objects that manifests name, partition by partition in the
/// order of topic names, and then it lists the store.
sealed interface Cursor {

    /// At this offset of this partition, or at the next partition that has objects.
    record Named(String topic, int partition, long offset) implements Cursor {}

    /// At the keys after this key.
    record Listed(String after) implements Cursor {}

    record End() implements Cursor {}

    default String text() {
        return switch (this) {
            case Named(var topic, int partition, long offset) -> "named/%s/%d/%d".formatted(topic, partition, offset);
            case Listed(var after) -> "listed/" + after;
            case End() -> "";
        };
    }

    /// Empty if no node has made this text.
    static Optional<Cursor> parse(String text) {
        if (text.isEmpty()) return Optional.of(new Named("", 0, 0));
        if (text.startsWith("listed/")) return Optional.of(new Listed(text.substring("listed/".length())));
        var match =
                Pattern.compile("named/([\\w.-]*)/([0-9]{1,9})/([0-9]{1,18})").matcher(text);
        return match.matches()
                ? Optional.of(
                        new Named(match.group(1), Integer.parseInt(match.group(2)), Long.parseLong(match.group(3))))
                : Optional.empty();
    }
}
