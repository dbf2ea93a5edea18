package io.millrace.queue.delivery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.millrace.coordinator.sharestate.SharePartition;
import io.millrace.model.Promise;
import io.millrace.model.metrics.MemoryAccount;
import io.millrace.model.metrics.Metrics;
import io.millrace.request.ColdReads;
import io.millrace.request.FileTaskRunner;
import io.millrace.request.ShardFixture;
import io.millrace.request.TestRequests;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TraitsReaderTest {

    private static final int RECORD_BYTES = 900_000;

    /// The limits would allow 2,000 of these records, which are 1.8 GB.
    @Test
    void largeRecordsAreReadInParts(@TempDir Path dir) throws IOException {
        try (var fixture = new ShardFixture(dir, 1)) {
            fixture.createOrders(1);
            for (int i = 0; i < 3; i++) fixture.append(0, RECORD_BYTES);
            var context = new DeliveryContext(
                    new InMemoryShareStates(),
                    (_, _, _, _) -> Promise.completed(Errors.NONE),
                    new ColdReads(FileTaskRunner.of(fixture.shardContext)),
                    fixture.shardContext.codecs().reader(),
                    TestRequests.configs(Map.of()),
                    fixture.clock);
            var shard = fixture.shard(0);
            var loop = new DeliveryLoop(
                    shard,
                    context,
                    new DeliverySettingsCache(shard, context.configs()),
                    new DeliveryMetrics(Metrics.NONE),
                    new LookaheadMemory(0, MemoryAccount.UNLIMITED),
                    new ParsedBatches(shard, context, 1));
            var source = new DeliverySource(new SharePartition("app", ShardFixture.ORDERS, 0), fixture.orders(0), loop);

            for (long first = 0; first < 3; first++) {
                var read = new TraitsReader(source).read(first);
                fixture.runAll();

                assertEquals(
                        first + 1,
                        assertInstanceOf(TraitsReader.Found.class, read.value()).end());
            }
        }
    }
}
