package io.millrace.broker;

import static io.millrace.broker.ApiRights.allow;
import static io.millrace.broker.ApiRights.right;
import static io.millrace.model.access.Operation.IDEMPOTENT_WRITE;
import static io.millrace.model.access.Operation.READ;
import static io.millrace.model.access.Operation.WRITE;
import static io.millrace.model.access.ResourceType.CLUSTER;
import static io.millrace.model.access.ResourceType.GROUP;
import static io.millrace.model.access.ResourceType.TOPIC;
import static io.millrace.model.access.ResourceType.TRANSACTIONAL_ID;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.MetadataRecord;
import io.millrace.metadata.image.MetadataRecord.AclAdded;
import io.millrace.metadata.image.MetadataRecord.AclRemoved;
import io.millrace.metadata.image.MetadataRecord.FeatureLevelSet;
import io.millrace.metadata.storage.StorageCodec;
import io.millrace.model.access.AccessRules;
import io.millrace.model.access.Acl;
import io.millrace.model.access.Acl.Permission;
import io.millrace.model.access.Operation;
import io.millrace.model.access.ResourceType;
import io.millrace.model.storage.StorageQuery;
import io.millrace.net.FrameHandler;
import io.millrace.request.ConnectionState;
import io.millrace.request.TestConnection;
import io.millrace.request.TestFrame;
import io.millrace.wire.PrivateTag;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.ListPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Sends a request of every API in every version, with and without the rights that Kafka 4.4.0 wants for it.
class ApiAccessTest {

    @TempDir
    Path dir;

    @SuppressWarnings("NullAway.Init")
    @AutoClose
    private BrokerFixture fixture;

    @SuppressWarnings("NullAway.Init")
    private ApiTable table;

    @SuppressWarnings("NullAway.Init")
    private KafkaFrameHandler frameHandler;

    private final List<Uuid> aclIds = new ArrayList<>();

    @BeforeEach
    void begin() throws IOException {
        fixture = new BrokerFixture(dir, 1);
        table = fixture.table(new AccessRules(Set.of("User:admin"), false));
        frameHandler = new KafkaFrameHandler(table, fixture.shards, fixture.clock, fixture.metrics, fixture.memory);
        fixture.createOrders(1);
        fixture.applyRecords(new FeatureLevelSet(ClusterLevel.FEATURE, ClusterLevel.STREAMS_GROUPS.number()));
    }

    private void replaceAcls(List<Acl> acls) {
        var records = new ArrayList<MetadataRecord>();
        for (var id : aclIds) records.add(new AclRemoved(id));
        aclIds.clear();
        for (var acl : acls) {
            var id = new Uuid(9, aclIds.size());
            aclIds.add(id);
            records.add(new AclAdded(id, acl));
        }
        fixture.applyRecords(records.toArray(MetadataRecord[]::new));
    }

    /// The errors of access control in the response; none if the request waits for something.
    private Set<Errors> refusals(ApiKeys api, int version, String user) {
        return refusals(frameHandler, api, version, user);
    }

    private Set<Errors> refusals(FrameHandler handler, ApiKeys api, int version, String user) {
        return refusals(handler, api, version, user, SampleRequest.of(api, version, fixture.batch(10)));
    }

    private Set<Errors> refusals(FrameHandler handler, ApiKeys api, int version, String user, ApiMessage request) {
        var client = new TestConnection(fixture.loops.getFirst());
        ConnectionState.of(client).setPrincipal(new KafkaPrincipal("User", user));
        var response = handler.onFrame(client, TestFrame.of(api, version, request));
        fixture.runAll();
        if (!response.isDone()) {
            client.disconnect();
            fixture.runAll();
            return Set.of();
        }
        var found = new HashSet<>(new ResponseFrame(api, version, response.value()).errors());
        found.retainAll(ApiRights.REFUSALS);
        return found;
    }

    @Test
    void verifyingTheObjectStoreNeedsTheRightToAlterTheCluster() {
        var verify = new StorageQuery.Verify("", false, "");
        replaceAcls(allow(List.of(ApiRights.right(Operation.DESCRIBE, ResourceType.CLUSTER))));
        assertTrue(storageAnswer(verify).contains("needs permission to alter the cluster"));
        replaceAcls(allow(List.of(ApiRights.right(Operation.ALTER, ResourceType.CLUSTER))));
        assertTrue(storageAnswer(verify).contains("has no object store"));
    }

    @Test
    void flushingAndRestoringNeedMoreRightsThanListingBackups() {
        var restore = new StorageQuery.RestoreTopic(1, "salaries", "mine", null, false);
        replaceAcls(allow(List.of(ApiRights.right(Operation.DESCRIBE, ResourceType.CLUSTER))));
        assertTrue(storageAnswer(new StorageQuery.ListBackups()).contains("has no object store"));
        for (var query : List.of(restore, new StorageQuery.Flush(1), new StorageQuery.Upload(List.of())))
            assertTrue(storageAnswer(query).contains("needs permission to alter the cluster"));

        replaceAcls(allow(List.of(ApiRights.right(Operation.ALL, ResourceType.CLUSTER))));
        assertTrue(storageAnswer(restore).contains("needs the permissions to read salaries"));
    }

