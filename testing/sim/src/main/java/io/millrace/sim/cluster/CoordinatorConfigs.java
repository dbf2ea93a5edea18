package io.millrace.sim.cluster;

import io.millrace.config.ConfigValues;
import io.millrace.coordinator.group.state.ClusterView;
import io.millrace.coordinator.group.state.GroupCoordinatorConfig;
import io.millrace.coordinator.sharestate.ShareCoordinatorConfig;
import io.millrace.coordinator.txn.TxnCoordinatorConfig;
import io.millrace.sim.workload.Timers;
import io.millrace.sim.workload.group.GroupChecker;
import java.util.Map;

/// The settings of the coordinators of a simulated node.
final class CoordinatorConfigs {

    /// Snapshots are frequent, and the records before them are deleted soon.
    static final ShareCoordinatorConfig SHARES = new ShareCoordinatorConfig(20, 1_000, 200, 1_000, 100_000, 5_000);

    private static final int EXPIRY_CHECK_MS = 1_000;

    private CoordinatorConfigs() {}

    /// Session timeouts are short, so that many expire in a run.
    static GroupCoordinatorConfig groups(Timers timers) {
        var times = new ClusterView.Times(GroupChecker.SESSION_TIMEOUT_MS, 700, 0);
        var defaults = GroupCoordinatorConfig.defaults();
        var consumers = defaults.consumers();
        return new GroupCoordinatorConfig(
                defaults.sessions(),
                defaults.sizes(),
                new GroupCoordinatorConfig.Retention(timers.offsetsMs(), EXPIRY_CHECK_MS),
                new GroupCoordinatorConfig.Consumers(
                        times, times, times, consumers.maxMembers(), consumers.assignors(), consumers.migration()),
                new GroupCoordinatorConfig.ShareGroups(times, times, times, consumers.maxMembers()),
                ConfigValues.of(Map.of(
                        "group.streams.session.timeout.ms",
                        Integer.toString(times.sessionTimeoutMs()),
                        "group.streams.heartbeat.interval.ms",
                        Integer.toString(times.heartbeatIntervalMs()),
                        "group.streams.initial.rebalance.delay.ms",
                        "500",
                        "group.streams.num.standby.replicas",
                        "1")),
                defaults.commitTimeoutMs());
    }

    static TxnCoordinatorConfig transactions(Timers timers, short firstEpoch) {
        var defaults = TxnCoordinatorConfig.defaults();
        long checkEveryMs = timers.equals(Timers.LONG) ? defaults.checkEveryMs() : EXPIRY_CHECK_MS;
        return new TxnCoordinatorConfig(
                defaults.maxTimeoutMs(), timers.transactionalIdMs(), checkEveryMs, defaults.maxIds(), firstEpoch);
    }
}
