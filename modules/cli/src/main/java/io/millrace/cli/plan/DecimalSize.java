package io.millrace.cli.plan;

import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Numbers and sizes with decimal units, in which networks and disks are sold: 1 KB is 1000 bytes, 1 KiB is 1024.
final class DecimalSize {

    /// The index of a unit is its power of 1,000, or of 1,024.
    private static final List<String> UNITS = List.of("", "K", "M", "G", "T", "P", "E");

    private static final Pattern SIZE = Pattern.compile("(\\d{1,15}(?:\\.\\d{1,9})?) ?([KMGTPE]?)(I?)B?");
    private static final Pattern COUNT = Pattern.compile("(\\d{1,15}(?:\\.\\d{1,9})?) ?([KMGBTPE]?)");
    private static final Pattern RATE = Pattern.compile("([^/]+)(?:/(S|SEC|SECOND|MIN|MINUTE|H|HOUR|D|DAY))?");

    private DecimalSize() {}

    /// Parses `1KB`, `1.5 TB` or `64KiB`.
    ///
    /// @throws IllegalArgumentException if `text` is not a size
    static double parseBytes(String text) {
        var matcher = SIZE.matcher(text.strip().toUpperCase(Locale.ROOT));
        if (!matcher.matches()
                || (matcher.group(2).isEmpty() && !matcher.group(3).isEmpty()))
            throw new IllegalArgumentException("'" + text + "' is not a size such as 500B, 1KB or 16TB");
        double unit = matcher.group(3).isEmpty() ? 1_000 : 1_024;
        return Double.parseDouble(matcher.group(1)) * Math.pow(unit, UNITS.indexOf(matcher.group(2)));
    }

    /// Parses a number of records in a time, as a number per second: `1M/s`, `500k`, `1T/day`.
    ///
    /// @throws IllegalArgumentException if `text` is not a rate
    static double parseRate(String text) {
        var rate = RATE.matcher(text.strip().toUpperCase(Locale.ROOT));
        var count = COUNT.matcher(rate.matches() ? rate.group(1).strip() : "");
        if (!count.matches())
            throw new IllegalArgumentException("'" + text + "' is not a rate such as 500/s, 1M/s or 1T/day");
        var unit = count.group(2).equals("B") ? "G" : count.group(2); // a billion
        return Double.parseDouble(count.group(1)) * Math.pow(1_000, UNITS.indexOf(unit)) / seconds(rate.group(2));
    }

    private static double seconds(@Nullable String unit) {
        if (unit == null) return 1;
        return switch (unit.charAt(0)) {
            case 'M' -> 60;
            case 'H' -> 3_600;
            case 'D' -> 86_400;
            default -> 1;
        };
    }

    /// For people: `11.6 GB`, `21.0 PB`.
    static String formatBytes(double bytes) {
        return format(bytes, "B");
    }

    /// For people: `11.6 M`, `950`.
    static String formatCount(double count) {
        return format(count, "").strip();
    }

    private static String format(double number, String suffix) {
        double scaled = number;
        int unit = 0;
        while (scaled >= 999.5 && unit < UNITS.size() - 1) {
            scaled /= 1_000;
            unit++;
        }
        var digits = unit == 0 ? "%.0f %s%s" : scaled >= 99.95 ? "%.0f %s%s" : "%.1f %s%s";
        return String.format(Locale.ROOT, digits, scaled, UNITS.get(unit), suffix);
    }
}
