package io.millrace.coordinator.group;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.coordinator.group.state.GroupCommand;
import io.millrace.coordinator.group.state.GroupCommand.CommitOffsets;
import io.millrace.coordinator.group.state.GroupCommand.FetchOffsets;
import io.millrace.coordinator.group.state.GroupCommand.OffsetToCommit;
import io.millrace.coordinator.group.state.GroupCoordinatorConfig;
import io.millrace.coordinator.group.state.GroupResponse;
import io.millrace.coordinator.group.state.GroupResponse.OffsetsFetched;
import io.millrace.coordinator.group.state.TopicPartitions;
import io.millrace.coordinator.txn.ProducerIdAndEpoch;
import io.millrace.model.Seeds;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

/// Offsets are committed with and without transactions, offsets and groups are deleted, in random order.
///
/// After every step the state machine, and another one restored from the log, must follow one rule: of all
/// offsets that are committed and not deleted since, the last one in the log wins.
class RandomOffsetsTest {

    private static final int RUNS = 300;
    private static final int STEPS = 60;
    private static final int PARTITIONS = 3;
    private static final int PRODUCERS = 4;
    private static final Uuid TOPIC = new Uuid(1, 1);

    /// A commit for a partition, at `offset` of the log, which is also the committed offset.
    private record Said(int partition, long offset, long producer) {}

    private static final long NO_PRODUCER = -1;

    @Test
    void theLastCommittedOffsetInTheLogWins() {
        long seed = Seeds.any();
        for (int run = 0; run < RUNS; run++) {
            try {
                new Story(new Random(seed + run)).run();
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError("seed " + (seed + run), e);
            }
        }
    }

    private static final class Story {
        private final Random random;
        private GroupStateMachineHost shard = new GroupStateMachineHost();
        private final List<Said> committed = new ArrayList<>();
        private final List<Said> open = new ArrayList<>();
        private long end;

        private Story(Random random) {
            this.random = random;
        }

        private void run() {
            for (int step = 0; step < STEPS; step++) {
                step();
                var expected = expected();
                assertEquals(expected, fetchOffsets(shard));
                var next = shard.successor(GroupCoordinatorConfig.defaults());
                assertEquals(expected, fetchOffsets(next), "restored from the log");
                if (random.nextInt(10) == 0) shard = next;
            }
        }

        private void step() {
            int partition = random.nextInt(PARTITIONS);
            long producer = random.nextInt(PRODUCERS);
            switch (random.nextInt(12)) {
                case 0, 1, 2 -> commit(partition, NO_PRODUCER);
                case 3, 4, 5, 6, 7 -> commit(partition, producer);
                case 8, 9 -> end(producer, random.nextInt(3) > 0);
                case 10 -> {
                    var topic = new TopicPartitions("orders", TOPIC, List.of(partition));
                    shard.call(token ->
                            new GroupCommand.DeleteOffsets(token, GroupStateMachineHost.GROUP, List.of(topic)));
                    committed.removeIf(commit -> commit.partition() == partition);
                    open.removeIf(commit -> commit.partition() == partition);
                }
                default -> {
                    if (random.nextInt(3) > 0) return;
                    shard.call(token -> new GroupCommand.Delete(token, GroupStateMachineHost.GROUP));
                    committed.clear();
                    open.clear();
                }
            }
        }

        private void commit(int partition, long producer) {
            long offset = end++;
            var position = new OffsetToCommit("orders", TOPIC, partition, offset, -1, null);
            var by = producer == NO_PRODUCER ? null : new ProducerIdAndEpoch(producer, (short) 0);
            shard.call(
                    GroupResponse.Committed.class,
                    token -> new CommitOffsets(
                            token,
                            GroupStateMachineHost.GROUP,
                            -1,
                            GroupStateMachineHost.memberRef(""),
                            List.of(position),
                            Errors.GROUP_ID_NOT_FOUND,
                            -1,
                            by));
            (by == null ? committed : open).add(new Said(partition, offset, producer));
        }

        private void end(long producer, boolean isCommit) {
            shard.endTransaction(producer, isCommit);
            for (var commit : List.copyOf(open)) {
                if (commit.producer() != producer) continue;
                open.remove(commit);
                if (isCommit) committed.add(commit);
            }
        }

        private Map<Integer, String> expected() {
            var positions = new TreeMap<Integer, String>();
            for (int i = 0; i < PARTITIONS; i++) {
                int partition = i;
                long last = committed.stream()
                        .filter(commit -> commit.partition() == partition)
                        .mapToLong(Said::offset)
                        .max()
                        .orElse(-1);
                boolean isPending = open.stream().anyMatch(commit -> commit.partition() == partition);
                positions.put(partition, last + (isPending ? "?" : ""));
            }
            return positions;
        }

        private static Map<Integer, String> fetchOffsets(GroupStateMachineHost shard) {
            var topic = new TopicPartitions("orders", TOPIC, List.of(0, 1, 2));
            var positions = new TreeMap<Integer, String>();
            for (var one : shard.call(
                            OffsetsFetched.class,
                            token -> new FetchOffsets(token, GroupStateMachineHost.GROUP, null, List.of(topic)))
                    .partitions()) {
                long offset = one.offset() == null ? -1 : one.offset().offset();
                positions.put(one.partition(), offset + (one.isPending() ? "?" : ""));
            }
            return positions;
        }
    }
}
