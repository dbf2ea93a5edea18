package io.millrace.coordinator.group.state;

import java.util.List;
import org.apache.kafka.common.Uuid;

/// Builds the keys of timers. Group and member ids may contain any character, so a key includes the length of the
/// group id.
public final class TimerKeys {

    public static final String EXPIRY = "expiry";
    public static final String REFRESH_METADATA = "refresh metadata";

    private TimerKeys() {}

    /// Session timeout of a member, or of a member id that has been issued and not used yet.
    public static String session(String group, String memberId) {
        return "session " + group.length() + ' ' + group + ' ' + memberId;
    }

    /// Deadline for a consumer group member to revoke partitions.
    public static String revocation(String group, String memberId) {
        return "revocation " + group.length() + ' ' + group + ' ' + memberId;
    }

    /// Deadline for a classic member of a consumer group to rejoin when asked to.
    public static String memberRejoin(String group, String memberId) {
        return "rejoin " + group.length() + ' ' + group + ' ' + memberId;
    }

    /// Deadline for a classic member of a consumer group to sync after it has joined.
    public static String memberSync(String group, String memberId) {
        return "member-sync " + group.length() + ' ' + group + ' ' + memberId;
    }

    /// The next attempt to delete state of a share group.
    public static String stateDeletion(String group) {
        return "state-deletion " + group;
    }

    /// All timers of a consumer group member.
    public static List<String> ofMember(String group, String memberId) {
        return List.of(
                session(group, memberId),
                revocation(group, memberId),
                memberRejoin(group, memberId),
                memberSync(group, memberId));
    }

    /// Deadline for the members of a classic group to rejoin, or for the first of a streams group to join.
    public static String join(String group) {
        return "join " + group;
    }

    /// Deadline for the members of a classic group to send SyncGroup.
    public static String sync(String group) {
        return "sync " + group;
    }

    /// The next check of a group that waits at splits.
    public static String splits(String group) {
        return "splits " + group;
    }

    /// The next attempt to decide a request that was put off.
    public static String postponed(long token) {
        return "postponed " + token;
    }

    /// The next step in deleting the offsets of a deleted topic.
    public static String topicDeletion(Uuid topicId) {
        return "topic-deletion " + topicId;
    }
}
