package io.millrace.request.activity;

import io.millrace.model.PartitionId;
import io.millrace.model.activity.OffsetLookups;
import io.millrace.model.activity.ParentReading;
import java.util.LinkedHashMap;
import java.util.SequencedMap;

/// When a client has last fetched each parent before its splits, and after them.
public final class ParentFetches {

    /// Beyond that, the parent whose fetch is oldest is forgotten.
    private static final int MAX_PARENTS = 2_000;

    private static final class Times {
        private long behindNs = ClientActivity.NO_TIME;
        private long pastNs = ClientActivity.NO_TIME;
    }

    private final SequencedMap<PartitionId, Times> parents = new LinkedHashMap<>();

    public void onFetch(PartitionId parent, boolean isBehind, long nowNs) {
        var times = parents.getOrDefault(parent, new Times());
        parents.putLast(parent, times);
        if (parents.size() > MAX_PARENTS) parents.pollFirstEntry();
        if (isBehind) times.behindNs = nowNs;
        else times.pastNs = nowNs;
    }

    ParentReading of(PartitionId parent, OffsetLookups lookups, long nowNs) {
        var times = parents.getOrDefault(parent, new Times());
        return new ParentReading(
                lookups, ClientActivity.ageMs(times.behindNs, nowNs), ClientActivity.ageMs(times.pastNs, nowNs));
    }
}
