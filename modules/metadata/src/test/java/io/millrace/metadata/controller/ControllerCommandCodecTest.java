package io.millrace.metadata.controller;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.millrace.config.TopicSettings;
import io.millrace.metadata.command.AccessCommand;
import io.millrace.metadata.command.AccessCommand.AlterQuotas;
import io.millrace.metadata.command.AccessCommand.AlterScramCredentials;
import io.millrace.metadata.command.AccessCommand.CreateAcls;
import io.millrace.metadata.command.AccessCommand.CreateDelegationToken;
import io.millrace.metadata.command.AccessCommand.DeleteAcls;
import io.millrace.metadata.command.AccessCommand.DeleteExpiredTokens;
import io.millrace.metadata.command.AccessCommand.ExpireDelegationToken;
import io.millrace.metadata.command.AccessCommand.NewAcl;
import io.millrace.metadata.command.AccessCommand.QuotaChange;
import io.millrace.metadata.command.AccessCommand.QuotaEdit;
import io.millrace.metadata.command.AccessCommand.RenewDelegationToken;
import io.millrace.metadata.command.AccessCommand.ScramChange;
import io.millrace.metadata.command.AccessCommand.SetExceededDiskQuotas;
import io.millrace.metadata.command.AccessCommand.TokenLifetime;
import io.millrace.metadata.command.ClusterCommand.AllocateProducerIds;
import io.millrace.metadata.command.ClusterCommand.CreateCluster;
import io.millrace.metadata.command.ClusterCommand.FeatureUpdate;
import io.millrace.metadata.command.ClusterCommand.HashImage;
import io.millrace.metadata.command.ClusterCommand.SetVoters;
import io.millrace.metadata.command.ClusterCommand.UpdateFeatures;
import io.millrace.metadata.command.ClusterCommand.UpgradeType;
import io.millrace.metadata.command.ConfigCommand;
import io.millrace.metadata.command.ConfigCommand.AlterConfigs;
import io.millrace.metadata.command.ConfigCommand.ConfigEdit;
import io.millrace.metadata.command.ConfigCommand.ConfigEdits;
import io.millrace.metadata.command.ConfigCommand.ConfigEntry;
import io.millrace.metadata.command.ConfigCommand.NewConfigs;
import io.millrace.metadata.command.ConfigCommand.Op;
import io.millrace.metadata.command.ConfigCommand.ReplaceConfigs;
import io.millrace.metadata.command.ControllerCommand;
import io.millrace.metadata.command.ControllerResponse;
import io.millrace.metadata.command.ControllerResponse.AclsDeleted;
import io.millrace.metadata.command.ControllerResponse.AlteredConfigs;
import io.millrace.metadata.command.ControllerResponse.AlteredIsr;
import io.millrace.metadata.command.ControllerResponse.AlteredQuotas;
import io.millrace.metadata.command.ControllerResponse.AlteredScram;
import io.millrace.metadata.command.ControllerResponse.AssignedNodeId;
import io.millrace.metadata.command.ControllerResponse.ConfigsAltered;
import io.millrace.metadata.command.ControllerResponse.CreatedTopic;
import io.millrace.metadata.command.ControllerResponse.DelegationTokenChanged;
import io.millrace.metadata.command.ControllerResponse.DeletedTopic;
import io.millrace.metadata.command.ControllerResponse.Done;
import io.millrace.metadata.command.ControllerResponse.ElectedLeader;
import io.millrace.metadata.command.ControllerResponse.GrownTopic;
import io.millrace.metadata.command.ControllerResponse.IsrAltered;
import io.millrace.metadata.command.ControllerResponse.LeadersElected;
import io.millrace.metadata.command.ControllerResponse.PartitionsCreated;
import io.millrace.metadata.command.ControllerResponse.PartitionsReassigned;
import io.millrace.metadata.command.ControllerResponse.ProducerIds;
import io.millrace.metadata.command.ControllerResponse.QuotasAltered;
import io.millrace.metadata.command.ControllerResponse.ReassignedPartition;
import io.millrace.metadata.command.ControllerResponse.Refused;
import io.millrace.metadata.command.ControllerResponse.ScramAltered;
import io.millrace.metadata.command.ControllerResponse.ShutdownProgress;
import io.millrace.metadata.command.ControllerResponse.TopicsCreated;
import io.millrace.metadata.command.ControllerResponse.TopicsDeleted;
import io.millrace.metadata.command.LinkCommand;
import io.millrace.metadata.command.LoginCommand;
import io.millrace.metadata.command.NodeCommand;
import io.millrace.metadata.command.NodeCommand.ActivateNode;
import io.millrace.metadata.command.NodeCommand.AllocateNodeId;
import io.millrace.metadata.command.NodeCommand.FenceNode;
import io.millrace.metadata.command.NodeCommand.RegisterNode;
import io.millrace.metadata.command.NodeCommand.ResignNode;
import io.millrace.metadata.command.NodeCommand.UnregisterNode;
import io.millrace.metadata.command.ReplicaCommand;
import io.millrace.metadata.command.ReplicaCommand.AlterIsr;
import io.millrace.metadata.command.ReplicaCommand.ElectLeaders;
import io.millrace.metadata.command.ReplicaCommand.Election;
import io.millrace.metadata.command.ReplicaCommand.IsrChange;
import io.millrace.metadata.command.ReplicaCommand.IsrMember;
import io.millrace.metadata.command.ReplicaCommand.MoveReplicas;
import io.millrace.metadata.command.ReplicaCommand.ReassignPartitions;
import io.millrace.metadata.command.ReplicaCommand.Reassignment;
import io.millrace.metadata.command.ReplicaCommand.ReplicaChange;
import io.millrace.metadata.command.ReplicaCommand.ReportLostReplicas;
import io.millrace.metadata.command.ReplicaCommand.ReportReturnedReplicas;
import io.millrace.metadata.command.ReplicaCommand.ResetCorruptReplicas;
import io.millrace.metadata.command.ReplicaCommand.ReturnedReplica;
import io.millrace.metadata.command.StoreCommand;
import io.millrace.metadata.command.TokenCommand;
import io.millrace.metadata.command.TopicCommand;
import io.millrace.metadata.command.TopicCommand.AddDeadLetterSources;
import io.millrace.metadata.command.TopicCommand.Assignment;
import io.millrace.metadata.command.TopicCommand.CreatePartitions;
import io.millrace.metadata.command.TopicCommand.CreateTopics;
import io.millrace.metadata.command.TopicCommand.CreationDefaults;
import io.millrace.metadata.command.TopicCommand.DeleteTopics;
import io.millrace.metadata.command.TopicCommand.NewPartitions;
import io.millrace.metadata.command.TopicCommand.NewTopic;
import io.millrace.metadata.command.TopicCommand.ReportScannedDeadLetters;
import io.millrace.metadata.command.TopicCommand.TopicRef;
import io.millrace.metadata.command.UndoCommand;
import io.millrace.metadata.command.codec.ControllerCommandCodec;
import io.millrace.metadata.command.codec.ControllerResponseCodec;
import io.millrace.metadata.image.AccessControlMode;
import io.millrace.metadata.image.ConfigResource;
import io.millrace.metadata.image.DeadLetterSource;
import io.millrace.metadata.image.DeadLetterSources;
import io.millrace.metadata.image.DelegationToken;
import io.millrace.metadata.image.Deletion;
import io.millrace.metadata.image.Endpoint;
import io.millrace.metadata.image.LinkSamples;
import io.millrace.metadata.image.ManifestSummary;
import io.millrace.metadata.image.MetadataRecord;
import io.millrace.metadata.image.MirrorPartition;
import io.millrace.metadata.image.ObjectId;
import io.millrace.metadata.image.ObjectRef;
import io.millrace.metadata.image.PartitionState;
import io.millrace.metadata.image.QuotaEntity;
import io.millrace.metadata.image.ReplicaMove;
import io.millrace.metadata.image.ScramCredential;
import io.millrace.metadata.image.ScramUser;
import io.millrace.metadata.image.StoreClock;
import io.millrace.metadata.image.Topic;
import io.millrace.metadata.image.TopicLock;
import io.millrace.metadata.image.TopicPartitionRef;
import io.millrace.metadata.layout.UnreadableRecordException;
import io.millrace.model.OffsetRange;
import io.millrace.model.PartitionId;
import io.millrace.model.Seeds;
import io.millrace.model.Split;
import io.millrace.model.access.Acl;
import io.millrace.model.access.Acl.Permission;
import io.millrace.model.access.AclFilter;
import io.millrace.model.access.AclFilter.Names;
import io.millrace.model.access.Operation;
import io.millrace.model.access.ResourcePattern;
import io.millrace.model.access.ResourceType;
import io.millrace.model.link.LinkRequest;
import io.millrace.model.link.MirrorState;
import io.millrace.model.owner.OwnedObject;
import io.millrace.model.owner.OwnerChange;
import io.millrace.model.owner.Ownership;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Encodes and decodes every command and response, and decodes random bytes.
@Tag("seeds")
class ControllerCommandCodecTest {

