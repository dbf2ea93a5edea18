package io.millrace.logdir;

import java.nio.file.Path;
import java.util.List;
import java.util.NavigableSet;
import java.util.OptionalLong;
import java.util.TreeSet;

/// The names of the files in a partition directory; the same as in Kafka where Kafka has such a file.
public final class LogFileNames {

    public static final String LOG_SUFFIX = ".log";
    public static final String OFFSET_INDEX_SUFFIX = ".index";
    public static final String TIME_INDEX_SUFFIX = ".timeindex";
    public static final String PRODUCER_SNAPSHOT_SUFFIX = ".snapshot";
    public static final String TRANSACTION_INDEX_SUFFIX = ".txnindex";

    /// The suffix of a segment file that is to be deleted.
    public static final String DELETED_SUFFIX = ".deleted";

    /// Records that a replica has truncated although they may have been acknowledged.
    public static final String TRUNCATED_SUFFIX = ".truncated";

    /// The suffix of a file that compaction is still writing. Recovery deletes it.
    public static final String CLEANED_SUFFIX = ".cleaned";

    /// The suffix of a complete file of compaction, already on the disk, that is about to replace others.
    /// Recovery finishes the replacement.
    public static final String SWAP_SUFFIX = ".swap";

    public static final String LEADER_EPOCH_CHECKPOINT = "leader-epoch-checkpoint";
    public static final String APPEND_TIME_CHECKPOINT = "append-time-checkpoint";
    public static final String DELETE_HORIZON_CHECKPOINT = "delete-horizon-checkpoint";
    public static final String PARTITION_METADATA = "partition.metadata";
    public static final String SEGMENT_CHECKPOINT = "segment-checkpoint";
    /// Added to the name of a checkpoint with a line for each segment: the file with its latest changes.
    public static final String RECENT_SUFFIX = ".recent";
    /// How the name of a file begins that ends with the topic id. Its content is the `FirstBatch` of the log.
    public static final String TOPIC_ID_PREFIX = "topic-id.";
    /// An empty file in a partition directory that was moved here from another log directory.
    public static final String MOVE_FINISHED = "move-finished";
    /// An empty file in a partition directory with committed records that the leader lacks.
    public static final String CONFLICT = "conflict";

    private static final int OFFSET_DIGITS = 20;

    private LogFileNames() {}

    public static Path of(Path dir, long offset, String suffix) {
        return dir.resolve(name(offset, suffix));
    }

    /// The name of the file with this offset and suffix.
    public static String name(long offset, String suffix) {
        var digits = Long.toString(offset); // no String.format: this runs in every commit
        return "0".repeat(OFFSET_DIGITS - digits.length()) + digits + suffix;
    }

    /// The offsets of those names that have this suffix.
    public static NavigableSet<Long> offsetsOf(List<String> names, String suffix) {
        var offsets = new TreeSet<Long>();
        for (var name : names) parseOffset(name, suffix).ifPresent(offsets::add);
        return offsets;
    }

    /// The offset in a file name with this suffix; empty when it is not such a name.
    public static OptionalLong parseOffset(String name, String suffix) {
        if (name.length() != OFFSET_DIGITS + suffix.length() || !name.endsWith(suffix)) return OptionalLong.empty();
        long offset = 0;
        for (int i = 0; i < OFFSET_DIGITS; i++) {
            int digit = name.charAt(i) - '0';
            if (digit < 0 || digit > 9 || offset > (Long.MAX_VALUE - digit) / 10) return OptionalLong.empty();
            offset = offset * 10 + digit;
        }
        return OptionalLong.of(offset);
    }
}
