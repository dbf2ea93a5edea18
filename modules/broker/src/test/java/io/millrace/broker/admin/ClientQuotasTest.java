package io.millrace.broker.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.metadata.image.QuotaEntity;
import io.millrace.model.Promise;
import io.millrace.quorum.Quorum;
import io.millrace.replica.Shard;
import io.millrace.replica.Shards;
import io.millrace.request.AutoTopicCreator;
import io.millrace.request.ManualClock;
import io.millrace.request.MemoryLog;
import io.millrace.request.MetadataBarrier;
import io.millrace.request.RequestContext;
import io.millrace.request.TestRequests;
import io.millrace.request.quota.ClientQuotas;
import io.millrace.request.quota.QuotaUsage;
import io.millrace.request.quota.RequestQuotas;
import io.millrace.tiering.report.SafeDeletions;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.AlterClientQuotasRequestData;
import org.apache.kafka.common.message.AlterClientQuotasRequestData.EntityData;
import org.apache.kafka.common.message.AlterClientQuotasRequestData.EntryData;
import org.apache.kafka.common.message.AlterClientQuotasRequestData.OpData;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreatePartitionsRequestData.CreatePartitionsTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DescribeClientQuotasRequestData;
import org.apache.kafka.common.message.DescribeClientQuotasRequestData.ComponentData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Quotas of a cluster of node 7 alone, decided by the real controller logic.
class ClientQuotasTest {

    private static final byte EXACT = 0;
    private static final byte DEFAULT = 1;
    private static final byte ANY = 2;

    private final ManualClock clock = new ManualClock();

    @SuppressWarnings("NullAway.Init")
    private Quorum quorum;

    @SuppressWarnings("NullAway.Init")
    private Shard shard;

    @SuppressWarnings("NullAway.Init")
    private Shards shards;

    @SuppressWarnings("NullAway.Init")
    private MetadataBarrier barrier;

    @BeforeEach
    void begin() throws IOException {
        quorum = MemoryLog.quorum();
        shard = TestRequests.shard(quorum.image());
        shards = new Shards(List.of(shard));
        barrier = new MetadataBarrier(quorum, shards);
    }

    /// The response is sent when the loop has applied the image with the change.
    private <A extends ApiMessage> A responseAfterUpdate(Promise<A> response, int version) {
        shard.applyImage(quorum.image());
        return TestRequests.encoded(response, version);
    }

    private static EntityData part(String type, @Nullable String name) {
        return new EntityData().setEntityType(type).setEntityName(name);
    }

    /// Sets a limit, or removes it; returns the error message, which is empty without an error.
    private String alter(String name, @Nullable Double limit, EntityData... entity) {
        var edit = new OpData().setKey(name).setRemove(limit == null).setValue(limit == null ? 0 : limit);
        var entry = new EntryData().setEntity(List.of(entity)).setOps(List.of(edit));
        var response = responseAfterUpdate(
                new AlterClientQuotasHandler(quorum, barrier)
                        .handle(
                                TestRequests.of(1, shard),
                                new AlterClientQuotasRequestData().setEntries(List.of(entry))),
                1);
        var result = response.entries().getFirst();
        assertEquals(entity.length, result.entity().size());
        return Errors.forCode(result.errorCode()) == Errors.NONE ? "" : String.valueOf(result.errorMessage());
    }

    private static ComponentData filter(String type, byte match, @Nullable String name) {
        return new ComponentData().setEntityType(type).setMatchType(match).setMatch(name);
    }

    /// The matching quotas, as in `user=ann/client-id=null producer_byte_rate=5.0`.
    private Set<String> describe(boolean isStrict, ComponentData... filter) {
        var request = new DescribeClientQuotasRequestData().setStrict(isStrict).setComponents(List.of(filter));
        var response =
                TestRequests.encoded(new DescribeClientQuotasHandler().handle(TestRequests.of(1, shard), request), 1);
        var found = new TreeSet<String>();
        for (var entry : response.entries()) {
            var entity = entry.entity().stream()
                    .map(part -> part.entityType() + "=" + part.entityName())
                    .toList();
            for (var value : entry.values())
                found.add(String.join("/", entity) + " " + value.key() + "=" + value.value());
        }
        return found;
    }

