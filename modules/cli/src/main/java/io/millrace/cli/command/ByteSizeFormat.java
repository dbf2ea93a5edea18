package io.millrace.cli.command;

import io.millrace.model.ByteSizeText;

/// Parses and formats numbers of bytes. The units are powers of 1024, so that what somebody types is what the
/// output shows. Only `plan` has decimal units.
public final class ByteSizeFormat {

    private ByteSizeFormat() {}

    /// For people: `0 B`, `1.5 KiB`, `3.2 GiB`.
    public static String format(long bytes) {
        return ByteSizeText.format(bytes);
    }

    /// Parses `50GB`, `1.5 GiB`, `500m` or a number of bytes.
    ///
    /// @throws IllegalArgumentException if `text` is not a size
    public static long parse(String text) {
        return ByteSizeText.parse(text)
                .orElseThrow(() ->
                        new IllegalArgumentException("'" + text + "' is not a size such as 500MB, 50GB or 1.5TB"));
    }

    /// Converts a size on the command line.
    public static final class Converter extends OptionConverter<Long> {
        public Converter() {
            super(ByteSizeFormat::parse);
        }
    }
}
