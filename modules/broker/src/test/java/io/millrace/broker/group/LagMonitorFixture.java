package io.millrace.broker.group;

import io.millrace.broker.BrokerFixture;
import io.millrace.coordinator.group.state.CommittedOffset;
import io.millrace.model.DeletedUnread;
import io.millrace.model.Promise;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/// A monitor of the groups of loop 0, with partitions on two loops and a manual clock.
abstract class LagMonitorFixture {

    static final String RECORDS = "millrace_group_lag_records";
    static final String USED = "millrace_group_retention_used_percent";
    static final String SECONDS = "millrace_group_lag_seconds";

    @TempDir
    Path dir;

    @SuppressWarnings("NullAway.Init")
    @AutoClose
    BrokerFixture fixture;

    @SuppressWarnings("NullAway.Init")
    GroupLagMonitor lag;

    /// The end of each partition that has no replica on this node.
    PartitionEnds.End endElsewhere = PartitionEnds.End.unknown(Errors.LEADER_NOT_AVAILABLE);

    PartitionEnds.End startElsewhere = new PartitionEnds.End(Errors.NONE, 0);

    /// How many records after its offset each group has finished.
    int finished;

    DeletedUnread deleted = DeletedUnread.NONE;

    RecordSearch search = (_, first, _) -> Promise.completed(new RecordSearch.Result(RecordSearch.Stop.RECORD, first));

    /// The committed offsets of each group in `orders`, by partition.
    final Map<String, Map<Integer, Long>> committed = new LinkedHashMap<>();

    final Map<String, Long> committedMs = new HashMap<>();
    final Set<String> withMembers = new HashSet<>();

    @BeforeEach
    void begin() throws IOException {
        fixture = new BrokerFixture(dir, 2);
        lag = newMonitor(0, new LagBudget(Integer.MAX_VALUE));
    }

    GroupLagMonitor newMonitor(int loop, LagBudget budget) {
        return new GroupLagMonitor(
                fixture.shards,
                fixture.shard(loop),
                fixture.shardContext,
                new LogStartReports(
                        new InMemoryGroupCoordinator(),
                        (_, partitions) -> Promise.completed(
                                partitions.stream().collect(Collectors.toMap(id -> id, _ -> startElsewhere))),
                        fixture.clock),
                (_, partitions) ->
                        Promise.completed(partitions.stream().collect(Collectors.toMap(id -> id, _ -> endElsewhere))),
                (id, first, end) -> search.find(id, first, end),
                budget);
    }

    void commit(String group, int partition, long offset) {
        committed.computeIfAbsent(group, _ -> new LinkedHashMap<>()).put(partition, offset);
        committedMs.put(group, fixture.clock.wallMs());
    }

    void startRound(String topic) {
        var sources = new ArrayList<GroupLagMonitor.Source>();
        committed.forEach((group, offsets) -> sources.add(new GroupLagMonitor.Source(
                group,
                offsets.size(),
                withMembers.contains(group),
                committedMs.getOrDefault(group, 0L),
                reader ->
                        offsets.forEach((partition, offset) -> reader.onOffset(topic, partition, position(offset))))));
        lag.startRound(sources);
    }

    GroupLagMonitor.Position position(long offset) {
        if (finished > 0) return GroupLagMonitor.Position.ofShareGroup(offset, finished, deleted);
        return GroupLagMonitor.Position.of(new CommittedOffset(offset, -1, "", 0, -1, Uuid.ZERO_UUID).with(deleted));
    }

    /// Runs a whole round.
    void runRound() {
        startRound("orders");
        fixture.runAll();
    }

    long records(String group, int partition) {
        return value(RECORDS, group, partition);
    }

    long seconds(String group, int partition) {
        return value(SECONDS, group, partition);
    }

    long value(String name, String group, int partition) {
        return fixture.metrics.value(name, "group", group, "topic", "orders", "partition", Integer.toString(partition));
    }
}
