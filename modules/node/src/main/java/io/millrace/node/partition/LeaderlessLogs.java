package io.millrace.node.partition;

import io.millrace.metadata.controller.LogPosition;
import io.millrace.model.PartitionId;
import io.millrace.model.Promise;
import io.millrace.net.Loop;
import io.millrace.quorum.balance.ElectionContext;
import io.millrace.quorum.balance.LogReport;
import io.millrace.replica.Shard;
import io.millrace.replica.Shards;
import java.util.LinkedHashMap;

/// Collects from all event loops how far the logs of the partitions without a leader go.
record LeaderlessLogs(Shards shards) implements ElectionContext.LogReporter {

    @Override
    public Promise<LogReport> report(long index, Loop loop) {
        var parts =
                shards.all().stream().map(shard -> report(shard, index, loop)).toList();
        return Promise.allOf(parts).map(reports -> {
            var logs = new LinkedHashMap<PartitionId, LogPosition>();
            reports.forEach(report -> logs.putAll(report.logs()));
            return new LogReport(logs, reports.stream().anyMatch(LogReport::isOpening));
        });
    }

    private static Promise<LogReport> report(Shard shard, long index, Loop loop) {
        var promise = new Promise<LogReport>();
        Shards.execute(
                shard,
                () -> shard.whenImageAt(index).thenAccept(_ -> {
                    var report = new LogReport(shard.leaderlessLogs(), shard.unopenedCount() > 0);
                    Shards.execute(loop, () -> promise.complete(report));
                }));
        return promise;
    }
}
