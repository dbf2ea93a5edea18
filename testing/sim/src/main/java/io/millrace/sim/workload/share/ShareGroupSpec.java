package io.millrace.sim.workload.share;

import io.millrace.config.GroupSettings;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;

/// The name and settings of a share group.
///
/// @param lockMs        for how long a member has a record
/// @param maxDeliveries how often a record is delivered without success
public record ShareGroupSpec(String name, int lockMs, int maxDeliveries) {

    private static final int MIN_LOCK_MS = 1_000;
    private static final int MAX_EXTRA_LOCK_MS = 5_000;
    private static final int MIN_LOCKS = 100;

    public static ShareGroupSpec random(String name, SplittableRandom random) {
        int maxDeliveries = random.nextInt(4) == 0 ? 2 + random.nextInt(3) : 5 + random.nextInt(6);
        return new ShareGroupSpec(name, MIN_LOCK_MS + random.nextInt(MAX_EXTRA_LOCK_MS), maxDeliveries);
    }

    /// The group's configs. It reads everything, but no records of aborted transactions.
    SortedMap<String, String> configs() {
        var configs = new TreeMap<String, String>();
        configs.put(GroupSettings.SHARE_OFFSET_RESET.name(), "earliest");
        configs.put(GroupSettings.SHARE_ISOLATION.name(), "read_committed");
        configs.put(GroupSettings.SHARE_LOCK_MS.name(), Integer.toString(lockMs));
        configs.put(GroupSettings.SHARE_DELIVERY_LIMIT.name(), Integer.toString(maxDeliveries));
        configs.put(GroupSettings.SHARE_MAX_LOCKS.name(), Integer.toString(MIN_LOCKS));
        return configs;
    }
}