    private static final Uuid ID = new Uuid(0x0102030405060708L, -2);
    private static final PartitionId ORDERS_3 = new PartitionId(ID, 3);
    private static final TopicPartitionRef BILLS_0 = new TopicPartitionRef("bills", 0);
    private static final PartitionState STATE =
            new PartitionState(List.of(1, 2, 300), List.of(2), List.of(1), PartitionState.NO_LEADER, 7, 9);
    private static final PartitionState REASSIGNING =
            new PartitionState(List.of(4, 1), List.of(1), List.of(), 1, 7, 9, new ReplicaMove(List.of(1), List.of(1)));
    private static final ConfigResource ORDERS = ConfigResource.topic("orders");

    private static final ScramUser ADA = new ScramUser("ada", "SCRAM-SHA-256");

    private static final QuotaEntity ADA_WITH_ANY_CLIENT_ID = QuotaEntity.ofClient("ada", QuotaEntity.DEFAULT);
    private static final Acl ADA_MAY_READ_ORDERS = new Acl(
            ResourcePattern.startingWith(ResourceType.TOPIC, "orders"),
            "User:ada",
            "::1",
            Operation.READ,
            Permission.ALLOW);

    private static final List<ControllerCommand> COMMANDS = List.of(
            new CreateCluster("größer"),
            new AllocateNodeId(ID),
            new RegisterNode(3, ID, Uuid.ONE_UUID, "a", List.of(new Endpoint("CLUSTER", "::1", 9093, "SSL")), true),
            new RegisterNode(3, ID, Uuid.ONE_UUID, "a", List.of(), false).withPageCacheDefault(true),
            new ActivateNode(3, ID),
            new NodeCommand.ReportHeap(3, ID, 8L << 30),
            new NodeCommand.DemoteNode(3, ID, "it is slow"),
            new NodeCommand.ReinstateNode(3, ID),
            new FenceNode(3, ID, "it was not heard of"),
            new ResignNode(3, ID, true),
            new ResignNode(3, ID, false),
            new UnregisterNode(3),
            new AlterIsr(
                    1,
                    List.of(new IsrChange(ORDERS_3, 4, 5, List.of(new IsrMember(1, -1), new IsrMember(2, 1L << 62))))),
            new ResetCorruptReplicas(2, List.of(ORDERS_3, new PartitionId(ID, 4))),
            new ReplicaCommand.RequestComparison(List.of(new ReplicaCommand.DisputedEpoch(ORDERS_3, 7))),
            new ReplicaCommand.ElectByLogs(
                    List.of(new ReplicaCommand.ComparedLogs(ORDERS_3, 7, 1, true, List.of(2), List.of(3, 4)))),
            new ReportLostReplicas(2, ID, List.of(ORDERS_3, new PartitionId(ID, 4))),
            new ReportReturnedReplicas(2, ID, List.of(new ReturnedReplica(ORDERS_3, 5))),
            new ElectLeaders(Election.PREFERRED, null),
            new ElectLeaders(Election.UNCLEAN, List.of(BILLS_0, new TopicPartitionRef("bills", -1))),
            new ReassignPartitions(
                    List.of(new Reassignment(BILLS_0, List.of(3, 1)), new Reassignment(BILLS_0, null)), false),
            new MoveReplicas(List.of(new ReplicaChange(BILLS_0, List.of(1), List.of(1, 2, 3)))),
            new SetVoters(List.of(1, 2, 3)),
            new HashImage(),
            new CreateTopics(
                    List.of(new NewTopic(
                            "orders",
                            ID,
                            -1,
                            3,
                            List.of(new Assignment(0, List.of(1, 2))),
                            List.of(new ConfigEntry("a", "b"), new ConfigEntry("c", null)))),
                    new CreationDefaults(4, -1),
                    -77,
                    true),
            new DeleteTopics(List.of(new TopicRef.ByName("orders"), new TopicRef.ById(ID))),
            new CreatePartitions(
                    List.of(
                            new NewPartitions("orders", 5, null),
                            new NewPartitions("bills", 2, List.of(List.of(1, 2), List.of()))),
                    9,
                    false),
            new AlterConfigs(
                    List.of(new ConfigEdits(
                            ORDERS,
                            List.of(new ConfigEdit("a", Op.APPEND, "x"), new ConfigEdit("b", Op.DELETE, null)))),
                    true),
            new ReplaceConfigs(
                    List.of(new NewConfigs(ConfigResource.ALL_BROKERS, List.of(new ConfigEntry("a", "")))), false),
            new AllocateProducerIds(3),
            new UpdateFeatures(List.of(new FeatureUpdate("millrace.version", 2, UpgradeType.UPGRADE)), true),
            new AlterScramCredentials(List.of(
                    new ScramChange(ADA, new ScramCredential("c2FsdA==", "c3RvcmVk", "c2VydmVy", 4096)),
                    new ScramChange(ADA, null))),
            new AlterQuotas(
                    List.of(new QuotaChange(
                            ADA_WITH_ANY_CLIENT_ID,
                            List.of(
                                    new QuotaEdit("producer_byte_rate", 0.5),
                                    new QuotaEdit("consumer_byte_rate", null)))),
                    true),
            new SetExceededDiskQuotas(List.of("acme.", "b-")),
            new CreateAcls(List.of(new NewAcl(ID, ADA_MAY_READ_ORDERS))),
            new DeleteAcls(List.of(
                    new AclFilter(null, null, Names.ANY, null, null, null, null),
                    new AclFilter(
                            ResourceType.TOPIC,
                            "orders",
                            Names.MATCHING,
                            "User:ada",
                            "*",
                            Operation.READ,
                            Permission.DENY))),
            new CreateDelegationToken(
                    ID, "User:ada", true, "User:bob", List.of("User:cleo"), new TokenLifetime(Long.MAX_VALUE, 1)),
            new RenewDelegationToken(ID, "User:ada", Long.MAX_VALUE),
            new ExpireDelegationToken(ID, "User:ada", -1),
            new DeleteExpiredTokens(),
            new LoginCommand.CreateTokenWithGroups(
                    new CreateDelegationToken(ID, "User:a", false, "User:b", List.of(), new TokenLifetime(2, 1)),
                    List.of("Group:c"),
                    ID),
            new LoginCommand.AddOwnerGroups("User:a", List.of("Group:c")),
            new LoginCommand.RevokeSession(ID, 5),
            new TokenCommand.AnnounceToken(ID, Uuid.ZERO_UUID, List.of(1)),
            new TokenCommand.SwitchToken(
                    ID, List.of(1, 2), List.of(new TokenCommand.ResealedLink(ID, "a", "b")), null, true),
            new AccessCommand.SetAccessControl(AccessControlMode.WITH_ADMIN),
            new StoreCommand.FollowUsers(List.of("ann"), List.of(new MetadataRecord.UserFollowed("ann"))),
            new ConfigCommand.SetOwners(List.of(
                    new OwnerChange(OwnedObject.topic("a"), "", new Ownership("o", "f", List.of("s"))),
                    new OwnerChange(OwnedObject.subject("b"), "o", null))),
            new AddDeadLetterSources("dlq.a", List.of(), null),
            new AddDeadLetterSources(
                    "dlq.a",
                    List.of(new DeadLetterSource(DeadLetterSource.Kind.CONSUMED, "a", "orders", ID, "orders.eu")),
                    new CreateTopics(
                            List.of(TestController.topic("dlq.a", 1, 1)), new CreationDefaults(1, -1), 7, false)),
            new ReportScannedDeadLetters(ID, 3, List.of("orders")),
            new StoreCommand.AdvanceStoreClock(new StoreClock(3, 2, 1)),
            new StoreCommand.AdvanceStoreClockFrom(5, 4, new StoreClock(3, 2, 1)),
            new StoreCommand.CompleteRestore(),
            new StoreCommand.SkipIds(1, 2, 3),
            new StoreCommand.AdoptTopics(List.of(new MetadataRecord.TopicTombstone(ID))),
            new StoreCommand.CompleteRecovery(7),
            new UndoCommand.SetLocks(List.of(new TopicLock(ID, 1, ID, 2, true)), true),
            new TopicCommand.ChangeSplit(
                    Uuid.ONE_UUID, 7, Split.open(1, 2, 6, 99).with(Split.State.SEALED, 1L << 40)),
            new CreatePartitions(
                    List.of(new NewPartitions("a", 4, null, true), new NewPartitions("b", 3, null)), 1, false),
            new UndoCommand.RecordDeletions(List.of(new Deletion(
                    Deletion.Kind.TOPIC,
                    ID,
                    "t",
                    ID,
                    1,
                    2,
                    new Deletion.Saved(3, 4, 1, new TreeMap<>(), List.of("g"), List.of(), false, "p", "q")))),
            new UndoCommand.ReplaceTopic(
                    new TopicCommand.CreateTopics(List.of(), new TopicCommand.CreationDefaults(1, 2), 3, false),
                    List.of(new TopicLock(ID, 1, ID, 2, true)),
                    List.of(new MetadataRecord.ViewDeleted(ID))),
            new TopicCommand.ReserveTopic(
                    new TopicCommand.CreateTopics(List.of(), new TopicCommand.CreationDefaults(1, 2), 3, false)),
            new TopicCommand.FillTopic(ID, List.of(new MetadataRecord.TopicCreated(ID, "orders"))),
            new LinkCommand.CreateLink(LinkSamples.LINK),
            new LinkCommand.AlterLink(ID, LinkSamples.SPEC, "s", new TreeMap<>()),
            new LinkCommand.PauseLink(ID),
            new LinkCommand.ReplaceSource(ID, "restored"),
            new LinkCommand.FollowDeadLetters(ID, LinkSamples.ID, DeadLetterSources.AUTOMATIC),
            new LinkCommand.ResumeLink(ID, List.of(ID), LinkRequest.Repair.TRUNCATE),
            new LinkCommand.SetForwarding(ID, true),
            new LinkCommand.DeleteLink(ID),
            new LinkCommand.FollowSource(
                    ID,
                    List.of(new LinkCommand.SourceTopic(
                            ID, "t", LinkSamples.ORIGIN, 2, TopicSettings.WITHOUT_RETENTION, List.of())),
                    new TopicCommand.CreationDefaults(1, 3)),
            new LinkCommand.CopyAcls(
                    ID,
                    List.of(new Acl(
                            ResourcePattern.of(ResourceType.TOPIC, "t"),
                            "User:a",
                            "*",
                            Operation.READ,
                            Acl.Permission.ALLOW))),
            new LinkCommand.BeginPromotion(ID, List.of(ID), 5, true),
            new LinkCommand.AdvancePromotion(ID, 2, 3, MirrorState.HOLDING),
            new LinkCommand.RollBackPromotion(ID, 2, "r"),
            new LinkCommand.FailOver(ID, List.of(ID), true),
            new LinkCommand.Reverse(
                    ID, List.of(new LinkCommand.ReversedTopic(ID, LinkSamples.ORIGIN, List.of(LinkSamples.FORK)))),
            new LinkCommand.AdvanceRewind(
                    ID,
                    LinkSamples.ID,
                    MirrorState.SAVING,
                    MirrorState.ARCHIVING,
                    new LinkCommand.Creation(ID, 2, new TopicCommand.CreationDefaults(1, 3))),
            new LinkCommand.UpdateMirrorPartitions(List.of(new LinkCommand.PartitionUpdate(
                    LinkSamples.PARTITION, 1, 2, MirrorPartition.NEW, LinkSamples.STATE))),
            new LinkCommand.SetExports(new TreeMap<>(Map.of(ID, LinkSamples.EXPORT))),
            new LinkCommand.Unfence(List.of(ID)),
            new StoreCommand.FollowTopics(List.of(new MetadataRecord.TopicTombstone(ID))),
            new StoreCommand.UpdateRemoteLogs(
                    1,
                    List.of(
                            new StoreCommand.RemoteLogChange(new PartitionId(ID, 0), 3, 5, null),
                            new StoreCommand.RemoteLogChange(
                                    new PartitionId(ID, 1), 3, 5, new StoreCommand.Replacement(1, null)),
                            new StoreCommand.RemoteLogChange(
                                    new PartitionId(ID, 2),
                                    3,
                                    5,
                                    new StoreCommand.Replacement(
                                            1,
                                            new ManifestSummary(
                                                    new ObjectRef(new ObjectId(3, -1), 100, 7),
                                                    new OffsetRange(4, 10),
                                                    3,
                                                    1,
                                                    50,
                                                    new ManifestSummary.Oldest(10, 50, 20),
                                                    new ManifestSummary.Compaction(4, 50, 20, 30)))))));

