package io.millrace.broker;

import static io.millrace.broker.pause.CandidatesOperation.CANDIDATE_GROUPS;
import static io.millrace.client.operation.AccessControlOperation.ACCESS_CONTROL;
import static io.millrace.client.operation.AccessStateOperation.ACCESS_STATE;
import static io.millrace.client.operation.ActivityOperation.CLIENTS;
import static io.millrace.client.operation.ActivityOperation.CONDITIONS;
import static io.millrace.client.operation.ActivityOperation.KEYS;
import static io.millrace.client.operation.ActivityOperation.READERS;
import static io.millrace.client.operation.LinkOperation.LINK;
import static io.millrace.client.operation.MemoryOperation.MEMORY;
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
import static io.millrace.wire.operation.UndoObstacleOperation.UNDO_OBSTACLE;

import io.millrace.broker.pause.CandidatesOperation;
import io.millrace.client.operation.AccessControlOperation.Action;
import io.millrace.client.operation.AccessStateOperation;
import io.millrace.client.operation.MemoryOperation;
import io.millrace.client.operation.OwnerChangeOperation;
import io.millrace.client.operation.OwnerQueryOperation;
import io.millrace.coordinator.group.state.GroupCommand.PositionQuery;
import io.millrace.coordinator.group.state.TopicPartitions;
import io.millrace.link.query.LinkQuery;
import io.millrace.link.query.LinkReport;
import io.millrace.metadata.image.Export;
import io.millrace.metadata.rights.AccessPolicy.Authorizer;
import io.millrace.model.OffsetRange;
import io.millrace.model.PartitionId;
import io.millrace.model.access.AccessDecision;
import io.millrace.model.access.Acl;
import io.millrace.model.access.Client;
import io.millrace.model.access.Operation;
import io.millrace.model.access.ResourcePattern;
import io.millrace.model.access.ResourceType;
import io.millrace.model.activity.ChildFetches;
import io.millrace.model.activity.ClientIdentity;
import io.millrace.model.activity.ClientQuery;
import io.millrace.model.activity.Conditions;
import io.millrace.model.activity.KeyReport;
import io.millrace.model.activity.OffsetLookups;
import io.millrace.model.activity.ParentReading;
import io.millrace.model.activity.ReaderReport;
import io.millrace.model.balance.BalancePlan;
import io.millrace.model.balance.PlanRequest;
import io.millrace.model.delay.DelayedAnswer;
import io.millrace.model.delay.DelayedPosition;
import io.millrace.model.delay.DelayedQuery;
import io.millrace.model.link.Difference;
import io.millrace.model.link.LinkAnswer;
import io.millrace.model.link.LinkRequest;
import io.millrace.model.link.LinkSpec;
import io.millrace.model.link.NamePatterns;
import io.millrace.model.link.SourceConfig;
import io.millrace.model.link.Uncopied;
import io.millrace.model.metrics.DecodedSize;
import io.millrace.model.owner.OwnedObject;
import io.millrace.model.owner.OwnerChange;
import io.millrace.model.owner.Ownership;
import io.millrace.model.retention.GroupPosition;
import io.millrace.model.storage.StorageAnswer;
import io.millrace.model.storage.StorageQuery;
import io.millrace.queue.retention.GroupPositions;
import io.millrace.queue.retention.GroupPositionsOperation;
import io.millrace.tiering.cut.CutRequest;
import io.millrace.wire.operation.AccessQuestionOperation;
import io.millrace.wire.operation.DeadLetterTopicOperation;
import io.millrace.wire.operation.DelayedRecordsOperation;
import io.millrace.wire.operation.Done;
import io.millrace.wire.operation.OffsetLookupsOperation;
import io.millrace.wire.operation.OtherReadersOperation;
import io.millrace.wire.operation.PrivateOperation;
import io.millrace.wire.operation.ShareCapacityOperation;
import io.millrace.wire.operation.TopicUseOperation;
import io.millrace.wire.operation.UndoObstacleOperation.Obstacle;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestGroup;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseGroup;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.Message;
import org.apache.kafka.common.utils.Utils;

