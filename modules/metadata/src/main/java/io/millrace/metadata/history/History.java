package io.millrace.metadata.history;

import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.PartitionState;
import io.millrace.metadata.image.Topic;
import java.util.Optional;

/// What an image knows about its past. No other type draws conclusions from a jump in leader epochs.
public sealed interface History permits RecordedHistory, GuessedHistory {

    /// Whether a history has all the changes of an image.
    enum Ancestry {
        YES,
        NO,
        UNKNOWN
    }

    /// Takes no time.
    static History of(ClusterImage image) {
        return isRecorded(image) ? new RecordedHistory(image) : new GuessedHistory(image);
    }

    /// Whether the image has its forks, which is so from [ClusterLevel#RECORDED_HISTORY] on.
    static boolean isRecorded(ClusterImage image) {
        return !image.properties().forks().isEmpty() && image.level().includes(ClusterLevel.RECORDED_HISTORY);
    }

    /// Whether a committed image is this image or an ancestor of it.
    Ancestry descendsFrom(ClusterImage other);

    /// Whether two committed images are known to be of different logs, so that neither will catch up with the other.
    boolean hasDivergedFrom(ClusterImage other);

    /// Whether records or assignments may have been lost since an earlier image, even if that is an ancestor.
    boolean mayHaveLostSince(ClusterImage earlier);

    /// Whether a partition may have had leaders after `epoch` that the metadata has forgotten.
    boolean mayHaveLostLeadersSince(int epoch, PartitionState state);

    /// Whether `epoch` may be from before a restore or another loss, and `laterEpoch` of its partition from after it.
    boolean isRestoredBetween(int epoch, int laterEpoch);

    /// Empty unless a fork may have lost records of a topic. Otherwise a text that differs after each further loss.
    Optional<String> lastLoss(Topic topic);

    /// The leader epoch of a partition that is added to a topic. A lost history may have had the same partition.
    int epochOfAddedPartition(Topic topic);

    /// Lower producer ids may have epochs in a lost history.
    long firstProducerId();
}