    private static final List<ControllerResponse> RESPONSES = List.of(
            new Refused(Errors.NOT_CONTROLLER, "There is none."),
            new Done(),
            new AclsDeleted(List.of(List.of(ADA_MAY_READ_ORDERS), List.of())),
            new AssignedNodeId(4),
            new ShutdownProgress(12),
            new IsrAltered(List.of(
                    new AlteredIsr(ORDERS_3, Errors.NONE, STATE),
                    new AlteredIsr(ORDERS_3, Errors.UNKNOWN_TOPIC_ID, null))),
            new IsrAltered(List.of(
                    new AlteredIsr(ORDERS_3, Errors.NONE, STATE),
                    new AlteredIsr(ORDERS_3, Errors.NONE, REASSIGNING),
                    new AlteredIsr(ORDERS_3, Errors.UNKNOWN_TOPIC_ID, null))),
            new PartitionsReassigned(List.of(new ReassignedPartition(BILLS_0, Errors.INVALID_REQUEST, "no"))),
            new LeadersElected(List.of(
                    new ElectedLeader(BILLS_0, Errors.NONE, null),
                    new ElectedLeader(BILLS_0, Errors.ELECTION_NOT_NEEDED, "It leads already."))),
            new TopicsCreated(List.of(
                    new CreatedTopic(
                            "orders",
                            Errors.NONE,
                            null,
                            new Topic("orders", ID, List.of(STATE, STATE)),
                            Map.of("a", "b", "c", "d")),
                    new CreatedTopic("bills", Errors.TOPIC_ALREADY_EXISTS, "It is there.", null, Map.of()))),
            new TopicsDeleted(List.of(new DeletedTopic(null, ID, Errors.UNKNOWN_TOPIC_ID, "no"))),
            new PartitionsCreated(List.of(new GrownTopic("orders", Errors.INVALID_PARTITIONS, "no"))),
            new ConfigsAltered(List.of(new AlteredConfigs(ORDERS, Errors.INVALID_CONFIG, "no"))),
            new ScramAltered(List.of(
                    new AlteredScram("ada", Errors.NONE, null),
                    new AlteredScram("bob", Errors.RESOURCE_NOT_FOUND, "no"))),
            new QuotasAltered(List.of(new AlteredQuotas(ADA_WITH_ANY_CLIENT_ID, Errors.INVALID_REQUEST, "no"))),
            new DelegationTokenChanged(new DelegationToken(
                    ID, "User:bob", "User:ada", List.of("User:cleo"), new DelegationToken.Times(1, 2, Long.MAX_VALUE))),
            new ProducerIds(Long.MAX_VALUE, 1000));

