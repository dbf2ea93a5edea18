package io.millrace.queue.delivery;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.coordinator.delivery.AcknowledgeType;
import io.millrace.coordinator.sharestate.SharePartition;
import io.millrace.metadata.image.MetadataRecord.ViewCreated;
import io.millrace.metadata.image.TopicView;
import io.millrace.model.DeliveryStall;
import io.millrace.model.Promise;
import io.millrace.model.filter.HeaderFilter;
import io.millrace.model.record.AddressedRecords;
import io.millrace.model.record.BatchBuilder;
import io.millrace.model.record.LogRecord;
import io.millrace.model.record.RecordReader.MalformedRecords;
import io.millrace.replica.append.TransactionEnd;
import io.millrace.request.ShardFixture;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/// What a share group gets of the batches that redrives write, in the order of the offsets and by key.
@ParameterizedClass
@ValueSource(strings = {"none", "key"})
class RedrivenDeliveryTest extends DeliveryNodeTest {
    private final String order;
    private long producerId;

    RedrivenDeliveryTest(String order) {
        this.order = order;
    }

    @BeforeEach
    void setOrder() {
        set("share.order", order);
    }

    private LogRecord job(String value, String region) {
        var headers = List.of(new LogRecord.Header("region", bytes(region)));
        return new LogRecord(-1, fixture.clock.wallMs(), bytes(value), bytes(value), headers);
    }

    private void begin(boolean isAddressed, LogRecord... records) {
        var batch = new BatchBuilder().producer(++producerId, (short) 0, 0).redriven(isAddressed);
        for (var record : records) batch.add(record);
        appendUnchecked(batch.build());
    }

    private void end(boolean isCommit) {
        var _ = fixture.orders(0).endTransaction(new TransactionEnd(producerId, (short) 0, 0, isCommit, 1), 1_000);
        fixture.runAll();
    }

    /// The values in a response that is in memory, with their offsets.
    private static List<String> values(Promise<ShareFetchResponseData> response) {
        var partition =
                response.value().responses().iterator().next().partitions().getFirst();
        var values = new ArrayList<String>();
        for (var record :
                assertInstanceOf(MemoryRecords.class, partition.records()).records())
            values.add(record.offset() + " " + UTF_8.decode(record.value()));
        return values;
    }

    @Test
    void aGroupGetsOnlyTheRecordsThatAreAddressedToIt() {
        append(1);
        begin(
                true,
                AddressedRecords.wrap(job("a", ""), "app"),
                AddressedRecords.wrap(job("b", ""), "other"),
                AddressedRecords.wrap(job("c", ""), "app"));
        end(true);
        append(1);

        assertEquals(List.of("0: 0-0 x1"), a.fetch(0));
        a.acknowledge(0, 0, AcknowledgeType.ACCEPT);
        assertEquals(List.of("1 a", "3 c"), values(a.send(a.request())));
        assertEquals(List.of("0: 5-5 x1"), a.fetch());
        a.acknowledge(3, 3, AcknowledgeType.RELEASE);
        assertEquals(List.of("3 c"), values(a.send(a.request())));
    }

    @Test
    void aLargeRecordStaysCompressed() throws MalformedRecords {
        fixture.maxDecompressedBytes = 64 << 20;
        var large = "x".repeat(5 << 20);
        var batch = new BatchBuilder()
                .producer(++producerId, (short) 0, 0)
                .redriven(false)
                .add(job("small", ""))
                .add(LogRecord.of(fixture.clock.wallMs(), null, bytes(large)));
        appendUnchecked(
                batch.compress(fixture.shardContext.codecs().compressor(), 1, 6).orElseThrow());
        end(true);

        var response = a.send(a.request(0));
        assertEquals(List.of("0 small", "1 " + large), values(response));
        var partition =
                response.value().responses().iterator().next().partitions().getFirst();
        assertTrue(partition.records().sizeInBytes() < 100_000);
    }

    /// The group reads uncommitted records otherwise.
    @Test
    void theRecordsOfARedriveAreDeliveredOnlyIfItIsCommitted() {
        begin(false, job("failed", ""));
        var waiting = a.send(a.request(0).setMaxWaitMs(60_000));
        passSeconds(7);
        assertEquals(DeliveryStall.OPEN_TRANSACTION, counts().stall());
        end(false);
        begin(false, job("again", ""));
        assertFalse(waiting.isDone());

        end(true);
        fixture.advanceTime(100);
        assertEquals(List.of("2 again"), values(waiting));
    }

    @Test
    void aTransactionThatHasEndedHoldsNobodyUpAlthoughNoMemberReads() {
        begin(false, job("job", ""));
        a.fetch(0);
        passSeconds(7);
        assertEquals(DeliveryStall.OPEN_TRANSACTION, counts().stall());

        end(true);
        passSeconds(2);

        assertNull(counts().stall());
    }

    @Test
    void onlyTheRecordsForTheGroupCountAsReady() {
        var _ = states.create(fixture.shard(0), FIRST, 0);
        append(1);
        begin(true, AddressedRecords.wrap(job("a", ""), "app"), AddressedRecords.wrap(job("b", ""), "other"));
        end(true);
        begin(false, job("failed", ""));
        end(false);

        assertEquals(2, counts().ready());
        assertEquals(List.of("0: 0-0 x1"), a.fetch(0));
        a.acknowledge(0, 0, AcknowledgeType.ACCEPT);
        assertEquals(List.of("1 a"), values(a.send(a.request())));
        assertEquals(0, counts().ready());
    }

    @Test
    void aViewAppliesItsFilter() {
        var eu = new Uuid(5, 5);
        var filter = assertInstanceOf(HeaderFilter.Result.Valid.class, HeaderFilter.parse("region = 'EU'"))
                .filter();
        fixture.applyRecords(new ViewCreated(new TopicView("orders.eu", eu, ShardFixture.ORDERS, filter)));
        append("x", "region", "US");
        begin(true, AddressedRecords.wrap(job("a", "US"), "app"), AddressedRecords.wrap(job("b", "EU"), "app"));
        end(true);
        append("x", "region", "US");
        var member = new ShareMember(fixture, requests, "c", 0, eu);

        assertEquals(List.of("2 b"), values(member.send(member.request(0))));
        member.acknowledge(2, 2, AcknowledgeType.ACCEPT);
        member.fetch();
        assertEquals(5, states.stateOf(new SharePartition("app", eu, 0)).startOffset());
    }
}
