package io.millrace.cli.dlq;

import io.millrace.cli.command.CommandException;
import io.millrace.cli.command.DurationFormat;
import io.millrace.client.deadletter.DeadLetterSelection;
import io.millrace.model.Unit;
import java.util.function.ToLongBiFunction;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The options that select dead letters.
final class DeadLetterFilter {

    @Option(names = "--reason", paramLabel = "TEXT", description = "Only those whose reason contains this text.")
    private @Nullable String reason;

    @Option(names = "--source", paramLabel = "TOPIC", description = "Only those from this topic.")
    private @Nullable String source;

    @Option(names = "--group", paramLabel = "NAME", description = "Only those of this consumer group or connector.")
    private @Nullable String group;

    @Option(names = "--older-than", paramLabel = "DURATION", description = "Only those older than this: 30m, 2h, 7d.")
    private @Nullable String olderThan;

    private DeadLetterSelection selection = new DeadLetterSelection(null, null, null, Long.MAX_VALUE);

    void validate() throws CommandException {
        selection = new DeadLetterSelection(
                reason, source, group, beforeMs(olderThan, (typed, bare) -> bare.parseMillis(typed)));
    }

    /// The time before which dead letters are older than `age`.
    ///
    /// @param parser see [DurationFormat#parseMs]
    static long beforeMs(@Nullable String age, ToLongBiFunction<String, Unit> parser) throws CommandException {
        if (age == null) return Long.MAX_VALUE;
        try {
            return System.currentTimeMillis() - DurationFormat.parseMs(age, parser);
        } catch (IllegalArgumentException e) {
            throw CommandException.usage("--older-than: " + e.getMessage());
        }
    }

    /// As the user wants it, after [#validate].
    DeadLetterSelection selection() {
        return selection;
    }
}
