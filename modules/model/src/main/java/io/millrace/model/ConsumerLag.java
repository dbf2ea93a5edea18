package io.millrace.model;

/// The definition of a group's lag in a partition, for the command line, the REST API, `why` and the metrics: the
/// offsets from its position to the high watermark, without deleted and finished records. Open transactions count.
public final class ConsumerLag {

    private ConsumerLag() {}

    /// The lag of a consumer group.
    ///
    /// @param position the next offset to read
    public static long fromPosition(long position, long logStart, long highWatermark) {
        return ofUnfinished(highWatermark - position, logStart, highWatermark);
    }

    /// The lag of a share group, whose state learns of deleted records only with the next fetch.
    ///
    /// @param unfinished the offsets from its position on that the group has not finished
    public static long ofUnfinished(long unfinished, long logStart, long highWatermark) {
        return Math.max(0, Math.min(unfinished, highWatermark - logStart));
    }
}
