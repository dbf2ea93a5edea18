package io.millrace.cli.dlq;

import io.millrace.client.deadletter.DeadLetter;
import io.millrace.json.Json;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Dead letters as the commands print them.
final class DeadLetterText {

    private DeadLetterText() {}

    /// Its place in the dead-letter topic, as the user names it: `3:77`.
    static String place(DeadLetter letter) {
        return letter.partition() + ":" + letter.record().offset();
    }

    /// The place of its record in the source: `orders:3:77`; `-` if that is unknown.
    static String source(DeadLetter letter) {
        var origin = letter.origin();
        if (origin == null) return "-";
        var place = new StringBuilder(origin.topic());
        if (origin.partition() >= 0) place.append(':').append(origin.partition());
        if (origin.hasPlace()) place.append(':').append(origin.offset());
        return place.toString();
    }

    /// @param knowsState whether the user may know it
    static Map<String, @Nullable Object> toJson(DeadLetter letter, boolean knowsState) {
        var tree = Json.object(
                "partition", letter.partition(),
                "offset", letter.record().offset(),
                "timestamp", letter.record().timestampMs(),
                "state", knowsState ? letter.state().toString() : null);
        var origin = letter.origin();
        if (origin == null) return tree;
        tree.put(
                "source",
                Json.object(
                        "topic", origin.topic(),
                        "partition", known(origin.partition()),
                        "offset", known(origin.offset())));
        tree.put("writer", origin.writer().title());
        tree.put("group", origin.group().isEmpty() ? null : origin.group());
        tree.put("deliveries", known(origin.deliveryCount()));
        tree.put("reason", origin.reason());
        return tree;
    }

    private static @Nullable Long known(long number) {
        return number < 0 ? null : number;
    }
}
