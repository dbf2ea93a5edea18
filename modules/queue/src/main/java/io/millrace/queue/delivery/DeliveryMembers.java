package io.millrace.queue.delivery;

import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/// Who fetches from one partition for a share group. Belongs to the loop of the partition.
final class DeliveryMembers {
    /// Leases count as one session, which ends when there was none for this long.
    private static final long LEASE_SESSION_MS = 2_000;

    /// The newest share session of each member that has fetched from this partition.
    private final Map<String, Long> sessions = new HashMap<>();

    /// Sessions that have begun since the state was read. They get nothing before it is known that the group's
    /// offsets were not reset meanwhile.
    private final Set<Long> unchecked = new HashSet<>();

    /// Members that do not fetch from this partition any more, and may still have records of it.
    private final Set<String> leaving = new LinkedHashSet<>();

    private long leasesUntilMs = Long.MIN_VALUE;

    /// A member fetches. Returns whether its session is new here.
    boolean onFetch(ShareSession session, long nowMs) {
        if (session.lease() != null) {
            boolean isNew = nowMs >= leasesUntilMs;
            leasesUntilMs = nowMs + LEASE_SESSION_MS;
            return isNew;
        }
        boolean isNew = !isNewest(session);
        sessions.merge(session.member(), session.id(), Math::max);
        leaving.remove(session.member());
        return isNew;
    }

    /// Whether the member has no newer session.
    boolean isNewest(ShareSession session) {
        return session.lease() != null || Long.valueOf(session.id()).equals(sessions.get(session.member()));
    }

    boolean hasSession(String member) {
        return sessions.containsKey(member);
    }

    boolean hasSession(Predicate<String> isWantedMember) {
        return sessions.keySet().stream().anyMatch(isWantedMember);
    }

    void addUnchecked(ShareSession session) {
        unchecked.add(session.id());
    }

    boolean isUnchecked(ShareSession session) {
        return unchecked.contains(session.id());
    }

    /// The ids of the sessions that wait for a check.
    List<Long> unchecked() {
        return List.copyOf(unchecked);
    }

    void onChecked(List<Long> checked) {
        checked.forEach(unchecked::remove);
    }

    int count(long nowMs) {
        return sessions.size() + (nowMs < leasesUntilMs ? 1 : 0);
    }

    /// A member does not fetch from this partition any more.
    void leave(String member) {
        if (sessions.containsKey(member)) leaving.add(member);
    }

    /// Forgets members that have left and have no records any more.
    void removeLeaving(Predicate<String> hasRecords) {
        leaving.removeIf(member -> {
            if (hasRecords.test(member)) return false;
            sessions.remove(member);
            return true;
        });
    }

    /// Returns false if the member has a newer session, which continues.
    boolean endSession(String member, long session) {
        if (!sessions.remove(member, session)) return false;
        leaving.remove(member);
        return true;
    }
}
