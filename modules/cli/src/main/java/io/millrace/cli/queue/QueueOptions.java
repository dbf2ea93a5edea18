package io.millrace.cli.queue;

import io.millrace.cli.command.CommandException;
import io.millrace.cli.command.DurationFormat;
import io.millrace.cli.command.OptionConverter;
import io.millrace.client.queue.QueueSettings;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The options of `queue create` and `queue alter`.
final class QueueOptions {

    @Option(
            names = "--retries",
            paramLabel = "N",
            description = "How often a failed record is delivered again: N + 1 deliveries in all. Default: 4.")
    private @Nullable Integer retries;

    @Option(
            names = "--backoff",
            paramLabel = "TIME",
            converter = Millis.class,
            description = "The pause before the first retry. It doubles with each retry. Default: 1s.")
    private @Nullable Long backoffMs;

    @Option(
            names = "--max-backoff",
            paramLabel = "TIME",
            converter = Millis.class,
            description = "The longest pause. Default: 10m, or --backoff if that is longer.")
    private @Nullable Long maxBackoffMs;

    @Option(
            names = "--order",
            paramLabel = "key|none",
            description = "With key, the records of a key are processed one after the other. Default: none.")
    private @Nullable String order;

    @Option(
            names = "--priority",
            negatable = true,
            description = "Deliver records with a higher number in the header priority first.")
    private @Nullable Boolean priority;

    @Option(
            names = "--lock",
            paramLabel = "TIME",
            converter = Millis.class,
            description = "For how long a worker has a record before another gets it. Default: 30s.")
    private @Nullable Long lockMs;

    @Option(
            names = "--ttl",
            paramLabel = "TIME",
            converter = Ttl.class,
            description =
                    "Older records become dead letters; with 0 only those with the header expire-after. Default: forever.")
    private @Nullable Long ttlMs;

    @Option(
            names = "--delay",
            paramLabel = "TIME",
            converter = Millis.class,
            description = "The delay of records without their own. Default: 0.")
    private @Nullable Long delayMs;

    @Option(
            names = "--keep-dead",
            paramLabel = "TIME",
            converter = DeadRetention.class,
            description = "For how long dead letters are kept, or forever. Default: 30d.")
    private @Nullable Long deadRetentionMs;

    QueueSettings settings() throws CommandException {
        if (order != null) order = order.toLowerCase(Locale.ROOT);
        if (order != null && !order.equals("key") && !order.equals("none"))
            throw CommandException.usage("--order must be key or none");
        var maxRetries = retries == null ? null : Long.valueOf(retries);
        return new QueueSettings(
                maxRetries, backoffMs, maxBackoffMs, order, priority, lockMs, ttlMs, delayMs, deadRetentionMs);
    }

    /// Converts a duration to milliseconds.
    static final class Millis extends OptionConverter<Long> {
        Millis() {
            super(text -> DurationFormat.parse(text).toMillis());
        }
    }

    /// Converts a time to live.
    static final class Ttl extends OptionConverter<Long> {
        Ttl() {
            super(text -> DurationFormat.parseMs(text, QueueSettings::parseTtlMs));
        }
    }

    /// Converts the time for which dead letters are kept.
    static final class DeadRetention extends OptionConverter<Long> {
        DeadRetention() {
            super(text -> DurationFormat.parseMs(text, QueueSettings::parseDeadRetentionMs));
        }
    }
}
