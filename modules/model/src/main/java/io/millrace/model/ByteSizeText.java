package io.millrace.model;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/// Numbers of bytes for people, in powers of 1024.
public final class ByteSizeText {

    private static final List<String> UNITS = List.of("KiB", "MiB", "GiB", "TiB", "PiB");

    private static final Pattern SIZE = Pattern.compile("(\\d{1,15}(?:\\.\\d{1,9})?) ?(?:([KMGTP])I?)?B?");

    private ByteSizeText() {}

    /// Parses `50GB`, `1.5 GiB`, `500m` or a number of bytes; empty if the text is not a size. The result is
    /// rounded down, and at most `Long.MAX_VALUE`.
    public static Optional<Long> parse(String text) {
        var matcher = SIZE.matcher(text.toUpperCase(Locale.ROOT));
        if (!matcher.matches()) return Optional.empty();
        var unit = matcher.group(2);
        int power = unit == null ? 0 : 1 + "KMGTP".indexOf(unit);
        return Optional.of((long) (Double.parseDouble(matcher.group(1)) * Math.pow(1024, power)));
    }

    /// Such as `0 B`, `1.5 KiB`, `3.2 GiB`.
    public static String format(long bytes) {
        if (bytes < 1024) return bytes + " B";
        double size = bytes;
        int unit = -1;
        while (size >= 1024 && unit < UNITS.size() - 1) {
            size /= 1024;
            unit++;
        }
        return String.format(Locale.ROOT, "%.1f %s", size, UNITS.get(unit));
    }
}
