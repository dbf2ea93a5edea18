package io.millrace.acceptance;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.AlterClientQuotasRequestData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestPartition;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData.ScramCredentialUpsertion;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourceType;

/// Many topics, groups, ACLs, users and transactional ids on one node, all at once.
///
/// The first topic and the first groups are large themselves: [#topic] 0 has [#PARTITIONS] partitions. [#group] 0
/// has an offset with long metadata in each of them. Group 1 is a consumer group and group 2 a share group, both
/// with many members. Group 3 is a classic group whose member has a large subscription.
///
/// @param topicIds by the number of the topic
/// @param producerId of [#transactionalId] 0, whose epoch is 0
record LargeState(List<Uuid> topicIds, long producerId) {

    static final int TOPICS = 10_000;
    static final int PARTITIONS = 200;
    static final int GROUPS = 20_000;
    static final int ACLS = 20_000;
    static final int USERS = 10_000;
    static final int TRANSACTIONAL_IDS = 5_000;

    private static final int MEMBERS = 100;
    private static final int PER_REQUEST = 1_000;
    private static final int IN_FLIGHT = 200;
    private static final int TIMEOUT_MS = 60_000;

    static String topic(int number) {
        return "topic-" + number;
    }

    static String group(int number) {
        return "group-" + number;
    }

    /// For a number beyond [#TOPICS], an id that no topic has, and that is as random as real ids.
    Uuid topicId(int number) {
        if (number < TOPICS) return topicIds.get(number);
        var random = new SplittableRandom(number);
        return new Uuid(random.nextLong(), random.nextLong());
    }

    static String user(int number) {
        return "user-" + number;
    }

    static String transactionalId(int number) {
        return "transaction-" + number;
    }

    static LargeState create(RawConnection rpc) throws IOException {
        var ids = new ArrayList<>(createTopics(rpc, List.of(topic(0)), PARTITIONS));
        for (int first = 1; first < TOPICS; first += PER_REQUEST) {
            var names = IntStream.range(first, Math.min(first + PER_REQUEST, TOPICS));
            ids.addAll(createTopics(rpc, names.mapToObj(LargeState::topic).toList(), 1));
        }
        send(
                rpc,
                ApiKeys.FIND_COORDINATOR,
                3,
                2,
                type -> new FindCoordinatorRequestData().setKey("any").setKeyType((byte) type));
        send(rpc, ApiKeys.OFFSET_COMMIT, 8, GROUPS - 2, i -> commit(i == 0 ? 0 : i + 2));
        send(
                rpc,
                ApiKeys.INIT_PRODUCER_ID,
                4,
                TRANSACTIONAL_IDS,
                i -> new InitProducerIdRequestData()
                        .setTransactionalId(transactionalId(i + 1))
                        .setTransactionTimeoutMs(TIMEOUT_MS));
        send(rpc, ApiKeys.CREATE_ACLS, 3, ACLS / PER_REQUEST, LargeState::acls);
        send(rpc, ApiKeys.ALTER_USER_SCRAM_CREDENTIALS, 0, USERS / PER_REQUEST, LargeState::users);
        send(rpc, ApiKeys.ALTER_CLIENT_QUOTAS, 1, USERS / PER_REQUEST, LargeState::quotas);
        send(rpc, ApiKeys.ALTER_SHARE_GROUP_OFFSETS, 0, 1, _ -> shareOffsets());
        JoinGroupResponseData joined = rpc.call(ApiKeys.JOIN_GROUP, 3, join());
        send(
                rpc,
                ApiKeys.SYNC_GROUP,
                3,
                1,
                _ -> new SyncGroupRequestData()
                        .setGroupId(group(3))
                        .setMemberId(joined.memberId())
                        .setGenerationId(joined.generationId()));
        send(
                rpc,
                ApiKeys.CONSUMER_GROUP_HEARTBEAT,
                1,
                MEMBERS,
                i -> new ConsumerGroupHeartbeatRequestData()
                        .setGroupId(group(1))
                        .setMemberId("member-" + i)
                        .setRebalanceTimeoutMs(TIMEOUT_MS)
                        .setSubscribedTopicNames(List.of(topic(0)))
                        .setTopicPartitions(List.of()));
        send(
                rpc,
                ApiKeys.SHARE_GROUP_HEARTBEAT,
                1,
                MEMBERS,
                i -> new ShareGroupHeartbeatRequestData()
                        .setGroupId(group(2))
                        .setMemberId("member-" + i)
                        .setSubscribedTopicNames(List.of(topic(0))));
        InitProducerIdResponseData producer = rpc.call(
                ApiKeys.INIT_PRODUCER_ID,
                4,
                new InitProducerIdRequestData()
                        .setTransactionalId(transactionalId(0))
                        .setTransactionTimeoutMs(900_000));
        return new LargeState(ids, producer.producerId());
    }