    @Test
    void everyCommandIsDecodedAsEncoded() {
        for (var command : COMMANDS) assertEquals(command, decodeCommand(ControllerCommandCodec.encode(command)));
        assertEquals(kinds(ControllerCommand.class), kinds(COMMANDS), "every command is here");
    }

    /// A controller of an older release reads version 1 only. It must still register nodes during an upgrade.
    @Test
    void aCommandIsSentInTheOldVersionUnlessItNeedsTheNewOne() {
        var register = new RegisterNode(3, ID, Uuid.ONE_UUID, "a", List.of(), false);
        assertEquals(1, ControllerCommandCodec.encode(register)[1]);
        assertEquals(2, ControllerCommandCodec.encode(register.withPageCacheDefault(true))[1]);
        var complete = new RegisterNode(3, ID, Uuid.ONE_UUID, "a", List.of(), true);
        assertEquals(1, ControllerCommandCodec.encode(complete.withPageCacheDefault(true))[1]);
        assertEquals(1, ControllerCommandCodec.encode(new HashImage())[1]);
    }

    /// The leader of a release without reassignments reads the first one only.
    @Test
    void anIsrChangeHasAnotherTypeDuringAReassignment() {
        var altered = new AlteredIsr(ORDERS_3, Errors.NONE, STATE);
        assertEquals(5, ControllerResponseCodec.encode(new IsrAltered(List.of(altered)))[0]);
        var reassigning = new AlteredIsr(ORDERS_3, Errors.NONE, REASSIGNING);
        assertEquals(12, ControllerResponseCodec.encode(new IsrAltered(List.of(altered, reassigning)))[0]);
    }

