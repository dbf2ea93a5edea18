package io.millrace.checker.readers;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/// How an application reads a topic in a consumer group. Whatever has happened to the topic, the application must
/// get the records that it would get from a plain topic.
///
/// @param sharesClientId whether another application on the same host has the same `client.id`
public record ReaderHabit(Reset reset, Commit commit, Start start, Stop stop, boolean sharesClientId) {

    /// Its `auto.offset.reset`.
    public enum Reset {
        EARLIEST,
        LATEST
    }

    /// What it commits, and when.
    public enum Commit {
        /// Its positions, every few seconds and before it gives up a partition.
        AUTOMATIC,
        /// The offset after each record that it has processed, as Spring Kafka does.
        EACH_RECORD,
        /// The offset of each record instead of the next offset.
        ONE_TOO_LOW,
        /// Like [#EACH_RECORD], with the leader epoch 0 that some libraries send instead of none.
        EPOCH_ZERO,
        NEVER
    }

    /// What it does when it gets partitions.
    public enum Start {
        AT_ONCE,
        /// Seeks to the committed offset, or else to 0, and looks up the end to know when it has caught up.
        RESUME,
        SEEK_TO_BEGINNING,
        SEEK_TO_END,
        /// Finds its positions, commits them if it commits at all, and fetches two seconds later.
        LATE_FETCH
    }

    /// When it exits.
    public enum Stop {
        NEVER,
        /// When it has reached what was the end of each partition when it got the partition.
        AT_END,
        /// After ten seconds without a record.
        WHEN_IDLE
    }

    /// Every combination.
    public static List<ReaderHabit> all() {
        var all = new ArrayList<ReaderHabit>();
        for (var reset : Reset.values())
            for (var commit : Commit.values())
                for (var start : Start.values())
                    for (var stop : Stop.values())
                        for (boolean sharesClientId : List.of(false, true))
                            all.add(new ReaderHabit(reset, commit, start, stop, sharesClientId));
        return all;
    }

    /// Can be part of the name of a group.
    @Override
    public String toString() {
        return "%s.commit_%s.%s.stop_%s%s"
                .formatted(reset, commit, start, stop, sharesClientId ? ".shared_id" : "")
                .toLowerCase(Locale.ROOT);
    }
}
