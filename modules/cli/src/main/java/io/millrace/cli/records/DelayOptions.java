package io.millrace.cli.records;

import io.millrace.cli.command.CommandException;
import io.millrace.cli.command.DurationFormat;
import io.millrace.model.TimeText;
import io.millrace.model.record.DueTime;
import io.millrace.model.record.LogRecord;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.regex.Pattern;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The options of `produce` for records that are delivered later.
final class DelayOptions {

    private static final Pattern ISO_TIME = Pattern.compile("(?i)[\\d-]+T[\\d:.]+(Z|[+-]\\d\\d(:\\d\\d)?)");

    @Option(
            names = "--delay",
            paramLabel = "DURATION",
            description = "Consumers get the records after this time, such as 30m or 1h30m.")
    private @Nullable String delay;

    @Option(
            names = "--at",
            paramLabel = "TIME",
            description = "Consumers get the records at this time, such as 2027-01-31T18:00:00Z.")
    private @Nullable String at;

    /// Whether records are delayed.
    boolean isSet() {
        return delay != null || at != null;
    }

    /// The header that delays a record.
    Header header() throws CommandException {
        if (delay != null && at != null) throw CommandException.usage("--delay and --at cannot be mixed");
        var name = delay == null ? DueTime.AT : DueTime.AFTER;
        var value = (delay == null ? toIso(String.valueOf(at)) : toMillis(delay)).getBytes(StandardCharsets.UTF_8);
        var record = new LogRecord(-1, -1, null, null, List.of(new LogRecord.Header(name, ByteBuffer.wrap(value))));
        if (DueTime.of(record, 0, System.currentTimeMillis()) instanceof DueTime.Invalid(var reason))
            throw CommandException.usage((delay == null ? "--at: " : "--delay: ") + reason);
        return new RecordHeader(name, value);
    }

    /// Older nodes read only ISO 8601 in the header. A time in that form is sent as it was typed.
    private static String toIso(String time) {
        return ISO_TIME.matcher(time).matches() ? time : TimeText.toIso(time);
    }

    private static String toMillis(String duration) throws CommandException {
        try {
            return Long.toString(DurationFormat.parse(duration).toMillis());
        } catch (IllegalArgumentException e) {
            throw CommandException.usage("--delay: " + e.getMessage());
        }
    }
}