    private String storageAnswer(StorageQuery query) {
        var api = ApiKeys.LIST_PARTITION_REASSIGNMENTS;
        var client = new TestConnection(fixture.loops.getFirst());
        ConnectionState.of(client).setPrincipal(new KafkaPrincipal("User", "anna"));
        var request = PrivateTag.STORAGE.add(StorageCodec.encode(query), new ListPartitionReassignmentsRequestData());
        var response = frameHandler.onFrame(client, TestFrame.of(api, 0, request));
        fixture.runAll();
        return new ResponseFrame(api, 0, response.value()).text();
    }

    @Test
    void everyApiIsInOneOfTheTables() {
        var missing = new TreeSet<ApiKeys>();
        for (var row : table.rows()) if (!ApiRights.isKnown(row.api())) missing.add(row.api());
        assertEquals(Set.of(), missing, "add the permissions that Kafka wants for them");
    }

    @Test
    void eachRightIsNeeded() {
        var wrong = new ArrayList<String>();
        for (var row : table.rows()) {
            for (int version = row.minVersion(); version <= row.maxVersion(); version++) {
                var rights = ApiRights.of(row.api(), version);
                for (var missing : rights) {
                    // these versions have no error code, and return nothing
                    if (row.api() == ApiKeys.DESCRIBE_LOG_DIRS && version < 3) continue;
                    // only the coordinator of a group answers for topics, see HiddenTopicsTest and
                    // HiddenShareOffsetsTest
                    boolean isOffsets =
                            row.api() == ApiKeys.OFFSET_FETCH || row.api() == ApiKeys.DESCRIBE_SHARE_GROUP_OFFSETS;
                    if (isOffsets && missing.type() == TOPIC) continue;
                    // topics are checked after the share session, see below
                    if (row.api() == ApiKeys.SHARE_ACKNOWLEDGE && missing.type() == TOPIC) continue;
                    var others = rights.stream()
                            .filter(right -> !right.equals(missing))
                            .toList();
                    replaceAcls(allow(others));
                    var refusals = refusals(row.api(), version, "anna");
                    if (!refusals.equals(Set.of(missing.refusal())))
                        wrong.add("%s %d without %s: %s".formatted(row.api(), version, missing, refusals));
                }
            }
        }
        assertEquals(List.of(), wrong);
    }

    @Test
    void theRightsSuffice() {
        var wrong = new ArrayList<String>();
        for (var row : table.rows()) {
            for (int version = row.minVersion(); version <= row.maxVersion(); version++) {
                replaceAcls(allow(ApiRights.of(row.api(), version)));
                var refusals = refusals(row.api(), version, "anna");
                if (!refusals.isEmpty()) wrong.add("%s %d: %s".formatted(row.api(), version, refusals));
            }
        }
        assertEquals(List.of(), wrong);
    }

    /// The producers of most applications are idempotent, and have no transactional id.
    @Test
    void aProducerWithoutTransactionsNeedsTheRightToWriteToATopic() {
        replaceAcls(allow(List.of(right(READ, TOPIC), right(WRITE, TRANSACTIONAL_ID))));
        assertEquals(Set.of(Errors.CLUSTER_AUTHORIZATION_FAILED), refusalsWithoutTransaction(ApiKeys.INIT_PRODUCER_ID));
        assertEquals(Set.of(Errors.TOPIC_AUTHORIZATION_FAILED), refusalsWithoutTransaction(ApiKeys.PRODUCE));
        replaceAcls(allow(List.of(right(IDEMPOTENT_WRITE, CLUSTER))));
        assertEquals(Set.of(), refusalsWithoutTransaction(ApiKeys.INIT_PRODUCER_ID));
        assertEquals(Set.of(Errors.TOPIC_AUTHORIZATION_FAILED), refusalsWithoutTransaction(ApiKeys.PRODUCE));
        replaceAcls(allow(List.of(right(WRITE, TOPIC))));
        assertEquals(Set.of(), refusalsWithoutTransaction(ApiKeys.INIT_PRODUCER_ID));
        assertEquals(Set.of(), refusalsWithoutTransaction(ApiKeys.PRODUCE));
    }

    private Set<Errors> refusalsWithoutTransaction(ApiKeys api) {
        int version = 5;
        var request = SampleRequest.of(api, version, fixture.batch(10));
        switch (request) {
            case InitProducerIdRequestData init -> init.setTransactionalId(null);
            case ProduceRequestData produce -> produce.setTransactionalId(null);
            default -> throw new IllegalArgumentException(api.toString());
        }
        return refusals(frameHandler, api, version, "anna", request);
    }

