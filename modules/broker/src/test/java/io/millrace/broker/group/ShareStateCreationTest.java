package io.millrace.broker.group;

import static io.millrace.request.ShardFixture.ORDERS;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.broker.BrokerFixture;
import io.millrace.coordinator.assign.PartitionSet;
import io.millrace.coordinator.group.state.GroupTask;
import io.millrace.coordinator.group.state.ShareGroupCommand.ShareStateCreated;
import io.millrace.coordinator.sharestate.SharePartition;
import io.millrace.model.PartitionId;
import io.millrace.model.Promise;
import io.millrace.request.FileTaskRunner;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Background tasks that create state of the share group `g`. Partition 0 of `orders` is empty, partition 1 has
/// records,
/// and partition 2 has no leader.
class ShareStateCreationTest {

    private static final PartitionSet ALL = new PartitionSet(Map.of(ORDERS, Set.of(0, 1, 2)));

    @TempDir
    Path dir;

    @SuppressWarnings("NullAway.Init")
    @AutoClose
    private BrokerFixture fixture;

    private final InMemoryStartOffsets states = new InMemoryStartOffsets();

    @BeforeEach
    void begin() throws IOException {
        fixture = new BrokerFixture(dir, 1);
    }

    private static Promise<Map<PartitionId, PartitionEnds.End>> ends(Collection<PartitionId> partitions) {
        var ends = new HashMap<PartitionId, PartitionEnds.End>();
        for (var id : partitions) {
            ends.put(
                    id,
                    id.index() == 2
                            ? PartitionEnds.End.unknown(Errors.LEADER_NOT_AVAILABLE)
                            : new PartitionEnds.End(Errors.NONE, 7L * id.index()));
        }
        return Promise.completed(ends);
    }

    private PartitionSet create(boolean isOnlyForEmpty) {
        var executor = new GroupTaskExecutor(
                fixture.shard(0), FileTaskRunner.of(fixture.shardContext), states, (_, partitions) -> ends(partitions));
        var created = executor.run(new GroupTask.CreateShareState("g", ALL, isOnlyForEmpty));
        fixture.runAll();
        return ((ShareStateCreated) created.value()).partitions();
    }

    @Test
    void anEmptyPartitionIsReadFromItsFirstRecord() {
        assertEquals(new PartitionSet(Map.of(ORDERS, Set.of(0))), create(true));
        assertEquals(Map.of(new SharePartition("g", ORDERS, 0), 0L), states.starts);
    }

    @Test
    void newPartitionsGetStateEvenIfTheyHaveRecords() {
        assertEquals(ALL, create(false));
        assertEquals(3, states.starts.size());
        states.refusal = Errors.COORDINATOR_NOT_AVAILABLE;
        assertEquals(PartitionSet.EMPTY, create(false));
    }
}
