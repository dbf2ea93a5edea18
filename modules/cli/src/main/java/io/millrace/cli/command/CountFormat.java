package io.millrace.cli.command;

/// Formats a number of things for people: `1 record`, `2 records`.
public final class CountFormat {

    private CountFormat() {}

    /// @param noun the singular, to which the plural adds an `s`
    public static String format(long count, String noun) {
        return count + " " + noun + (count == 1 ? "" : "s");
    }
}