/// A well-formed request for a private operation, and what is expected of it. Every row of [OperationTable], and
/// every kind of question to a row, needs a sample in [#ALL].
///
/// @param answer      a possible answer to the question
/// @param permissions exactly what a client needs, including what the check of the carrier demands
/// @param isForNodes  whether no client may ask, not even a super user. Then the permissions are the carrier's
/// @param audited     the action in the audit log, and then the names; empty if the request changes nothing
public record OperationSample<Q, A>(
        PrivateOperation<Q, A, ?, ?> operation,
        Q question,
        A answer,
        List<OperationSample.Needed> permissions,
        boolean isForNodes,
        List<String> audited) {

    /// A permission that a request needs.
    public record Needed(Operation operation, ResourceType type, String name) {

        /// The ACL that gives this permission to user `anna`, or denies it.
        Acl acl(Acl.Permission allowOrDeny) {
            return new Acl(ResourcePattern.of(type, name), "User:anna", "127.0.0.1", operation, allowOrDeny);
        }
    }

    private static final String TOPIC = "orders";
    private static final String GROUP = "billing";
    private static final Uuid ID = new Uuid(1, 2);
    private static final PartitionId PARTITION = new PartitionId(ID, 3);

    private static final List<Needed> NOTHING = List.of();
    private static final List<Needed> DESCRIBE_CLUSTER = List.of(onCluster(Operation.DESCRIBE));
    private static final List<Needed> ALTER_CLUSTER =
            List.of(onCluster(Operation.DESCRIBE), onCluster(Operation.ALTER));
    private static final List<Needed> DELETE_TOPIC = List.of(onTopic(Operation.DELETE));
    private static final List<Needed> DESCRIBE_GROUP = List.of(onGroup(Operation.DESCRIBE));

    private static final ClientQuery CLIENT_QUERY = new ClientQuery("User:ben", List.of(TOPIC), GROUP);
    private static final ClientIdentity CLIENT =
            new ClientIdentity("User:ben", "app", "10.0.0.1", "java", "4", Set.of());

    public static final List<OperationSample<?, ?>> ALL = Stream.of(
                    cluster(), storage(), links(), linkQueries(), owners(), activity(), delayedRecords(), groups())
            .flatMap(List::stream)
            .toList();

    private static List<OperationSample<?, ?>> cluster() {
        var plan = new BalancePlan(true, 1_000, List.of(), List.of("node 2 is down"));
        var ben = new Client("User:ben", "", Set.of("Group:a"));
        var refused = new AccessStateOperation.RefusedClient("User:ben", "app", "10.0.0.1", List.of("read topic a"));
        var open = new AccessStateOperation.State(
                Authorizer.UNSET,
                false,
                false,
                new AccessStateOperation.LoginKinds(true, false, true),
                true,
                false,
                List.of(refused),
                true);
        var cut = ByteBuffer.wrap(new byte[] {1, 2, 3});
        return List.of(
                forClients(BALANCE_PLAN, new PlanRequest.EmptyNode(1, "any"), plan, DESCRIBE_CLUSTER),
                forClients(
                        ACCESS_QUESTION,
                        new AccessQuestionOperation.Question(ben, Operation.READ, ResourceType.TOPIC, TOPIC),
                        new AccessDecision.Derived(true, "a view"),
                        DESCRIBE_CLUSTER),
                forClients(MEMORY, new Done(), new MemoryOperation.Usage(1, 2, 3, 4, true), DESCRIBE_CLUSTER),
                forClients(ACCESS_STATE, true, open, NOTHING),
                forClients(
                        ACCESS_CONTROL, Action.PREPARE, new Done(), ALTER_CLUSTER, "PrepareAccessControl", "cluster"),
                forClients(ACCESS_CONTROL, Action.ENABLE, new Done(), ALTER_CLUSTER, "EnableAccessControl", "cluster"),
                forNodes(CUT, new CutRequest.Release(7), cut, NOTHING),
                forNodes(CUT, new CutRequest.Hold(7), cut, NOTHING),
                forNodes(CUT, new CutRequest.Sample(Map.of(PARTITION, 5L), Map.of(PARTITION, 4L)), cut, NOTHING));
    }

    private static List<OperationSample<?, ?>> storage() {
        var usage = new StorageAnswer.Usage(1, 2, 3, 4, 5, 6, 7);
        var discarded = new StorageAnswer.Discarded(1, 2, 3, 4);
        var erasure = List.of(onCluster(Operation.DESCRIBE), onCluster(Operation.ALTER), onTopic(Operation.DELETE));
        return List.of(
                forClients(
                        STORAGE,
                        new StorageQuery.Status(),
                        new StorageAnswer.NodeStatus(1, "s3://a", true, "slow", 9, usage, List.of()),
                        DESCRIBE_CLUSTER),
                forClients(
                        STORAGE,
                        new StorageQuery.ListBackups(),
                        new StorageAnswer.BackupList("a", List.of(new StorageAnswer.BackupList.Point("b", 9))),
                        DESCRIBE_CLUSTER),
                forClients(
                        STORAGE,
                        new StorageQuery.Verify(TOPIC, true, "a"),
                        new StorageAnswer.Verified(1, 2, List.of(), "b"),
                        ALTER_CLUSTER),
                forClients(
                        STORAGE,
                        new StorageQuery.Flush(7),
                        new StorageAnswer.Flushed(true, 1, 2, 3, List.of("a"), List.of("b")),
                        ALTER_CLUSTER,
                        "FlushStorage",
                        "all topics",
                        "storage job 7"),
                forClients(
                        STORAGE,
                        new StorageQuery.Upload(List.of(new StorageQuery.Upload.Target(PARTITION, 5)), 6),
                        new StorageAnswer.Uploading(List.of()),
                        ALTER_CLUSTER,
                        "UploadPartitions",
                        "topic " + ID),
                forClients(
                        STORAGE,
                        new StorageQuery.Discard("a", false, true),
                        discarded,
                        ALTER_CLUSTER,
                        "DiscardStoredRecords",
                        "topic a"),
                forClients(STORAGE, new StorageQuery.Discard("a", true, false), discarded, ALTER_CLUSTER),
                forClients(
                        STORAGE,
                        new StorageQuery.Erase(TOPIC, false),
                        discarded,
                        erasure,
                        "EraseTopic",
                        "topic " + TOPIC),
                forClients(STORAGE, new StorageQuery.Erase(TOPIC, true), discarded, erasure),
                forClients(UNDO_OBSTACLE, List.of(TOPIC, "b"), new Obstacle(List.of(TOPIC), "it is down"), NOTHING),
                forClients(
                        STORAGE,
                        new StorageQuery.RestoreTopic(8, TOPIC, "b", 9L, false, true, 5L),
                        new StorageAnswer.RestoredTopic(true, 1, 2, 3, List.of(new OffsetRange(4, 5)), List.of("a")),
                        List.of(
                                onCluster(Operation.DESCRIBE),
                                onCluster(Operation.ALTER),
                                onTopic(Operation.READ),
                                new Needed(Operation.CREATE, ResourceType.TOPIC, "b")),
                        "RestoreTopic",
                        "topic " + TOPIC,
                        "topic b",
                        "storage job 8"));
    }

    private static List<OperationSample<?, ?>> links() {
        var topics = new NamePatterns(List.of("t*"), List.of("tx"));
        var config = new SourceConfig(new TreeMap<>(Map.of("username", "ann")));
        var spec = new LinkSpec(
                "east:9092", topics, "e.", NamePatterns.ALL, true, false, 7, 8, new TreeMap<>(Map.of("k", "v")));
        var plan = new LinkAnswer.Plan("east", List.of());
        var statuses = new LinkAnswer.Statuses(List.of());
        var checked = new LinkAnswer.Checked(List.of(new Difference(Difference.Kind.USER, "ben", "missing", "add")));
        return List.of(
                forClients(LINK, new LinkRequest.Describe("a"), statuses, DESCRIBE_CLUSTER),
                link(new LinkRequest.Create("a", spec, config, false), plan, "CreateLink", "link a"),
                link(new LinkRequest.Create("a", spec, config, true), plan),
                link(new LinkRequest.Alter("a", spec, config), statuses, "AlterLink", "link a"),
                link(new LinkRequest.Pause("a"), statuses, "PauseLink", "link a"),
                link(
                        new LinkRequest.Resume("a", topics, LinkRequest.Repair.SKIP_GAP),
                        statuses,
                        "ResumeLink",
                        "link a",
                        "topics t* except tx",
                        "repair SKIP_GAP"),
                link(new LinkRequest.Delete("a"), new LinkAnswer.Done(), "DeleteLink", "link a"),
                link(new LinkRequest.Forward("a", true), statuses, "StartLinkForwarding", "link a"),
                link(new LinkRequest.Forward("a", false), statuses, "StopLinkForwarding", "link a"),
                link(
                        new LinkRequest.Promote("a", topics, 1_000),
                        statuses,
                        "PromoteLink",
                        "link a",
                        "topics t* except tx"),
                link(new LinkRequest.Failover("a", topics), statuses, "FailOverLink", "link a", "topics t* except tx"),
                link(
                        new LinkRequest.Reverse("a", "west:9092", config, topics, false),
                        plan,
                        "ReverseLink",
                        "link a",
                        "topics t* except tx"),
                link(new LinkRequest.Reverse("a", "west:9092", config, topics, true), plan),
                link(new LinkRequest.Verify("a", TOPIC, 1, 2), new LinkAnswer.Verified(1, 2, 3, 4, List.of("b"))),
                link(new LinkRequest.Check("a", spec, config), checked),
                link(new LinkRequest.Unfence(topics, false), plan, "UnfenceTopics", "topics t* except tx"),
                link(new LinkRequest.Unfence(topics, true), plan),
                link(
                        new LinkRequest.FindUncopied("a", topics),
                        new LinkAnswer.Left(List.of(Uncopied.records("topic t", 3)))));
    }

    private static List<OperationSample<?, ?>> linkQueries() {
        var fence = new Export(ID, "c", 1, Export.Fence.HOLDING, List.of());
        var exports = new TreeMap<>(Map.of(ID, fence));
        var none = LinkReport.Source.EMPTY;
        var source =
                new LinkReport.Source(none.mirrors(), exports, none.views(), none.links(), List.of(ID), none.rights());
        var replicas = new LinkReport.Replicas(List.of());
        return List.of(
                forClients(LINK_QUERY, new LinkQuery.OfSource(ID), source, DESCRIBE_CLUSTER),
                forClients(
                        LINK_QUERY,
                        new LinkQuery.SetExports(exports),
                        replicas,
                        ALTER_CLUSTER,
                        "FenceTopics",
                        "topic " + ID),
                forNodes(LINK_QUERY, new LinkQuery.OfReplicas(1, List.of(ID)), replicas, DESCRIBE_CLUSTER),
                forNodes(
                        LINK_QUERY,
                        new LinkQuery.OfFindings(ID),
                        new LinkReport.Findings("waiting", List.of(), null),
                        DESCRIBE_CLUSTER));
    }

    private static List<OperationSample<?, ?>> owners() {
        var topic = OwnedObject.topic(TOPIC);
        var release = List.of(new OwnerChange(topic, "", null));
        var owners = new TreeMap<>(Map.of(topic, new Ownership("shop", "shop.yaml", List.of("retention.ms"))));
        var configureTopic = List.of(onTopic(Operation.ALTER_CONFIGS));
        return List.of(
                forClients(OWNER_QUERY, new OwnerQueryOperation.Question(topic), owners, NOTHING),
                forClients(OWNER_CHANGE, new OwnerChangeOperation.Changes(release, true), new Done(), configureTopic),
                forClients(
                        OWNER_CHANGE,
                        new OwnerChangeOperation.Changes(release, false),
                        new Done(),
                        configureTopic,
                        "AlterOwners",
                        "topic " + TOPIC));
    }

    private static List<OperationSample<?, ?>> activity() {
        var reader = new ReaderReport(CLIENT, true, Map.of(TOPIC, Map.of(1, 5L)));
        var keys = new KeyReport(CLIENT, TOPIC, List.of("murmur2"), 1, 2, 3, true);
        return List.of(
                forClients(CLIENTS, CLIENT_QUERY, new ClientQuery.Answer(List.of(), true, false), NOTHING),
                forClients(CONDITIONS, CLIENT_QUERY, new Conditions(List.of(), List.of()), NOTHING),
                forClients(READERS, CLIENT_QUERY, List.of(reader), NOTHING),
                forClients(KEYS, CLIENT_QUERY, List.of(keys), NOTHING));
    }

    private static List<OperationSample<?, ?>> delayedRecords() {
        var counted = new DelayedAnswer.Counted(1, 2);
        var purge = new DelayedQuery.Purge();
        return List.of(
                forClients(
                        DELAYED_QUERY,
                        delayed(ALL_LOGS, new DelayedQuery.Count()),
                        counted,
                        List.of(onTopic(Operation.DESCRIBE))),
                forClients(
                        DELAYED_QUERY,
                        delayed(ALL_LOGS, new DelayedQuery.Page(new DelayedPosition(1, 2, 3), 10)),
                        new DelayedAnswer.Listed(List.of(), true),
                        List.of(onTopic(Operation.DESCRIBE), onTopic(Operation.READ))),
                forClients(
                        DELAYED_QUERY,
                        delayed(ALL_LOGS, new DelayedQuery.Match(ByteBuffer.wrap(new byte[] {7}), 1)),
                        new DelayedAnswer.Matched(2),
                        List.of(onTopic(Operation.WRITE))),
                forClients(
                        DELAYED_PURGE,
                        delayed(ALL_LOGS, purge),
                        counted,
                        DELETE_TOPIC,
                        "PurgeDelayedRecords",
                        "topic " + TOPIC),
                forNodes(
                        DELAYED_PURGE,
                        delayed(0, purge),
                        counted,
                        DELETE_TOPIC,
                        "PurgeDelayedRecords",
                        "topic " + TOPIC));
    }

    private static List<OperationSample<?, ?>> groups() {
        var candidate = new ChildFetches.Candidate(GROUP, List.of("10.0.0.1"), Set.of(1));
        var positionQuery = new PositionQuery(new TopicPartitions(TOPIC, ID, List.of(0)), GROUP);
        return List.of(
                forNodes(
                        OFFSET_LOOKUPS,
                        new OffsetLookupsOperation.Question(PARTITION, "127.0.0.1", "app"),
                        new ParentReading(new OffsetLookups(1, 2, 3), 4, 5),
                        NOTHING),
                forNodes(
                        CANDIDATE_GROUPS,
                        new ChildFetches(ID, "app", Map.of(1, 5L), Set.of(1)),
                        new CandidatesOperation.Answer(List.of(2), List.of(candidate)),
                        NOTHING),
                forClients(
                        GROUP_POSITIONS,
                        new GroupPositionsOperation.Question(List.of(positionQuery), true),
                        new GroupPositions(Set.of(2), List.of(Map.of(0, new GroupPosition(GROUP, 5)))),
                        List.of(onCluster(Operation.CLUSTER_ACTION))),
                forClients(
                        OTHER_READERS,
                        new OtherReadersOperation.Question(TOPIC, GROUP),
                        new OtherReadersOperation.Answer(true, false, false, 1, 2),
                        List.of(onTopic(Operation.DESCRIBE), onGroup(Operation.DESCRIBE))),
                forClients(
                        DELIVERY_COUNTS,
                        List.of(new DescribeShareGroupOffsetsRequestGroup().setGroupId(GROUP)),
                        List.of(new DescribeShareGroupOffsetsResponseGroup().setGroupId(GROUP)),
                        DESCRIBE_GROUP),
                forClients(
                        TOPIC_USE,
                        new TopicUseOperation.Question(GROUP, TOPIC),
                        new TopicUseOperation.TopicUse(true, false, true, 1_000),
                        DESCRIBE_GROUP),
                forClients(SHARE_CAPACITY, new ShareCapacityOperation.Question(GROUP, 3), new Done(), DESCRIBE_GROUP),
                forClients(
                        DEAD_LETTER_TOPIC,
                        new DeadLetterTopicOperation.Creation(GROUP, TOPIC, 1_000),
                        new Done(),
                        List.of(onGroup(Operation.READ), onTopic(Operation.READ)),
                        "CreateDeadLetterTopic",
                        "group " + GROUP));
    }

    /// The response with the sample's answer.
    ApiMessage response() {
        return untyped().response(request(), answer);
    }

    /// The response that refuses the request.
    ApiMessage refusal(Errors code, String reason) {
        return untyped().refusal(request(), code, reason);
    }

    /// What the sender reads in a response.
    Optional<A> answerIn(ApiMessage response) {
        return untyped().readResponse(response);
    }

    @SuppressWarnings("unchecked") // it gets only the requests and responses of its carrier
    private PrivateOperation<Q, A, ApiMessage, ApiMessage> untyped() {
        return (PrivateOperation<Q, A, ApiMessage, ApiMessage>) operation;
    }

    /// A new request each time.
    ApiMessage request() {
        return operation.request(question);
    }

    /// The request for another question of the same type.
    @SuppressWarnings("unchecked") // the caller derives it from the sample's question
    public ApiMessage requestFor(Object other) {
        return operation.request((Q) other);
    }

    /// Whether a request of the carrier's API is this operation.
    public boolean isIn(ApiMessage request) {
        return untyped().isIn(request);
    }

    /// What a node reads in a request.
    public Q questionIn(ApiMessage request, DecodedSize size) {
        return untyped().readRequest(request, size);
    }

    /// The contents of the operation's tag.
    byte[] contents() {
        return Utils.toArray(operation.tag().find(taggedPart(request())).orElseThrow());
    }

    /// The request with other contents in the operation's tag.
    public ApiMessage requestWith(byte[] contents) {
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

    private static <Q, A> OperationSample<Q, A> forClients(
            PrivateOperation<Q, A, ?, ?> operation, Q question, A answer, List<Needed> permissions, String... audited) {
        return new OperationSample<>(operation, question, answer, permissions, false, List.of(audited));
    }

    private static <Q, A> OperationSample<Q, A> forNodes(
            PrivateOperation<Q, A, ?, ?> operation, Q question, A answer, List<Needed> ofCarrier, String... audited) {
        return new OperationSample<>(operation, question, answer, ofCarrier, true, List.of(audited));
    }

    /// A request about a link that only administrators may send.
    private static OperationSample<?, ?> link(LinkRequest request, LinkAnswer answer, String... audited) {
        return forClients(LINK, request, answer, ALTER_CLUSTER, audited);
    }

    private static Needed onCluster(Operation operation) {
        return new Needed(operation, ResourceType.CLUSTER, ResourceType.CLUSTER_NAME);
    }

    private static Needed onTopic(Operation operation) {
        return new Needed(operation, ResourceType.TOPIC, TOPIC);
    }

    private static Needed onGroup(Operation operation) {
        return new Needed(operation, ResourceType.GROUP, GROUP);
    }

    private static DelayedRecordsOperation.Question delayed(int log, DelayedQuery query) {
        return new DelayedRecordsOperation.Question(TOPIC, ID, log, query);
    }
}