    @Test
    void everyResponseIsDecodedAsEncoded() {
        for (var response : RESPONSES) assertEquals(response, decodeResponse(ControllerResponseCodec.encode(response)));
        assertEquals(kinds(ControllerResponse.class), kinds(RESPONSES), "every answer is here");
    }

    @Test
    void aNewerVersionIsRejected() {
        byte[] bytes = ControllerCommandCodec.encode(new HashImage());
        bytes[1] = 4;
        assertEquals(
                "a command to the controller of type 11 has version 4; this release reads up to version 3",
                assertThrows(UnreadableRecordException.class, () -> decodeCommand(bytes))
                        .getMessage());
        byte[] unknown = ControllerResponseCodec.encode(new Done());
        unknown[0] = 99;
        assertEquals(
                "a response of the controller has the unknown type 99; it may have been sent by a newer release",
                assertThrows(UnreadableRecordException.class, () -> decodeResponse(unknown))
                        .getMessage());
    }

    @Test
    void randomBytesAreDecodedOrRejected() {
        long seed = Seeds.any();
        var random = new Random(seed);
        for (int round = 0; round < Seeds.count(30_000); round++) {
            var command = ControllerCommandCodec.encode(COMMANDS.get(random.nextInt(COMMANDS.size())));
            readOrRefused(spoilt(command, random), ControllerCommandCodecTest::decodeCommand, seed);
            var response = ControllerResponseCodec.encode(RESPONSES.get(random.nextInt(RESPONSES.size())));
            readOrRefused(spoilt(response, random), ControllerCommandCodecTest::decodeResponse, seed);
        }
    }

