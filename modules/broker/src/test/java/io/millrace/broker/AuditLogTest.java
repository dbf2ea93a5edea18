package io.millrace.broker;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.broker.audit.AuditLog;
import io.millrace.client.operation.StorageOperation;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.MetadataRecord.FeatureLevelSet;
import io.millrace.model.access.AccessRules;
import io.millrace.model.storage.StorageQuery;
import io.millrace.request.TestConnection;
import io.millrace.request.TestFrame;
import io.millrace.wire.PrivateTag;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData.ScramCredentialUpsertion;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.CreateAclsRequestData.AclCreation;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.DeleteAclsRequestData;
import org.apache.kafka.common.message.DeleteAclsRequestData.DeleteAclsFilter;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.ExpireDelegationTokenRequestData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterConfigsResource;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterableConfig;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.RenewDelegationTokenRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Sends requests of client id `app` from 127.0.0.1, and reads what is logged about them.
class AuditLogTest {

    private static final String START =
            "{\"time\":\"2023-11-14T22:13:20Z\",\"user\":\"User:ANONYMOUS\",\"address\":\"127.0.0.1\",\"client\":\"app\",";

    @TempDir
    Path dir;

    private final List<String> lines = new ArrayList<>();
    private boolean isBehind;

    @SuppressWarnings("NullAway.Init")
    @AutoClose
    private BrokerFixture fixture;

    @SuppressWarnings("NullAway.Init")
    private KafkaFrameHandler frameHandler;

    @BeforeEach
    void begin() throws IOException {
        begin(null);
    }

    private void begin(@Nullable AccessRules accessRules) throws IOException {
        fixture = new BrokerFixture(dir, 1);
        for (int i = 0; i < 20; i++) fixture.applyRecords(); // responses wait until the loop has the latest image
        frameHandler = new KafkaFrameHandler(
                fixture.table(accessRules),
                fixture.shards,
                fixture.clock,
                fixture.metrics,
                fixture.memory,
                new AuditLog(fixture.clock, lines::add, () -> isBehind));
    }

    private void send(ApiKeys api, int version, ApiMessage request) {
        var _ = frameHandler.onFrame(new TestConnection(fixture.loops.getFirst()), TestFrame.of(api, version, request));
        fixture.runLoops();
    }

    /// Everybody who can read the log could log in with it.
    @Test
    void theSecretOfADelegationTokenIsNotLogged() {
        byte[] secret = BrokerFixture.TOKEN_SECRETS.secretOf(new Uuid(1, 2));
        send(ApiKeys.RENEW_DELEGATION_TOKEN, 2, new RenewDelegationTokenRequestData().setHmac(secret));
        send(ApiKeys.EXPIRE_DELEGATION_TOKEN, 2, new ExpireDelegationTokenRequestData().setHmac(secret));
        var end = "\"on\":[\"a delegation token, AAAAAAAAAAEAAAAAAAAAAg\"],\"allowed\":true,"
                + "\"errors\":[\"DELEGATION_TOKEN_REQUEST_NOT_ALLOWED\"]}";
        assertEquals(
                List.of(
                        START + "\"action\":\"RenewDelegationToken\"," + end,
                        START + "\"action\":\"ExpireDelegationToken\"," + end),
                lines);
    }

    @Test
    void readsAndWritesNameTheirTopicsOrElseTheirIds() {
        var id = new Uuid(1, 2);
        var produce = new ProduceRequestData();
        produce.topicData().add(new TopicProduceData().setName("orders"));
        produce.topicData().add(new TopicProduceData().setTopicId(id));
        var fetch = new FetchRequestData()
                .setTopics(List.of(new FetchTopic().setTopic("orders"), new FetchTopic().setTopicId(id)));
        assertEquals(List.of("topic orders", "topic " + id), AuditLog.namesIn(produce));
        assertEquals(List.of("topic orders", "topic " + id), AuditLog.namesIn(fetch));
        assertEquals(List.of("group billing"), AuditLog.namesIn(new OffsetCommitRequestData().setGroupId("billing")));
    }

