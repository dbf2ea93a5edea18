package io.millrace.broker.group;

import io.millrace.log.config.LogConfig;
import io.millrace.model.metrics.Metrics;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;

/// What a group has yet to read in one partition, how near it is to losing records, and how many it has lost.
/// These figures mostly equal the lag or are 0, so a gauge exists only from its first other value on. Used on
/// the loop that coordinates the group.
final class UnreadGauges {
    private enum Figure {
        RECORDS(
                "millrace_group_unread_records",
                "A group's lag from the first record that it would get; missing while that equals the lag."),
        SECONDS(
                "millrace_group_unread_seconds",
                "How long the next record of a group has been in the log; missing while that equals the lag."),
        DELETED(
                "millrace_group_deleted_unread_records",
                "Records that were deleted before a group had committed them."),
        USED(
                "millrace_group_retention_used_percent",
                "How much of retention.ms or retention.bytes a group's lag takes.");

        private final String metric;
        private final String help;

        Figure(String metric, String help) {
            this.metric = metric;
            this.help = help;
        }
    }

    private final Metrics metrics;
    private final PartitionLag.Key key;
    private final Map<Figure, AtomicLong> values = new EnumMap<>(Figure.class);

    UnreadGauges(Metrics metrics, PartitionLag.Key key) {
        this.metrics = metrics;
        this.key = key;
    }

    void setRecords(long unread, long lag) {
        set(Figure.RECORDS, unread, lag);
    }

    void setSeconds(long unread, long lag) {
        set(Figure.SECONDS, unread, lag);
    }

    void setDeleted(long records) {
        set(Figure.DELETED, records);
    }

    /// Takes all records of the log to be of the same size.
    ///
    /// @param ageMs of the first unread record, or a lower bound
    void setUsage(PartitionLag.Measurement lag, long ageMs, LogConfig config) {
        if (lag.records() == 0 || !config.deletesOldSegments()) {
            set(Figure.USED, 0);
            return;
        }
        double bytes = (double) lag.logBytes()
                * (lag.log().end() - lag.firstUncommitted())
                / lag.log().count();
        set(
                Figure.USED,
                Math.max(percent(ageMs, config.retentionMs()), percent((long) bytes, config.retentionBytes())));
    }

    /// @param limit negative for none
    private static long percent(long used, long limit) {
        return limit < 0 ? 0 : 100 * used / Math.max(1, limit);
    }

    private void set(Figure figure, long value) {
        set(figure, value, 0);
    }

    private void set(Figure figure, long value, long usual) {
        var gauge = values.get(figure);
        if (gauge != null) {
            gauge.set(value);
        } else if (value != usual) {
            var added = new AtomicLong(value);
            values.put(figure, added);
            metrics.gauge(figure.metric, figure.help, added::get, key.labels());
        }
    }

    void remove() {
        values.keySet().forEach(figure -> metrics.remove(figure.metric, key.labels()));
    }
}
