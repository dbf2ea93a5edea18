package io.millrace.broker;

import static io.millrace.broker.ApiRights.right;
import static io.millrace.broker.pause.CandidatesOperation.CANDIDATE_GROUPS;
import static io.millrace.client.operation.ActivityOperation.CLIENTS;
import static io.millrace.client.operation.ActivityOperation.CONDITIONS;
import static io.millrace.client.operation.ActivityOperation.KEYS;
import static io.millrace.client.operation.ActivityOperation.READERS;
import static io.millrace.client.operation.LinkOperation.LINK;
import static io.millrace.client.operation.OwnerChangeOperation.OWNER_CHANGE;
import static io.millrace.client.operation.OwnerQueryOperation.OWNER_QUERY;
import static io.millrace.client.operation.StorageOperation.STORAGE;
import static io.millrace.link.query.LinkQueryOperation.LINK_QUERY;
import static io.millrace.queue.retention.GroupPositionsOperation.GROUP_POSITIONS;
import static io.millrace.tiering.cut.CutOperation.CUT;
import static io.millrace.wire.operation.AccessQuestionOperation.ACCESS_QUESTION;
import static io.millrace.wire.operation.BalancePlanOperation.BALANCE_PLAN;
import static io.millrace.wire.operation.DeadLetterTopicOperation.DEAD_LETTER_TOPIC;
import static io.millrace.wire.operation.DelayedRecordsOperation.ALL_LOGS;
import static io.millrace.wire.operation.DelayedRecordsOperation.DELAYED_PURGE;
import static io.millrace.wire.operation.DelayedRecordsOperation.DELAYED_QUERY;
import static io.millrace.wire.operation.DeliveryCountsOperation.DELIVERY_COUNTS;
import static io.millrace.wire.operation.OffsetLookupsOperation.OFFSET_LOOKUPS;
import static io.millrace.wire.operation.OtherReadersOperation.OTHER_READERS;
import static io.millrace.wire.operation.ShareCapacityOperation.SHARE_CAPACITY;
import static io.millrace.wire.operation.TopicUseOperation.TOPIC_USE;

import io.millrace.broker.ApiRights.Right;
import io.millrace.client.operation.OwnerChangeOperation;
import io.millrace.client.operation.OwnerQueryOperation;
import io.millrace.coordinator.group.state.GroupCommand.PositionQuery;
import io.millrace.coordinator.group.state.TopicPartitions;
import io.millrace.link.query.LinkQuery;
import io.millrace.metadata.image.Export;
import io.millrace.model.PartitionId;
import io.millrace.model.access.Client;
import io.millrace.model.access.Operation;
import io.millrace.model.access.ResourceType;
import io.millrace.model.activity.ChildFetches;
import io.millrace.model.activity.ClientQuery;
import io.millrace.model.balance.PlanRequest;
import io.millrace.model.delay.DelayedPosition;
import io.millrace.model.delay.DelayedQuery;
import io.millrace.model.link.LinkRequest;
import io.millrace.model.owner.OwnedObject;
import io.millrace.model.owner.OwnerChange;
import io.millrace.model.storage.StorageQuery;
import io.millrace.queue.retention.GroupPositionsOperation;
import io.millrace.tiering.cut.CutRequest;
import io.millrace.wire.operation.AccessQuestionOperation;
import io.millrace.wire.operation.DeadLetterTopicOperation;
import io.millrace.wire.operation.DelayedRecordsOperation;
import io.millrace.wire.operation.OffsetLookupsOperation;
import io.millrace.wire.operation.OtherReadersOperation;
import io.millrace.wire.operation.PrivateOperation;
import io.millrace.wire.operation.ShareCapacityOperation;
import io.millrace.wire.operation.TopicUseOperation;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestGroup;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Message;
import org.apache.kafka.common.utils.Utils;