    @Test
    void aChangeIsLoggedWithItsOutcome() {
        send(ApiKeys.DELETE_TOPICS, 5, new DeleteTopicsRequestData().setTopicNames(List.of("no\"\nsuch")));
        assertEquals(
                List.of(START
                        + "\"action\":\"DeleteTopics\",\"on\":[\"topic no\\\"\\u000asuch\"],\"allowed\":true,"
                        + "\"errors\":[\"UNKNOWN_TOPIC_OR_PARTITION\"]}"),
                lines);
    }

    /// The client has no rights, so the requests need not be valid.
    @Test
    void everyApiAndPrivateFieldThatChangesSomethingLeavesALine() throws Exception {
        fixture.close();
        var rules = new AccessRules(Set.of(), false);
        begin(rules);
        var table = fixture.table(rules);
        var requests = new ArrayList<ApiMessage>();
        for (var row : table.rows()) ChangingRequests.of(row.api()).ifPresent(requests::add);
        for (var tag : PrivateTag.values()) ChangingRequests.of(tag).ifPresent(requests::add);
        for (var sample : OperationSample.ALL) if (!sample.audited().isEmpty()) requests.add(sample.request());
        for (var request : requests) {
            var row = Objects.requireNonNull(table.row(ApiKeys.forId(request.apiKey())));
            lines.clear();
            send(row.api(), row.maxVersion(), request);
            assertEquals(1, lines.size(), request::toString);
        }
    }

    @Test
    void commitsOfApplicationsAndPollsOfAJobAreNotLogged() throws IOException {
        fixture.close();
        begin(new AccessRules(Set.of(), false));
        send(ApiKeys.OFFSET_COMMIT, 9, commit(7).setMemberId("a").setGenerationIdOrMemberEpoch(1));
        for (int i = 0; i < 2; i++)
            send(ApiKeys.LIST_PARTITION_REASSIGNMENTS, 0, StorageOperation.STORAGE.request(new StorageQuery.Flush(7)));
        assertEquals(List.of("[\"all topics\",\"storage job 7\"]"), namesInLines());
    }

    /// The client has no rights, so every attempt fails, and the next one could be the first to take effect.
    @Test
    void everyRefusedResetIsLoggedWhateverItsClientId() throws IOException {
        fixture.close();
        begin(new AccessRules(Set.of(), false));
        var connection = new TestConnection(fixture.loops.getFirst());
        for (int i = 0; i < 2; i++) {
            var _ = frameHandler.onFrame(connection, TestFrame.of(ApiKeys.OFFSET_COMMIT, 9, commit(7)));
            fixture.runLoops();
        }

        assertEquals(Collections.nCopies(2, "[\"group billing\",\"topic orders\"]"), namesInLines());
    }

    private static OffsetCommitRequestData commit(long offset) {
        var partition = new OffsetCommitRequestData.OffsetCommitRequestPartition().setCommittedOffset(offset);
        var topic = new OffsetCommitRequestData.OffsetCommitRequestTopic().setName("orders");
        return new OffsetCommitRequestData()
                .setGroupId("billing")
                .setTopics(List.of(topic.setPartitions(List.of(partition))));
    }

    @Test
    void aRefusedChangeIsLogged() throws IOException {
        fixture.close();
        begin(new AccessRules(Set.of(), false));
        send(ApiKeys.DELETE_TOPICS, 5, new DeleteTopicsRequestData().setTopicNames(List.of("orders")));
        assertEquals(
                List.of(START
                        + "\"action\":\"DeleteTopics\",\"on\":[\"topic orders\"],\"allowed\":false,"
                        + "\"errors\":[\"TOPIC_AUTHORIZATION_FAILED\"]}"),
                lines);
    }

    @Test
    void whatChangesNothingIsNotLogged() {
        var request = new CreateTopicsRequestData().setValidateOnly(true);
        request.topics().add(new CreatableTopic().setName("orders").setNumPartitions(1));
        send(ApiKeys.CREATE_TOPICS, 7, request);
        send(ApiKeys.METADATA, 12, new MetadataRequestData());
        assertEquals(List.of(), lines);
    }

