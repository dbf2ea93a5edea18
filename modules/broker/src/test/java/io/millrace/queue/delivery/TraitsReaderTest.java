package io.millrace.queue.delivery;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.broker.BrokerFixture;
import io.millrace.broker.TestRequests;
import io.millrace.coordinator.delivery.DeliveryLimits;
import io.millrace.coordinator.delivery.DeliveryOrder;
import io.millrace.coordinator.delivery.InFlightRecords;
import io.millrace.coordinator.delivery.OrderedRecords;
import io.millrace.coordinator.delivery.RetryBackoff;
import io.millrace.model.Promise;
import io.millrace.request.ColdReads;
import io.millrace.request.FileTaskRunner;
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
        try (var fixture = new BrokerFixture(dir, 1)) {
            fixture.createOrders(1);
            for (int i = 0; i < 10; i++) fixture.append(0, RECORD_BYTES);
            var context = new DeliveryContext(
                    new InMemoryShareStates(),
                    (_, _, _, _) -> Promise.completed(Errors.NONE),
                    new ColdReads(FileTaskRunner.of(fixture.shardContext)),
                    fixture.shardContext.codecs().reader(),
                    TestRequests.configs(Map.of()),
                    fixture.clock);
            var limits = new DeliveryLimits(2_000, 5, 30_000, true, false, RetryBackoff.NONE);
            var settings = new DeliverySettings(limits, false, "earliest", new DeliveryOrder(true, false), -1);
            var records = new InFlightRecords(0);
            var ordered = new OrderedRecords(records);
            var shard = fixture.shard(0);
            var partition = fixture.orders(0);
            var slices = new SliceReader(shard, partition, () -> settings, context);
            slices.recordSize().add(1, RECORD_BYTES);
            var visible = new VisibleRecords(shard, partition, slices, null, context);
            var source = new AcquiringRead.Source(shard, partition, records, ordered, visible, settings);
            for (long end : new long[] {4, 8, 10}) {
                var read = new TraitsReader(source, ordered, context).readMissing();
                fixture.runAll();
                assertEquals(AcquireResult.NOTHING, read.value());
                assertEquals(end, ordered.end());
            }
        }
    }
}
