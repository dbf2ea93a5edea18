package io.millrace.model;

import java.util.Objects;
import java.util.regex.Pattern;

/// The spellings of a date with a time that people type, and that `date`, databases and spreadsheets print.
public final class TimeText {

    private static final Pattern TIME = Pattern.compile(
            "(?<date>\\d{4}-\\d\\d-\\d\\d)[T ](?<time>\\d\\d:\\d\\d)(?<seconds>:\\d\\d(?:[.,]\\d{1,9})?)?"
                    + "(?: ?(?:(?<utc>Z|UTC|GMT)|(?<hours>[+-]\\d\\d)(?::?(?<minutes>\\d\\d))?))?",
            Pattern.CASE_INSENSITIVE);

    private TimeText() {}

    /// The spelling that `java.time` parses: `2026-11-21 08:00 +0100` becomes `2026-11-21T08:00:00+01:00`. A time
    /// without a zone gets none, and any other text is returned as it is.
    public static String toIso(String text) {
        var parts = TIME.matcher(text);
        if (!parts.matches()) return text;
        var seconds = Objects.requireNonNullElse(parts.group("seconds"), ":00").replace(',', '.');
        var local = parts.group("date") + "T" + parts.group("time") + seconds;
        if (parts.group("utc") != null) return local + "Z";
        if (parts.group("hours") == null) return local;
        return local + parts.group("hours") + ":" + Objects.requireNonNullElse(parts.group("minutes"), "00");
    }
}