    @Test
    void aRuleIsLoggedWithWhatItAllows() {
        var rule = new AclCreation()
                .setResourceType((byte) 2)
                .setResourceName("orders")
                .setResourcePatternType((byte) 3)
                .setPrincipal("User:ann")
                .setHost("*")
                .setOperation((byte) 3)
                .setPermissionType((byte) 2);
        send(ApiKeys.CREATE_ACLS, 3, new CreateAclsRequestData().setCreations(List.of(rule)));
        var filter = new DeleteAclsFilter()
                .setResourceTypeFilter((byte) 2)
                .setResourceNameFilter(null)
                .setPatternTypeFilter((byte) 1)
                .setPrincipalFilter("User:ann")
                .setHostFilter(null)
                .setOperation((byte) 1)
                .setPermissionType((byte) 2);
        send(ApiKeys.DELETE_ACLS, 3, new DeleteAclsRequestData().setFilters(List.of(filter)));
        assertEquals(
                List.of(
                        "[\"User:ann must not read topic orders\"]",
                        "[\"rules for User:ann on any: permission deny, operation any, type topic, pattern any\"]"),
                namesInLines());
    }

    private List<String> namesInLines() {
        return lines.stream()
                .map(line -> line.replaceAll(".*\"on\":(\\[.*?\\]).*", "$1"))
                .toList();
    }

    @Test
    void secretsAreNotLogged() {
        var user = new ScramCredentialUpsertion()
                .setName("ann")
                .setMechanism((byte) 1)
                .setIterations(4096)
                .setSalt("salt".getBytes(StandardCharsets.UTF_8))
                .setSaltedPassword("secret".getBytes(StandardCharsets.UTF_8));
        send(
                ApiKeys.ALTER_USER_SCRAM_CREDENTIALS,
                0,
                new AlterUserScramCredentialsRequestData().setUpsertions(List.of(user)));
        var resource = new AlterConfigsResource().setResourceType((byte) 4).setResourceName("7");
        resource.configs()
                .add(new AlterableConfig().setName("ssl.keystore.password").setValue("secret"));
        var configs = new IncrementalAlterConfigsRequestData();
        configs.resources().add(resource);
        send(ApiKeys.INCREMENTAL_ALTER_CONFIGS, 1, configs);
        var text = String.join("\n", lines);
        assertFalse(text.contains("secret"), text);
        assertEquals(List.of("[\"password of user ann\"]", "[\"broker 7: ssl.keystore.password\"]"), namesInLines());
    }

    @Test
    void aLineHasALimit() {
        var settings = new IncrementalAlterConfigsRequestData.AlterableConfigCollection();
        for (int i = 0; i < 1_000; i++)
            settings.add(new AlterableConfig().setName("setting" + i).setValue("1"));
        var resources = new IncrementalAlterConfigsRequestData.AlterConfigsResourceCollection();
        resources.add(new AlterConfigsResource()
                .setResourceType((byte) 2)
                .setResourceName("orders")
                .setConfigs(settings));
        send(ApiKeys.INCREMENTAL_ALTER_CONFIGS, 1, new IncrementalAlterConfigsRequestData().setResources(resources));
        assertEquals(1, lines.size());
        assertTrue(lines.getFirst().length() < 1_000, lines.getFirst());
    }

    /// Its line would have to be dropped, or be kept in memory without a limit.
    @Test
    void aChangeThatCannotBeLoggedIsNotMade() throws IOException {
        var password = new ScramCredentialUpsertion()
                .setName("ann")
                .setMechanism((byte) 1)
                .setIterations(4096)
                .setSalt(new byte[] {1})
                .setSaltedPassword(new byte[32]);
        var request = new AlterUserScramCredentialsRequestData().setUpsertions(List.of(password));
        fixture.applyRecords(new FeatureLevelSet(ClusterLevel.FEATURE, ClusterLevel.USERS.number()));
        isBehind = true;
        send(ApiKeys.ALTER_USER_SCRAM_CREDENTIALS, 0, request);
        assertEquals(Map.of(), fixture.quorum.image().accessControl().scramCredentials());
        assertEquals(List.of(), lines);
        isBehind = false;
        send(ApiKeys.ALTER_USER_SCRAM_CREDENTIALS, 0, request);
        assertEquals(
                1, fixture.quorum.image().accessControl().scramCredentials().size());
        assertEquals(1, lines.size());
    }
}