/// A well-formed request for a private operation, and what is expected of it. Every row of [OperationTable] needs
/// a sample in [#ALL].
///
/// @param carrierRights what the check of the carrier demands
/// @param needsMore     whether a client with only these rights must not reach the handler
/// @param audited       the names in the audit log; empty if the request changes nothing
record OperationSample<Q>(
        PrivateOperation<Q, ?, ?, ?> operation,
        Q question,
        List<Right> carrierRights,
        boolean needsMore,
        List<String> audited) {

    private static final String NAME = SampleRequest.NAME;
    private static final Uuid ID = new Uuid(1, 2);
    private static final List<Right> NO_RIGHTS = List.of();
    private static final List<Right> DESCRIBE_CLUSTER = List.of(right(Operation.DESCRIBE, ResourceType.CLUSTER));
    private static final List<Right> DESCRIBE_TOPIC = List.of(right(Operation.DESCRIBE, ResourceType.TOPIC));
    private static final List<Right> DELETE_TOPIC = List.of(right(Operation.DELETE, ResourceType.TOPIC));
    private static final List<Right> DESCRIBE_GROUP = List.of(right(Operation.DESCRIBE, ResourceType.GROUP));
    private static final List<Right> READ_QUEUE =
            List.of(right(Operation.READ, ResourceType.GROUP), right(Operation.READ, ResourceType.TOPIC));
    private static final ClientQuery CLIENT_QUERY = ClientQuery.of("", NAME);
    private static final OwnerChange RELEASE = new OwnerChange(OwnedObject.topic(NAME), "", null);
    private static final Export FENCE = new Export(ID, "c", 1, Export.Fence.HOLDING, List.of());

    static final List<OperationSample<?>> ALL = List.of(
            open(BALANCE_PLAN, new PlanRequest.EmptyNode(1, "any"), DESCRIBE_CLUSTER),
            open(
                    ACCESS_QUESTION,
                    new AccessQuestionOperation.Question(
                            new Client("User:ben", "", Set.of("Group:a")), Operation.READ, ResourceType.TOPIC, NAME),
                    DESCRIBE_CLUSTER),
            open(STORAGE, new StorageQuery.Status(), DESCRIBE_CLUSTER),
            restricted(STORAGE, new StorageQuery.Verify(NAME, true, ""), DESCRIBE_CLUSTER),
            restricted(STORAGE, new StorageQuery.Flush(7), DESCRIBE_CLUSTER, "storage flush", "storage job 7"),
            restricted(STORAGE, new StorageQuery.Upload(List.of()), DESCRIBE_CLUSTER, "storage upload"),
            restricted(STORAGE, new StorageQuery.Discard("a", false, false), DESCRIBE_CLUSTER, "storage discard a"),
            restricted(
                    STORAGE,
                    new StorageQuery.RestoreTopic(8, "a", "b", null, false),
                    DESCRIBE_CLUSTER,
                    "topic restore a",
                    "topic b",
                    "storage job 8"),
            restricted(CUT, new CutRequest.Hold(7), NO_RIGHTS),
            restricted(CUT, new CutRequest.Sample(Map.of(new PartitionId(ID, 0), 5L), Map.of()), NO_RIGHTS),
            open(LINK, new LinkRequest.Describe("a"), DESCRIBE_CLUSTER),
            restricted(LINK, new LinkRequest.Check("a"), DESCRIBE_CLUSTER),
            restricted(LINK, new LinkRequest.Delete("a"), DESCRIBE_CLUSTER, "link delete a"),
            open(LINK_QUERY, new LinkQuery.OfSource(ID), DESCRIBE_CLUSTER),
            restricted(LINK_QUERY, new LinkQuery.OfReplicas(1, List.of(ID)), DESCRIBE_CLUSTER),
            restricted(
                    LINK_QUERY,
                    new LinkQuery.SetExports(new TreeMap<>(Map.of(ID, FENCE))),
                    DESCRIBE_CLUSTER,
                    "fence on topic id " + ID),
            open(OWNER_QUERY, new OwnerQueryOperation.Question(OwnedObject.topic(NAME)), NO_RIGHTS),
            restricted(OWNER_CHANGE, new OwnerChangeOperation.Changes(List.of(RELEASE), true), NO_RIGHTS),
            restricted(
                    OWNER_CHANGE,
                    new OwnerChangeOperation.Changes(List.of(RELEASE), false),
                    NO_RIGHTS,
                    "owner of topic " + NAME),
            open(CLIENTS, CLIENT_QUERY, NO_RIGHTS),
            open(CONDITIONS, CLIENT_QUERY, NO_RIGHTS),
            open(READERS, CLIENT_QUERY, NO_RIGHTS),
            open(KEYS, CLIENT_QUERY, NO_RIGHTS),
            open(DELAYED_QUERY, delayed(ALL_LOGS, new DelayedQuery.Count()), DESCRIBE_TOPIC),
            restricted(
                    DELAYED_QUERY,
                    delayed(ALL_LOGS, new DelayedQuery.Page(new DelayedPosition(1, 2, 3), 10)),
                    DESCRIBE_TOPIC),
            open(DELAYED_PURGE, delayed(ALL_LOGS, new DelayedQuery.Purge()), DELETE_TOPIC, "topic " + NAME),
            restricted(DELAYED_PURGE, delayed(0, new DelayedQuery.Purge()), DELETE_TOPIC, "topic " + NAME),
            restricted(
                    OFFSET_LOOKUPS,
                    new OffsetLookupsOperation.Question(new PartitionId(ID, 0), "127.0.0.1", "app"),
                    NO_RIGHTS),
            restricted(CANDIDATE_GROUPS, new ChildFetches(ID, "app", Map.of(1, 5L), Set.of(1)), NO_RIGHTS),
            restricted(
                    GROUP_POSITIONS,
                    new GroupPositionsOperation.Question(
                            List.of(new PositionQuery(new TopicPartitions(NAME, ID, List.of(0)), NAME)), true),
                    NO_RIGHTS),
            restricted(OTHER_READERS, new OtherReadersOperation.Question(NAME, NAME), NO_RIGHTS),
            open(
                    DELIVERY_COUNTS,
                    List.of(new DescribeShareGroupOffsetsRequestGroup().setGroupId(NAME)),
                    DESCRIBE_GROUP),
            open(TOPIC_USE, new TopicUseOperation.Question(NAME, NAME), DESCRIBE_GROUP),
            open(SHARE_CAPACITY, new ShareCapacityOperation.Question(NAME, 3), DESCRIBE_GROUP),
            open(
                    DEAD_LETTER_TOPIC,
                    new DeadLetterTopicOperation.Creation(NAME, NAME, 1_000),
                    READ_QUEUE,
                    "group " + NAME));

    /// A new request each time.
    ApiMessage request() {
        return operation.request(question);
    }

    /// The contents of the operation's tag.
    byte[] contents() {
        return Utils.toArray(operation.tag().find(taggedPart(request())).orElseThrow());
    }

    /// The request with other contents in the operation's tag.
    ApiMessage requestWith(byte[] contents) {
        var request = request();
        var tagged = taggedPart(request);
        tagged.unknownTaggedFields()
                .removeIf(field -> field.tag() == operation.tag().number());
        operation.tag().add(contents, tagged);
        return request;
    }

    private Message taggedPart(ApiMessage request) {
        return !operation.tag().isIn(request) && request instanceof DescribeShareGroupOffsetsRequestData offsets
                ? offsets.groups().getFirst()
                : request;
    }

    /// The rights of the carrier suffice.
    private static <Q> OperationSample<Q> open(
            PrivateOperation<Q, ?, ?, ?> operation, Q question, List<Right> carrierRights, String... audited) {
        return new OperationSample<>(operation, question, carrierRights, false, List.of(audited));
    }

    /// The rights of the carrier do not suffice.
    private static <Q> OperationSample<Q> restricted(
            PrivateOperation<Q, ?, ?, ?> operation, Q question, List<Right> carrierRights, String... audited) {
        return new OperationSample<>(operation, question, carrierRights, true, List.of(audited));
    }

    private static DelayedRecordsOperation.Question delayed(int log, DelayedQuery query) {
        return new DelayedRecordsOperation.Question(NAME, ID, log, query);
    }
}
