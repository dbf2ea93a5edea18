package io.millrace.logdir;

import java.nio.LongBuffer;
import java.util.Arrays;
import org.apache.kafka.common.Uuid;

/// The entry of a log in the [DormantCheckpoint]. Immutable.
public final class DormantEntry {

    /// In place of an offset that the log does not have.
    static final long ABSENT = -1;

    /// The number of offsets, one for each [OffsetCheckpointFile].
    static final int COLUMNS = 6;

    private final long[] offsets;
    private final Uuid topicId;
    private final long fingerprint;
    private final LogSummary summary;

    DormantEntry(long[] offsets, Uuid topicId, long fingerprint, LogSummary summary) {
        this.offsets = offsets;
        this.topicId = topicId;
        this.fingerprint = fingerprint;
        this.summary = summary;
    }

    /// Reads the result of [#format].
    static DormantEntry parse(String text) {
        var numbers = LongBuffer.wrap(
                Arrays.stream(text.split(" ", -1)).mapToLong(Long::parseLong).toArray());
        var offsets = new long[COLUMNS];
        numbers.get(offsets);
        var topicId = new Uuid(numbers.get(), numbers.get());
        return new DormantEntry(offsets, topicId, numbers.get(), LogSummary.decode(numbers));
    }

    /// The offsets, the topic id, the fingerprint and the summary, as numbers with spaces between them.
    String format() {
        var text = new StringBuilder();
        for (long offset : offsets) text.append(offset).append(' ');
        text.append(topicId.getMostSignificantBits()).append(' ');
        text.append(topicId.getLeastSignificantBits()).append(' ');
        text.append(fingerprint);
        for (long number : summary.encode()) text.append(' ').append(number);
        return text.toString();
    }

    long offset(int column) {
        return offsets[column];
    }

    /// False for the entry of an earlier topic of the same name.
    public boolean isOf(Uuid topic) {
        return topicId.equals(topic);
    }

    /// A hash of the files that the summary describes.
    public long fingerprint() {
        return fingerprint;
    }

    public LogSummary summary() {
        return summary;
    }
}
