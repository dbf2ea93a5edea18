package io.millrace.broker.pause;

import io.millrace.model.activity.ChildFetches;
import io.millrace.model.activity.ClientIdentity;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/// The readers with one client id that want the first record of one child, and the groups for which each waits.
///
/// A fetch names no group. So a reader waits for every group that had a member with its client id when the reader
/// arrived, except for the groups that other readers account for: a group reads a partition only once at a time.
final class ChildReaders {

    /// For how long a reader waits without word from a coordinator. A member that was removed from its group
    /// fetches on until it notices.
    static final long SILENCE_NS = Duration.ofSeconds(30).toNanos();

    /// Readers that arrive within this time may have got their partitions in the opposite order.
    private static final long TOGETHER_NS = Duration.ofSeconds(4).toNanos();

    /// A reader that still fetches this long after another has arrived has not handed the partition over.
    private static final long HANDOVER_NS = Duration.ofSeconds(1).toNanos();

    /// A reader that may pass is remembered for this long, while its records are loaded.
    private static final long PASSED_NS = Duration.ofSeconds(5).toNanos();

    private static final class Reader {
        private final long arrivedNs;

        /// The groups to which it may belong.
        private final Set<String> groups = new HashSet<>();

        /// For those that still wait, when a coordinator last said so.
        private final Map<String, Long> waiting = new TreeMap<>();

        private Fetcher latest;
        private long readNs;
        private boolean hasAllGroups;

        Reader(Fetcher first, long nowNs) {
            arrivedNs = nowNs;
            latest = first;
        }

        boolean isPaused() {
            return !hasAllGroups || !waiting.isEmpty();
        }

        boolean fetchesBeside(Reader other) {
            return latest.timeNs() - other.arrivedNs >= HANDOVER_NS;
        }
    }

    private final int child;

    /// By [Fetcher#id], in the order of their arrival.
    private final Map<String, Reader> readers = new LinkedHashMap<>();

    ChildReaders(int child) {
        this.child = child;
    }

    boolean knows(Fetcher fetcher) {
        return readers.containsKey(fetcher.id());
    }

    /// Returns whether the fetch is paused.
    boolean onFetch(Fetcher fetcher, long nowNs) {
        var reader = readers.computeIfAbsent(fetcher.id(), _ -> new Reader(fetcher, nowNs));
        reader.latest = fetcher;
        reader.readNs = nowNs;
        return reader.isPaused();
    }

    /// @param askedNs when the survey began; it may lack the groups of later readers
    void onSurvey(CandidateSurvey.Result survey, long askedNs) {
        var earlier = new ArrayList<Reader>();
        for (var reader : readers.values()) {
            if (reader.arrivedNs - askedNs > 0 || !reader.isPaused()) continue;
            for (var candidate : survey.candidates()) update(reader, candidate, askedNs);
            reader.waiting.values().removeIf(confirmedNs -> askedNs - confirmedNs >= SILENCE_NS);
            reader.hasAllGroups |= survey.isComplete() || askedNs - reader.arrivedNs >= SILENCE_NS;
            if (reader.latest.group() == null) excludeGroupsOf(earlier, reader);
            if (reader.isPaused()) earlier.add(reader);
        }
    }

    /// Whether a group has held up several readers for a while, of which only one can be its member.
    boolean isContested(long nowNs) {
        var groups = new HashSet<String>();
        for (var reader : readers.values()) {
            if (nowNs - reader.arrivedNs < TOGETHER_NS || nowNs - reader.readNs >= TOGETHER_NS) continue;
            for (var group : reader.waiting.keySet()) if (!groups.add(group)) return true;
        }
        return false;
    }

    private void update(Reader reader, ChildFetches.Candidate candidate, long askedNs) {
        var group = candidate.group();
        if (!candidate.awaited().contains(child)) {
            reader.waiting.remove(group);
        } else if (isOfOther(reader, candidate)) {
            reader.waiting.remove(group);
            reader.groups.remove(group);
        } else if (!reader.hasAllGroups || reader.waiting.containsKey(group)) {
            reader.groups.add(group);
            reader.waiting.put(group, askedNs);
        }
    }

    /// Another address alone proves nothing: a proxy may give each connection its own.
    private boolean isOfOther(Reader reader, ChildFetches.Candidate candidate) {
        var named = reader.latest.group();
        if (named != null) return !named.equals(ClientIdentity.shortened(candidate.group()));
        return !candidate.addresses().contains(reader.latest.address())
                && readers.values().stream()
                        .anyMatch(other -> other.waiting.containsKey(candidate.group())
                                && other.fetchesBeside(reader)
                                && candidate.addresses().contains(other.latest.address()));
    }

    /// If there are as many earlier readers as they have groups, then `reader` belongs to none of these groups.
    private static void excludeGroupsOf(List<Reader> earlier, Reader reader) {
        var others =
                earlier.stream().filter(other -> other.fetchesBeside(reader)).toList();
        var taken = new HashSet<String>();
        others.forEach(other -> taken.addAll(other.groups));
        if (others.isEmpty() || others.size() < taken.size() || !others.getLast().hasAllGroups) return;
        if (taken.containsAll(reader.groups) && reader.arrivedNs - others.getLast().arrivedNs < TOGETHER_NS) return;
        reader.groups.removeAll(taken);
        reader.waiting.keySet().removeAll(taken);
    }

    /// Forgets the readers that no longer fetch the first record, and returns the number of the others.
    int expire(long nowNs) {
        readers.values().removeIf(reader -> nowNs - reader.readNs > (reader.isPaused() ? 2 * SILENCE_NS : PASSED_NS));
        return readers.size();
    }
}
