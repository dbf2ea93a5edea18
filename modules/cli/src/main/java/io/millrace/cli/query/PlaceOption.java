package io.millrace.cli.query;

import io.millrace.cli.command.CommandException;
import io.millrace.client.offset.ResetTarget;
import io.millrace.client.offset.TopicPosition;

/// Reads the options that take a PLACE, such as `--from` and `--to`.
public final class PlaceOption {

    private static final String HINT =
            "use earliest, latest, an offset, end-N for the last N, -1h, or a time such as 2026-11-21T08:00:00Z";

    private PlaceOption() {}

    /// @param nowMs the current time, from which durations such as `-1h` are subtracted
    public static TopicPosition position(String text, long nowMs) throws CommandException {
        var hint = ResetTarget.isShift(text) ? "only group reset-offsets counts from committed offsets; " + HINT : HINT;
        return TopicPosition.parse(text, nowMs).orElseThrow(() -> invalid(text, hint));
    }

    /// A position, or a distance from the committed offsets.
    public static ResetTarget resetTarget(String text, long nowMs) throws CommandException {
        return ResetTarget.parse(text, nowMs)
                .orElseThrow(() -> invalid(text, HINT + "; committed-N and committed+N move by N offsets"));
    }

    private static CommandException invalid(String text, String hint) {
        return CommandException.usage("'" + text + "' is not a place in a topic", hint);
    }
}