    @Test
    void filtersFindQuotasAsInKafka() {
        assertEquals("", alter("producer_byte_rate", 5.0, part("user", "ann")));
        assertEquals("", alter("producer_byte_rate", 6.0, part("user", "ann"), part("client-id", null)));
        assertEquals("", alter("request_percentage", 7.5, part("client-id", "app")));
        assertEquals("", alter("connection_creation_rate", 8.0, part("ip", "10.0.0.7")));
        var ann = "user=ann producer_byte_rate=5.0";
        var annWithAny = "client-id=null/user=ann producer_byte_rate=6.0";
        var app = "client-id=app request_percentage=7.5";
        var address = "ip=10.0.0.7 connection_creation_rate=8.0";
        assertEquals(Set.of(ann, annWithAny, app, address), describe(false));
        assertEquals(Set.of(), describe(true));
        assertEquals(Set.of(ann, annWithAny), describe(false, filter("user", EXACT, "ann")));
        assertEquals(Set.of(ann), describe(true, filter("user", EXACT, "ann")));
        assertEquals(Set.of(annWithAny), describe(false, filter("client-id", DEFAULT, null)));
        assertEquals(Set.of(app, annWithAny), describe(false, filter("client-id", ANY, null)));
        assertEquals(Set.of(annWithAny), describe(true, filter("client-id", ANY, null), filter("user", ANY, null)));
        assertEquals(Set.of(), describe(false, filter("user", EXACT, "bob")));
        assertEquals("", alter("producer_byte_rate", null, part("user", "ann")));
        assertEquals(Set.of(annWithAny), describe(false, filter("user", ANY, null)));
    }

    @Test
    void invalidNamesAreRefused() {
        assertEquals("Empty user not supported", alter("producer_byte_rate", 5.0, part("user", "")));
        assertEquals(
                "Invalid client quota entity, duplicate entity entry user",
                alter("producer_byte_rate", 5.0, part("user", "ann"), part("user", "bob")));
        assertEquals(
                "example.org is not a valid IP address; host names cannot be used here.",
                alter("connection_creation_rate", 5.0, part("ip", "example.org")));
        assertEquals("Invalid configuration key nope", alter("nope", 5.0, part("user", "ann")));
        assertEquals(Set.of(), describe(false));
    }

    @Test
    void anAddressHasOneQuotaHoweverItIsWritten() {
        var rate = "connection_creation_rate";
        assertEquals("", alter(rate, 5.0, part("ip", "2001:db8::7")));
        assertEquals("", alter(rate, 6.0, part("ip", "2001:DB8:0::7")));
        var only = Set.of("ip=2001:db8:0:0:0:0:0:7 connection_creation_rate=6.0");
        assertEquals(only, describe(false));
        assertEquals(only, describe(true, filter("ip", EXACT, "2001:db8::7")));
        assertEquals(
                "fe80::1%lo is not a valid IP address; host names cannot be used here.",
                alter(rate, 5.0, part("ip", "fe80::1%lo")));
    }

    /// A topic can have any number of partitions, but only so many are created at once.
    @Test
    void deletionsOfAnySizeAreCounted() {
        var deletes = limited(6, new QuotaUsage(clock.monotonicNs()));
        assertTrue(PartitionChangeQuota.tryUse(deletes, 6, 10_001));
        assertFalse(PartitionChangeQuota.tryUse(deletes, 6, 1));
        var creates = limited(6, new QuotaUsage(clock.monotonicNs()));
        assertTrue(PartitionChangeQuota.tryCreate(creates, 6, 10_001));
        assertTrue(PartitionChangeQuota.tryCreate(creates, 6, 1), "the controller has refused the others");
    }

    /// A context whose client may change one partition per second.
    private RequestContext limited(int version, QuotaUsage usage) {
        return limited(TestRequests.of(version, shard), usage);
    }

    private RequestContext limited(RequestContext context, QuotaUsage usage) {
        var all = Map.of(QuotaEntity.ofClient(null, "app"), Map.of("controller_mutation_rate", 1.0));
        context.setQuotas(new RequestQuotas(new ClientQuotas(all, "ann", "app"), usage, clock));
        return context;
    }

