package io.millrace.model;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// The unfinished records of a share group in a partition.
///
/// @param ready    wait for a member, or for an earlier record of their key. Transaction markers count until a
///                 member has passed them
/// @param inFlight are held by members
/// @param retrying wait for the end of their backoff
/// @param failed   wait to be written to the dead-letter topic
/// @param oldestMs when the first unfinished record has arrived, as far as it says; [#NO_TIME] if there is none,
///                 or it is not known
/// @param stall    null if nothing holds the group up
/// @param ignoredHeaders those that the leader has seen lately
/// @param deleted  null if the leader runs a release that does not count them
public record DeliveryCounts(
        long ready,
        long inFlight,
        long retrying,
        long failed,
        long oldestMs,
        @Nullable DeliveryStall stall,
        List<IgnoredHeader> ignoredHeaders,
        @Nullable DeletedUnread deleted) {
    public static final long NO_TIME = -1;

    /// Of a partition without unfinished records.
    public static final DeliveryCounts NONE = new DeliveryCounts(0, 0, 0, 0, NO_TIME, null);

    /// Without ignored headers and deleted records.
    public DeliveryCounts(
            long ready, long inFlight, long retrying, long failed, long oldestMs, @Nullable DeliveryStall stall) {
        this(ready, inFlight, retrying, failed, oldestMs, stall, List.of(), DeletedUnread.NONE);
    }

    /// Of a partition that has no unfinished records left.
    public static DeliveryCounts ofEmpty(DeletedUnread deleted) {
        return new DeliveryCounts(0, 0, 0, 0, NO_TIME, null, List.of(), deleted);
    }
}
