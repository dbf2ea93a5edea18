package io.millrace.cli.records;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.cli.command.StandardOutput;
import java.io.ByteArrayOutputStream;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.MockConsumer;
import org.apache.kafka.common.TopicPartition;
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
            var printer = new RecordPrinter(
                    new Format.Plain(Codec.TEXT),
                    false,
                    false,
                    false,
                    "\n",
                    new StandardOutput(new ByteArrayOutputStream()));
            var loop = new ConsumeLoop(consumer, printer, 1, new StopRequest(consumer::wakeup), Duration.ZERO);
            loop.restartWhen(() -> isRecreated);
            loop.consumeInGroup("orders", false, Duration.ofMinutes(1));
            return consumer.committed(Set.of(partition)).size();
        }
    }
}