    static List<Uuid> createTopics(RawConnection rpc, List<String> names, int partitions) throws IOException {
        var request = new CreateTopicsRequestData().setTimeoutMs(TIMEOUT_MS);
        for (var name : names) {
            request.topics()
                    .add(new CreateTopicsRequestData.CreatableTopic()
                            .setName(name)
                            .setNumPartitions(partitions)
                            .setReplicationFactor((short) 1));
        }
        CreateTopicsResponseData response = rpc.call(ApiKeys.CREATE_TOPICS, 7, request);
        for (var topic : response.topics()) assertEquals(0, topic.errorCode(), topic.errorMessage());
        return names.stream()
                .map(name -> response.topics().find(name).topicId())
                .toList();
    }

    /// Repeats the requests that get a retriable error, as they do while a coordinator starts.
    private static void send(RawConnection rpc, ApiKeys api, int version, int count, IntFunction<ApiMessage> request)
            throws IOException {
        for (int first = 0; first < count; first += IN_FLIGHT) {
            int end = Math.min(first + IN_FLIGHT, count);
            var again = new ArrayList<Integer>();
            for (int i = first; i < end; i++) rpc.send(api, version, request.apply(i));
            for (int i = first; i < end; i++) if (!isAccepted(api, version, rpc.receive())) again.add(i);
            for (int i : again)
                Await.until(api.name, () -> isAccepted(api, version, rpc.call(api, version, request.apply(i))));
        }
    }

    private static boolean isAccepted(ApiKeys api, int version, ApiMessage response) {
        var errors = errorsIn(api, version, response).keySet();
        if (errors.stream().anyMatch(code -> code.exception() instanceof RetriableException)) return false;
        assertEquals(Set.of(Errors.NONE), errors, api.name);
        return true;
    }

    /// How often the response has each error code.
    static Map<Errors, Integer> errorsIn(ApiKeys api, int version, ApiMessage response) {
        var bytes = MessageUtil.toByteBufferAccessor(response, (short) version);
        return AbstractResponse.parseResponse(api, bytes, (short) version).errorCounts();
    }

    private static <T> List<T> listOf(int first, int count, IntFunction<T> element) {
        return IntStream.range(first, first + count).mapToObj(element).toList();
    }

    private static ApiMessage commit(int group) {
        var metadata = group == 0 ? "m".repeat(4_000) : "";
        var partitions = listOf(
                0,
                group == 0 ? PARTITIONS : 12,
                index -> new OffsetCommitRequestPartition()
                        .setPartitionIndex(index)
                        .setCommittedMetadata(metadata));
        return new OffsetCommitRequestData()
                .setGroupId(group(group))
                .setTopics(
                        List.of(new OffsetCommitRequestTopic().setName(topic(0)).setPartitions(partitions)));
    }

    private static ApiMessage acls(int request) {
        return new CreateAclsRequestData()
                .setCreations(listOf(
                        request * PER_REQUEST,
                        PER_REQUEST,
                        i -> new CreateAclsRequestData.AclCreation()
                                .setResourceType(ResourceType.TOPIC.code())
                                .setResourceName("protected-" + i)
                                .setResourcePatternType(PatternType.LITERAL.code())
                                .setPrincipal("User:" + user(i % USERS))
                                .setHost("*")
                                .setOperation(AclOperation.READ.code())
                                .setPermissionType(AclPermissionType.ALLOW.code())));
    }

    private static ApiMessage users(int request) {
        return new AlterUserScramCredentialsRequestData()
                .setUpsertions(listOf(
                        request * PER_REQUEST,
                        PER_REQUEST,
                        i -> new ScramCredentialUpsertion()
                                .setName(user(i))
                                .setMechanism((byte) 1)
                                .setIterations(4_096)
                                .setSalt(user(i).getBytes(UTF_8))
                                .setSaltedPassword(new byte[32])));
    }

    private static ApiMessage quotas(int request) {
        var rate = new AlterClientQuotasRequestData.OpData()
                .setKey("producer_byte_rate")
                .setValue(1e6);
        return new AlterClientQuotasRequestData()
                .setEntries(listOf(
                        request * PER_REQUEST,
                        PER_REQUEST,
                        i -> new AlterClientQuotasRequestData.EntryData()
                                .setEntity(List.of(new AlterClientQuotasRequestData.EntityData()
                                        .setEntityType("user")
                                        .setEntityName(user(i))))
                                .setOps(List.of(rate))));
    }

    private static ApiMessage shareOffsets() {
        var request = new AlterShareGroupOffsetsRequestData().setGroupId(group(2));
        request.topics()
                .add(new AlterShareGroupOffsetsRequestTopic()
                        .setTopicName(topic(0))
                        .setPartitions(listOf(
                                0,
                                PARTITIONS,
                                index -> new AlterShareGroupOffsetsRequestPartition().setPartitionIndex(index))));
        return request;
    }

    private static ApiMessage join() {
        var request = new JoinGroupRequestData()
                .setGroupId(group(3))
                .setSessionTimeoutMs(1_800_000)
                .setRebalanceTimeoutMs(TIMEOUT_MS)
                .setProtocolType("any");
        request.protocols()
                .add(new JoinGroupRequestData.JoinGroupRequestProtocol()
                        .setName("any")
                        .setMetadata(new byte[100_000]));
        return request;
    }
}
