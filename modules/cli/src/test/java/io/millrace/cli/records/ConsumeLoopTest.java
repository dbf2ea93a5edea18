package io.millrace.cli.records;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.cli.command.StandardOutput;
import io.millrace.model.Split;
import io.millrace.model.Splits;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.MockConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.Test;

class ConsumeLoopTest {

    @Test
    void aPositionInADeletedTopicIsNotCommitted() throws Exception {
        assertEquals(1, commits(false));
        assertEquals(0, commits(true));
    }

    private static int commits(boolean isRecreated) throws Exception {
        var partition = new TopicPartition("orders", 0);
        try (var consumer = new MockConsumer<byte[], byte[]>("earliest")) {
            consumer.updateBeginningOffsets(Map.of(partition, 0L));
            consumer.schedulePollTask(() -> {
                consumer.rebalance(List.of(partition));
                consumer.addRecord(new ConsumerRecord<>("orders", 0, 0, new byte[0], new byte[0]));
            });
            var loop = loop(consumer, 1, new ByteArrayOutputStream());
            loop.restartWhen(() -> isRecreated);
            loop.consumeInGroup("orders", false, Duration.ofMinutes(1));
            return consumer.committed(Set.of(partition)).size();
        }
    }

    @Test
    void aRebalanceIsNotTheEndOfTheRecords() throws Exception {
        var partition = new TopicPartition("orders", 0);
        var out = new ByteArrayOutputStream();
        try (var consumer = new EagerConsumer()) {
            consumer.updateBeginningOffsets(Map.of(partition, 0L));
            consumer.updateEndOffsets(Map.of(partition, 1L));
            consumer.schedulePollTask(() -> consumer.rebalance(List.of(partition)));
            consumer.schedulePollTask(() -> consumer.rebalance(List.of()));
            consumer.schedulePollTask(() -> {
                consumer.rebalance(List.of(partition));
                consumer.addRecord(new ConsumerRecord<>("orders", 0, 0, new byte[0], Utils.utf8("last")));
            });
            loop(consumer, 2, out).consumeInGroup("orders", true, Duration.ofMinutes(1));
        }
        assertEquals("last\n", out.toString(StandardCharsets.UTF_8));
    }

    @Test
    void aNewChildIsPrintedAfterItsParent() throws Exception {
        var splits = new Splits(List.of(Split.open(0, 1, 2, 0).with(Split.State.SEALED, 1)));
        var out = new ByteArrayOutputStream();
        try (var consumer = new MockConsumer<byte[], byte[]>("earliest")) {
            consumer.updateBeginningOffsets(Map.of(new TopicPartition("orders", 1), 0L));
            for (int partition : List.of(1, 0))
                consumer.schedulePollTask(() -> consumer.addRecord(
                        new ConsumerRecord<>("orders", partition, 0, new byte[0], Utils.utf8("p" + partition))));
            var loop = loop(consumer, 2, out);
            loop.readParentsFirst(() -> splits, true);
            loop.consumeAssigned(Map.of(new TopicPartition("orders", 0), 0L), Map.of());
        }

        assertEquals("p0\np1\n", out.toString(StandardCharsets.UTF_8));
    }

    private static ConsumeLoop loop(MockConsumer<byte[], byte[]> consumer, int max, ByteArrayOutputStream out) {
        var printer =
                new RecordPrinter(new Format.Plain(Codec.TEXT), false, false, false, "\n", new StandardOutput(out));
        return new ConsumeLoop(consumer, printer, max, new StopRequest(consumer::wakeup), Duration.ZERO);
    }

    /// Like the real consumer, it can return from a poll between a revocation and the next assignment.
    private static final class EagerConsumer extends MockConsumer<byte[], byte[]> {

        EagerConsumer() {
            super("earliest");
        }

        @Override
        public synchronized void subscribe(Collection<String> topics, ConsumerRebalanceListener listener) {
            super.subscribe(topics, new ConsumerRebalanceListener() {
                @Override
                public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
                    listener.onPartitionsRevoked(partitions);
                }

                @Override
                public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
                    if (!partitions.isEmpty()) listener.onPartitionsAssigned(partitions);
                }
            });
        }
    }
}