    private Errors create(RequestContext context, String name, int partitions) {
        var configs = TestRequests.configs(Map.of());
        var handler = new CreateTopicsHandler(
                new AutoTopicCreator(quorum, shards, configs, Uuid::randomUuid), barrier, configs);
        var request = new CreateTopicsRequestData();
        request.topics()
                .add(new CreatableTopic()
                        .setName(name)
                        .setNumPartitions(partitions)
                        .setReplicationFactor((short) 1));
        var response = handler.handle(context, request);
        shard.applyImage(quorum.image());
        if (!response.isDone()) return Errors.NONE; // the partitions of this shard do not open
        return Errors.forCode(response.value().topics().iterator().next().errorCode());
    }

    @Test
    void changesOfPartitionsAreLimited() {
        var usage = new QuotaUsage(clock.monotonicNs());
        assertEquals(Errors.NONE, create(limited(7, usage), "orders", 20));
        var refused = limited(7, usage);
        assertEquals(Errors.THROTTLING_QUOTA_EXCEEDED, create(refused, "bills", 1));
        assertEquals(9_000_000_000L, pauseNs(refused));
        assertEquals(Set.of("orders"), topics());

        var delete = new DeleteTopicsRequestData().setTopicNames(List.of("orders"));
        var deleted = TestRequests.encoded(
                new DeleteTopicsHandler(quorum, barrier, new SafeDeletions(shards, null), true)
                        .handle(limited(5, usage), delete),
                5);
        assertEquals(
                Errors.THROTTLING_QUOTA_EXCEEDED.code(),
                deleted.responses().iterator().next().errorCode());

        var grow = new CreatePartitionsRequestData();
        grow.topics()
                .add(new CreatePartitionsTopic().setName("orders").setCount(21).setAssignments(null));
        var grown = TestRequests.encoded(
                new CreatePartitionsHandler(
                                quorum,
                                barrier,
                                (_, _, _) -> Promise.completed(Optional.empty()),
                                (_, _, _) -> Promise.completed(Optional.empty()))
                        .handle(limited(3, usage), grow),
                3);
        assertEquals(
                Errors.THROTTLING_QUOTA_EXCEEDED.code(),
                grown.results().getFirst().errorCode());

        clock.advance(9_000);
        assertEquals(Errors.NONE, create(limited(7, usage), "bills", 1));
    }

    /// They do not know the error, so they have to pause instead.
    @Test
    void changesOfOldClientsAreNotRefused() {
        var usage = new QuotaUsage(clock.monotonicNs());
        assertEquals(Errors.NONE, create(limited(5, usage), "orders", 20));
        var second = limited(5, usage);
        assertEquals(Errors.NONE, create(second, "bills", 1));
        assertEquals(10_000_000_000L, pauseNs(second));
        assertEquals(Set.of("orders", "bills"), topics());
    }

    @Test
    void internalTopicsOfStreamsGroupsWaitForTheQuota() {
        var context = limited(
                TestRequests.of(ApiKeys.STREAMS_GROUP_HEARTBEAT, 1, shard), new QuotaUsage(clock.monotonicNs()));
        assertEquals(Errors.NONE, create(context, "orders", 20));
        assertEquals(Errors.THROTTLING_QUOTA_EXCEEDED, create(context, "bills", 20));
        assertEquals(Set.of("orders"), topics());
    }

    @Test
    void topicsCreatedByUseCountToo() {
        var context = limited(12, new QuotaUsage(clock.monotonicNs()));
        var names = new TreeSet<String>();
        for (int i = 0; i < 12; i++) names.add("t" + i);
        var creator = new AutoTopicCreator(quorum, shards, TestRequests.configs(Map.of()), Uuid::randomUuid);
        var _ = creator.createAllowed(context, names); // completes when the loop has applied the image
        assertEquals(names, topics());
        assertEquals(1_000_000_000L, pauseNs(context));
    }

    private static long pauseNs(RequestContext context) {
        var quotas = context.quotas();
        return quotas == null ? 0 : quotas.pauseNs();
    }

    private Set<String> topics() {
        var names = new TreeSet<String>();
        quorum.image().topics().forEach(topic -> names.add(topic.name()));
        return names;
    }
}