    /// Nodes replicate partitions and end transactions whatever the ACLs are.
    @Test
    void otherNodesNeedNoRights() {
        for (var row : table.rows()) {
            for (int version = row.minVersion(); version <= row.maxVersion(); version++)
                assertEquals(
                        Set.of(),
                        refusals(frameHandler.forNodes(), row.api(), version, "ANONYMOUS"),
                        row.api() + " " + version);
        }
    }

    @Test
    void superUsersNeedNoRights() {
        for (var row : table.rows()) {
            for (int version = row.minVersion(); version <= row.maxVersion(); version++)
                assertEquals(Set.of(), refusals(row.api(), version, "admin"), row.api() + " " + version);
        }
    }

    /// A consumer may wait for records for minutes.
    @Test
    void aFetchReturnsNothingAfterTheRightIsRevoked() {
        replaceAcls(allow(List.of(right(READ, TOPIC))));
        var request = new FetchRequestData()
                .setMinBytes(1)
                .setMaxBytes(1 << 20)
                .setMaxWaitMs(60_000)
                .setTopics(List.of(new FetchTopic()
                        .setTopicId(BrokerFixture.ORDERS)
                        .setPartitions(
                                List.of(new FetchPartition().setPartition(0).setPartitionMaxBytes(1 << 20)))));
        var client = new TestConnection(fixture.loops.getFirst());
        ConnectionState.of(client).setPrincipal(new KafkaPrincipal("User", "anna"));
        var response = frameHandler.onFrame(client, TestFrame.of(ApiKeys.FETCH, 18, request));
        assertFalse(response.isDone());
        replaceAcls(List.of());
        fixture.append(0, 10);
        assertEquals(
                Set.of(Errors.NONE, Errors.TOPIC_AUTHORIZATION_FAILED),
                new ResponseFrame(ApiKeys.FETCH, 18, response.value()).errors());
    }

    @Test
    void anAcknowledgementIsRefusedAfterTheRightIsRevoked() {
        replaceAcls(allow(ApiRights.of(ApiKeys.SHARE_FETCH, 2)));
        var client = new TestConnection(fixture.loops.getFirst());
        ConnectionState.of(client).setPrincipal(new KafkaPrincipal("User", "anna"));
        var fetch = SampleRequest.of(ApiKeys.SHARE_FETCH, 2, fixture.batch(10));
        assertTrue(frameHandler
                .onFrame(client, TestFrame.of(ApiKeys.SHARE_FETCH, 2, fetch))
                .isDone());
        replaceAcls(allow(List.of(right(READ, GROUP))));
        var acknowledge =
                (ShareAcknowledgeRequestData) SampleRequest.of(ApiKeys.SHARE_ACKNOWLEDGE, 2, fixture.batch(10));
        var frame = TestFrame.of(ApiKeys.SHARE_ACKNOWLEDGE, 2, acknowledge.setShareSessionEpoch(1));
        var response = frameHandler.onFrame(client, frame);
        assertEquals(
                Set.of(Errors.NONE, Errors.TOPIC_AUTHORIZATION_FAILED),
                new ResponseFrame(ApiKeys.SHARE_ACKNOWLEDGE, 2, response.value()).errors());
        client.disconnect();
        fixture.runAll();
    }

    /// An ACL that denies counts more than one that allows.
    @Test
    void deniedRequestsChangeNothing() {
        long index = fixture.quorum.image().index();
        for (var row : table.rows()) {
            for (int version = row.minVersion(); version <= row.maxVersion(); version++) {
                var rights = ApiRights.of(row.api(), version);
                if (rights.isEmpty()) continue;
                var acls = new ArrayList<>(allow(rights));
                acls.add(rights.getFirst().acl(Permission.DENY));
                replaceAcls(acls);
                refusals(row.api(), version, "anna");
            }
        }
        assertEquals(index, fixture.quorum.image().index(), "the metadata has changed");
        assertEquals(0, fixture.orders(0).highWatermark(), "a batch was appended");
        assertTrue(fixture.quorum.image().topic("__consumer_offsets").isEmpty());
    }

    /// An upgraded node would refuse all clients otherwise: there can be no ACLs before this level.
    @Test
    void clientsAreNotRefusedBeforeTheClusterCanHaveAcls() {
        assertEquals(Set.of(Errors.CLUSTER_AUTHORIZATION_FAILED), refusals(ApiKeys.DESCRIBE_QUORUM, 2, "anna"));
        fixture.applyRecords(new FeatureLevelSet(ClusterLevel.FEATURE, ClusterLevel.REASSIGNMENT.number()));
        assertEquals(Set.of(), refusals(ApiKeys.DESCRIBE_QUORUM, 2, "anna"));
    }
}
