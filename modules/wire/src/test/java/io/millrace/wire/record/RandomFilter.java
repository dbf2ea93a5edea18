package io.millrace.wire.record;

import io.millrace.model.record.LogRecord;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Random;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// A random filter as text, and the same condition on decoded records.
record RandomFilter(String text, Predicate<LogRecord> matches) {

    static final String[] NAMES = {"tag", "region", "size"};
    static final String[] VALUES = {"payment", "pay", "EU", "US", "", "7", "12.5", "größer"};

    static RandomFilter draw(Random random, int depth) {
        if (depth > 0 && random.nextInt(3) > 0) {
            var left = draw(random, depth - 1);
            var right = draw(random, depth - 1);
            return switch (random.nextInt(3)) {
                case 0 ->
                    new RandomFilter("(" + left.text + " AND " + right.text + ")", left.matches.and(right.matches));
                case 1 -> new RandomFilter("(" + left.text + " OR " + right.text + ")", left.matches.or(right.matches));
                default -> new RandomFilter("NOT " + left.text, left.matches.negate());
            };
        }
        var name = NAMES[random.nextInt(NAMES.length)];
        var value = VALUES[random.nextInt(VALUES.length)];
        return switch (random.nextInt(5)) {
            case 0 -> new RandomFilter(name + " = '" + value + "'", record -> value.equals(text(record, name)));
            case 1 ->
                new RandomFilter(name + " != '" + value + "'", record -> {
                    var found = text(record, name);
                    return found != null && !found.equals(value);
                });
            case 2 ->
                new RandomFilter(name + " STARTS WITH '" + value + "'", record -> {
                    var found = text(record, name);
                    return found != null && found.startsWith(value);
                });
            case 3 ->
                new RandomFilter(name + " > 9", record -> {
                    var found = text(record, name);
                    return found != null
                            && found.matches("[0-9]+(\\.[0-9]+)?")
                            && new BigDecimal(found).compareTo(BigDecimal.valueOf(9)) > 0;
                });
            default -> new RandomFilter("EXISTS " + name, record -> last(record, name) != null);
        };
    }

    private static LogRecord.@Nullable Header last(LogRecord record, String name) {
        LogRecord.Header last = null;
        for (var header : record.headers()) if (header.key().equals(name)) last = header;
        return last;
    }

    private static @Nullable String text(LogRecord record, String name) {
        var header = last(record, name);
        ByteBuffer value = header == null ? null : header.value();
        return value == null
                ? null
                : StandardCharsets.UTF_8.decode(value.duplicate()).toString();
    }
}