    private static byte[] spoilt(byte[] good, Random random) {
        byte[] bytes = random.nextInt(3) == 0 ? Arrays.copyOf(good, random.nextInt(good.length)) : good;
        for (int i = 0; i <= random.nextInt(3) && bytes.length > 0; i++) {
            bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
        }
        return bytes;
    }

    private static void readOrRefused(byte[] bytes, Function<byte[], Object> read, long seed) {
        try {
            var _ = read.apply(bytes);
        } catch (UnreadableRecordException e) {
            // rejected, as expected
        } catch (RuntimeException e) {
            throw new AssertionError("seed " + seed, e);
        }
    }

    private static Set<Class<?>> kinds(Class<?> sealed) {
        return Arrays.stream(sealed.getPermittedSubclasses())
                .flatMap(type -> type.isSealed() ? kinds(type).stream() : Stream.of(type))
                .collect(Collectors.toSet());
    }

    private static Set<Class<?>> kinds(List<?> values) {
        return values.stream().map(Object::getClass).collect(Collectors.toSet());
    }

    private static ControllerCommand decodeCommand(byte[] bytes) {
        return ControllerCommandCodec.decode(ByteBuffer.wrap(bytes));
    }

    private static ControllerResponse decodeResponse(byte[] bytes) {
        return ControllerResponseCodec.decode(ByteBuffer.wrap(bytes));
    }
}
