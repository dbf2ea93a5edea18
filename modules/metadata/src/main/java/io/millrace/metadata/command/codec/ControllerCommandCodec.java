package io.millrace.metadata.command.codec;

import io.millrace.metadata.command.AccessCommand;
import io.millrace.metadata.command.AccessCommand.AlterQuotas;
import io.millrace.metadata.command.AccessCommand.AlterScramCredentials;
import io.millrace.metadata.command.AccessCommand.CreateAcls;
import io.millrace.metadata.command.AccessCommand.CreateDelegationToken;
import io.millrace.metadata.command.AccessCommand.DeleteAcls;
import io.millrace.metadata.command.AccessCommand.DeleteExpiredTokens;
import io.millrace.metadata.command.AccessCommand.ExpireDelegationToken;
import io.millrace.metadata.command.AccessCommand.RenewDelegationToken;
import io.millrace.metadata.command.AccessCommand.SetExceededDiskQuotas;
import io.millrace.metadata.command.ClusterCommand.AllocateProducerIds;
import io.millrace.metadata.command.ClusterCommand.CreateCluster;
import io.millrace.metadata.command.ClusterCommand.HashImage;
import io.millrace.metadata.command.ClusterCommand.SetVoters;
import io.millrace.metadata.command.ClusterCommand.UpdateFeatures;
import io.millrace.metadata.command.ConfigCommand;
import io.millrace.metadata.command.ConfigCommand.AlterConfigs;
import io.millrace.metadata.command.ConfigCommand.ReplaceConfigs;
import io.millrace.metadata.command.ControllerCommand;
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
import io.millrace.metadata.command.ReplicaCommand.ElectByLogs;
import io.millrace.metadata.command.ReplicaCommand.ElectLeaders;
import io.millrace.metadata.command.ReplicaCommand.MoveReplicas;
import io.millrace.metadata.command.ReplicaCommand.ReassignPartitions;
import io.millrace.metadata.command.ReplicaCommand.ReportLostReplicas;
import io.millrace.metadata.command.ReplicaCommand.ReportReturnedReplicas;
import io.millrace.metadata.command.ReplicaCommand.RequestComparison;
import io.millrace.metadata.command.ReplicaCommand.ResetCorruptReplicas;
import io.millrace.metadata.command.StoreCommand;
import io.millrace.metadata.command.StoreCommand.AdvanceStoreClock;
import io.millrace.metadata.command.StoreCommand.UpdateRemoteLogs;
import io.millrace.metadata.command.TokenCommand;
import io.millrace.metadata.command.TopicCommand;
import io.millrace.metadata.command.TopicCommand.AddDeadLetterSources;
import io.millrace.metadata.command.TopicCommand.CreatePartitions;
import io.millrace.metadata.command.TopicCommand.CreateTopics;
import io.millrace.metadata.command.TopicCommand.CreationDefaults;
import io.millrace.metadata.command.TopicCommand.DeleteTopics;
import io.millrace.metadata.command.TopicCommand.ReportScannedDeadLetters;
import io.millrace.metadata.command.UndoCommand;
import io.millrace.metadata.image.AccessControlMode;
import io.millrace.metadata.image.AclCodec;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.Deletion;
import io.millrace.metadata.image.MetadataRecordCodec;
import io.millrace.metadata.image.OwnerCodec;
import io.millrace.metadata.image.ProvenanceCodec;
import io.millrace.metadata.image.RemoteLogCodec;
import io.millrace.metadata.image.TopicLock;
import io.millrace.metadata.image.ValueCodecs;
import io.millrace.metadata.layout.FieldReader;
import io.millrace.metadata.layout.FieldWriter;
import io.millrace.metadata.layout.VersionedMessage;
import java.nio.ByteBuffer;

/// Encodes commands that a node sends to the controller.
///
/// A command is its type, its version, the length of its body, and its body. Nodes of different releases
/// communicate, so the layout of a version never changes: a new field needs a new version. Commands without a
/// value in the new field are sent in the old version, which controllers of older releases read.
///
/// Version 2 has [RegisterNode#isPageCacheDefault], and version 3 [RegisterNode#roles].
public final class ControllerCommandCodec {

    private static final VersionedMessage ENVELOPE = new VersionedMessage("a command to the controller", 3);

    private ControllerCommandCodec() {}

    /// @throws IllegalArgumentException when a text cannot be encoded as UTF-8
    public static byte[] encode(ControllerCommand command) {
        var body = new FieldWriter();
        int type = write(command, body);
        return ENVELOPE.encode(type, version(command), body);
    }

    private static int version(ControllerCommand command) {
        if (command instanceof RegisterNode register && register.roles() != null) return 3;
        return needsVersion2(command) ? 2 : 1;
    }

    /// Decodes a command from all of `bytes`, from position to limit.
    ///
    /// @throws UnreadableRecordException when the bytes are invalid, or were sent by a newer release
    public static ControllerCommand decode(ByteBuffer bytes) {
        return ENVELOPE.decode(bytes, ControllerCommandCodec::read);
    }

    /// The feature level of a cluster that a controller has to support in order to read the command. Controllers
    /// of older releases close the connection over which it comes.
    ///
    /// The switch names every command, and has no default and no case for a whole group such as [LinkCommand].
    /// So a new command does not compile until it has a level.
    public static ClusterLevel requiredLevel(ControllerCommand command) {
        return switch (command) {
            case ElectLeaders elect when elect.kind() == ReplicaCommand.Election.RECOVERY -> ClusterLevel.RECOVERY;
            case CreatePartitions create when GrowthCommandCodec.asksForOrder(create) -> ClusterLevel.SPLITS;
            case LinkCommand.FollowSource follow when follow.hasSplits() -> ClusterLevel.SPLITS;
            case CreateCluster _, SetVoters _, HashImage _, AllocateProducerIds _ -> ClusterLevel.INITIAL;
            case AllocateNodeId _, RegisterNode _, ActivateNode _, FenceNode _, ResignNode _, UnregisterNode _ ->
                ClusterLevel.INITIAL;
            case AlterIsr _, ElectLeaders _, ResetCorruptReplicas _ -> ClusterLevel.INITIAL;
            case CreateTopics _, DeleteTopics _, CreatePartitions _, AlterConfigs _, ReplaceConfigs _ ->
                ClusterLevel.INITIAL;
            case ReassignPartitions _, MoveReplicas _, UpdateFeatures _ -> ClusterLevel.REASSIGNMENT;
            case AlterScramCredentials _, AlterQuotas _, CreateAcls _, DeleteAcls _ -> ClusterLevel.USERS;
            case SetExceededDiskQuotas _,
                    CreateDelegationToken _,
                    RenewDelegationToken _,
                    ExpireDelegationToken _,
                    DeleteExpiredTokens _ -> ClusterLevel.MULTI_TENANCY;
            case ReportLostReplicas _, ReportReturnedReplicas _ -> ClusterLevel.LOG_DIRECTORIES;
            case AddDeadLetterSources _, ReportScannedDeadLetters _ -> ClusterLevel.PROVENANCE;
            case UpdateRemoteLogs _,
                    AdvanceStoreClock _,
                    StoreCommand.CompleteRestore _,
                    StoreCommand.FollowTopics _,
                    StoreCommand.AdoptTopics _,
                    StoreCommand.CompleteRecovery _,
                    StoreCommand.SkipIds _ -> ClusterLevel.OBJECT_STORAGE;
            case LinkCommand.CreateLink _,
                    LinkCommand.AlterLink _,
                    LinkCommand.ReplaceSource _,
                    LinkCommand.PauseLink _,
                    LinkCommand.ResumeLink _,
                    LinkCommand.SetForwarding _,
                    LinkCommand.DeleteLink _,
                    LinkCommand.FollowSource _,
                    LinkCommand.FollowDeadLetters _,
                    LinkCommand.CopyAcls _,
                    LinkCommand.BeginPromotion _,
                    LinkCommand.AdvancePromotion _,
                    LinkCommand.RollBackPromotion _,
                    LinkCommand.FailOver _,
                    LinkCommand.Reverse _,
                    LinkCommand.AdvanceRewind _,
                    LinkCommand.UpdateMirrorPartitions _,
                    LinkCommand.SetExports _,
                    LinkCommand.Unfence _ -> ClusterLevel.LINKS;
            case RequestComparison _, ElectByLogs _ -> ClusterLevel.VERIFIED_REPLICAS;
            case TopicCommand.ReserveTopic _, TopicCommand.FillTopic _ -> ClusterLevel.CONSISTENT_BACKUPS;
            case NodeCommand.ReportHeap _ -> ClusterLevel.LARGE_CLUSTERS;
            case NodeCommand.DemoteNode _, NodeCommand.ReinstateNode _ -> ClusterLevel.DEMOTION;
            case UndoCommand.SetLocks _,
                    UndoCommand.RecordDeletions _,
                    UndoCommand.ReplaceTopic _,
                    ConfigCommand.SetOwners _ -> ClusterLevel.UNDO;
            case TopicCommand.ChangeSplit _ -> ClusterLevel.SPLITS;
            case LoginCommand.CreateTokenWithGroups _, LoginCommand.AddOwnerGroups _, LoginCommand.RevokeSession _ ->
                ClusterLevel.STORED_LOGINS;
            case AccessCommand.SetAccessControl _, StoreCommand.FollowUsers _ -> ClusterLevel.RECORDED_ACCESS;
            case StoreCommand.AdvanceStoreClockFrom _ -> ClusterLevel.CHECKED_STORE_CLOCK;
            case TokenCommand _ -> ClusterLevel.REPLACEABLE_TOKEN;
        };
    }

    /// The durability matters only to a node that may have lost records.
    private static boolean needsVersion2(ControllerCommand command) {
        return command instanceof RegisterNode register && register.isPageCacheDefault() && !register.hasLostNothing();
    }

    /// Returns the command's type id. Type ids are never reused.
    private static int write(ControllerCommand command, FieldWriter out) {
        return switch (command) {
            case CreateCluster(var clusterId) -> {
                out.text(clusterId);
                yield 1;
            }
            case AllocateNodeId(var directoryId) -> {
                out.uuid(directoryId);
                yield 2;
            }
            case RegisterNode register -> {
                out.number(register.id());
                out.uuid(register.incarnation());
                out.uuid(register.directoryId());
                out.text(register.rack());
                out.list(register.endpoints(), endpoint -> ValueCodecs.write(endpoint, out));
                out.flag(register.hasLostNothing());
                out.uuid(register.previousIncarnation());
                if (version(register) >= 2) out.flag(register.isPageCacheDefault());
                if (register.roles() != null) ValueCodecs.write(register.roles(), out);
                yield 3;
            }
            case ActivateNode(int id, var incarnation) -> {
                out.number(id);
                out.uuid(incarnation);
                yield 4;
            }
            case NodeCommand.ReportHeap(int id, var incarnation, long heapBytes) -> {
                out.number(id);
                out.uuid(incarnation);
                out.number(heapBytes);
                yield 80;
            }
            case NodeCommand.DemoteNode(int id, var incarnation, var evidence) -> {
                out.number(id);
                out.uuid(incarnation);
                out.text(evidence);
                yield 81;
            }
            case NodeCommand.ReinstateNode(int id, var incarnation) -> {
                out.number(id);
                out.uuid(incarnation);
                yield 82;
            }
            case FenceNode(int id, var incarnation, var reason) -> {
                out.number(id);
                out.uuid(incarnation);
                out.text(reason);
                yield 5;
            }
            case ResignNode(int id, var incarnation, boolean isStopping) -> {
                out.number(id);
                out.uuid(incarnation);
                yield isStopping ? 6 : 19;
            }
            case UnregisterNode(int id, var _) -> {
                out.number(id);
                yield 7;
            }
            case AlterIsr(int leader, var partitions) -> {
                out.number(leader);
                out.list(partitions, change -> CommandValueCodecs.write(change, out));
                yield 8;
            }
            case ElectLeaders(var kind, var partitions, var _) -> {
                CommandValueCodecs.write(kind, out);
                out.optional(partitions, list -> out.list(list, partition -> ValueCodecs.write(partition, out)));
                yield 9;
            }
            case RequestComparison(var partitions) -> {
                out.list(partitions, disputed -> CommandValueCodecs.write(disputed, out));
                yield 34;
            }
            case ElectByLogs(var partitions) -> {
                out.list(partitions, compared -> CommandValueCodecs.write(compared, out));
                yield 35;
            }
            case SetVoters(var voters) -> {
                ValueCodecs.ids(voters, out);
                yield 10;
            }
            case HashImage() -> 11;
            case TopicCommand.ReserveTopic(var creation) -> {
                writeCreation(creation, out);
                yield 70;
            }
            case TopicCommand.FillTopic(var topic, var source) -> {
                out.uuid(topic);
                out.bytes(ByteBuffer.wrap(MetadataRecordCodec.encode(source)));
                yield 71;
            }
            case UndoCommand.SetLocks(var locks, boolean areHeld) -> {
                out.list(locks, lock -> lock.write(out));
                out.flag(areHeld);
                yield 85;
            }
            case UndoCommand.RecordDeletions(var deletions) -> {
                out.list(deletions, deletion -> deletion.write(out));
                yield 86;
            }
            case UndoCommand.ReplaceTopic(var creation, var locks, var related) -> {
                writeCreation(creation, out);
                out.list(locks, lock -> lock.write(out));
                out.bytes(ByteBuffer.wrap(MetadataRecordCodec.encode(related)));
                yield 84;
            }
            case CreateTopics create -> {
                writeCreation(create, out);
                yield 12;
            }
            case AddDeadLetterSources(var topic, var sources, var creation) -> {
                out.text(topic);
                out.list(sources, source -> ProvenanceCodec.write(source, out));
                out.optional(creation, create -> writeCreation(create, out));
                yield 40;
            }
            case ReportScannedDeadLetters(var topic, int partition, var claimed) -> {
                out.uuid(topic);
                out.number(partition);
                out.list(claimed, out::text);
                yield 41;
            }
            case UpdateRemoteLogs(int leader, var changes) -> {
                out.number(leader);
                out.list(changes, change -> CommandValueCodecs.write(change, out));
                yield 42;
            }
            case AdvanceStoreClock(var clock) -> {
                RemoteLogCodec.write(clock, out);
                yield 43;
            }
            case StoreCommand.AdvanceStoreClockFrom(long forkId, long index, var clock) -> {
                out.number(forkId);
                out.number(index);
                RemoteLogCodec.write(clock, out);
                yield 92;
            }
            case StoreCommand.CompleteRestore() -> 44;
            case StoreCommand.FollowUsers(var users, var source) -> {
                out.list(users, out::text);
                out.bytes(ByteBuffer.wrap(MetadataRecordCodec.encode(source)));
                yield 94;
            }
            case StoreCommand.FollowTopics(var source) -> {
                out.bytes(ByteBuffer.wrap(MetadataRecordCodec.encode(source)));
                yield 45;
            }
            case StoreCommand.AdoptTopics(var source) -> {
                out.bytes(ByteBuffer.wrap(MetadataRecordCodec.encode(source)));
                yield 46;
            }
            case StoreCommand.CompleteRecovery(long clockMs) -> {
                out.number(clockMs);
                yield 47;
            }
            case StoreCommand.SkipIds(int node, long nextProducerId, long wallMs) -> {
                out.number(node);
                out.number(nextProducerId);
                out.number(wallMs);
                yield 72;
            }
            case LinkCommand link -> LinkCommandCodec.write(link, out);
            case DeleteTopics(var topics) -> {
                out.list(topics, topic -> CommandValueCodecs.write(topic, out));
                yield 13;
            }
            case CreatePartitions create -> GrowthCommandCodec.write(create, out);
            case TopicCommand.ChangeSplit change -> GrowthCommandCodec.write(change, out);
            case AlterConfigs(var resources, boolean validateOnly) -> {
                out.list(resources, edits -> CommandValueCodecs.write(edits, out));
                out.flag(validateOnly);
                yield 15;
            }
            case ReplaceConfigs(var resources, boolean validateOnly) -> {
                out.list(resources, configs -> CommandValueCodecs.write(configs, out));
                out.flag(validateOnly);
                yield 16;
            }
            case AllocateProducerIds(int node) -> {
                out.number(node);
                yield 17;
            }
            case ResetCorruptReplicas(int node, var partitions) -> {
                out.number(node);
                out.list(partitions, partition -> ValueCodecs.write(partition, out));
                yield 18;
            }
            case ReportLostReplicas(int node, var incarnation, var partitions) -> {
                out.number(node);
                out.uuid(incarnation);
                out.list(partitions, partition -> ValueCodecs.write(partition, out));
                yield 32;
            }
            case ReportReturnedReplicas(int node, var incarnation, var replicas) -> {
                out.number(node);
                out.uuid(incarnation);
                out.list(replicas, replica -> CommandValueCodecs.write(replica, out));
                yield 33;
            }
            case ReassignPartitions(var partitions, boolean mayChangeFactor) -> {
                out.list(partitions, reassignment -> CommandValueCodecs.write(reassignment, out));
                out.flag(mayChangeFactor);
                yield 20;
            }
            case MoveReplicas(var moves) -> {
                out.list(moves, move -> CommandValueCodecs.write(move, out));
                yield 21;
            }
            case UpdateFeatures(var updates, boolean validateOnly, var _) -> {
                out.list(updates, update -> CommandValueCodecs.write(update, out));
                out.flag(validateOnly);
                yield 22;
            }
            case AlterScramCredentials(var changes) -> {
                out.list(changes, change -> CommandValueCodecs.write(change, out));
                yield 23;
            }
            case AlterQuotas(var changes, boolean validateOnly) -> {
                out.list(changes, change -> CommandValueCodecs.write(change, out));
                out.flag(validateOnly);
                yield 24;
            }
            case CreateAcls(var acls) -> {
                out.list(acls, acl -> CommandValueCodecs.write(acl, out));
                yield 25;
            }
            case DeleteAcls(var filters) -> {
                out.list(filters, filter -> AclCodec.write(filter, out));
                yield 26;
            }
            case SetExceededDiskQuotas(var prefixes) -> {
                out.list(prefixes, out::text);
                yield 27;
            }
            case CreateDelegationToken token -> {
                LoginCommandCodec.write(token, out);
                yield 28;
            }
            case AccessCommand.SetAccessControl(var mode) -> {
                mode.write(out);
                yield 93;
            }
            case LoginCommand login -> LoginCommandCodec.write(login, out);
            case TokenCommand token -> TokenCommandCodec.write(token, out);
            case RenewDelegationToken(var id, var client, long periodMs) -> {
                out.uuid(id);
                out.text(client);
                out.number(periodMs);
                yield 29;
            }
            case ExpireDelegationToken(var id, var client, long periodMs) -> {
                out.uuid(id);
                out.text(client);
                out.number(periodMs);
                yield 30;
            }
            case DeleteExpiredTokens() -> 31;
            case ConfigCommand.SetOwners(var changes) -> {
                out.bytes(ByteBuffer.wrap(OwnerCodec.encodeChanges(changes)));
                yield 83;
            }
        };
    }

    private static ControllerCommand read(int type, FieldReader in) {
        if (type >= LinkCommandCodec.FIRST_TYPE && type <= LinkCommandCodec.LAST_TYPE)
            return LinkCommandCodec.read(type, in);
        return switch (type) {
            case 1 -> new CreateCluster(in.text());
            case 2 -> new AllocateNodeId(in.uuid());
            case 3 -> registerNode(in);
            case 4 -> new ActivateNode(in.number(), in.uuid());
            case 80 -> new NodeCommand.ReportHeap(in.number(), in.uuid(), in.longNumber());
            case 81 -> new NodeCommand.DemoteNode(in.number(), in.uuid(), in.text());
            case 82 -> new NodeCommand.ReinstateNode(in.number(), in.uuid());
            case 5 -> new FenceNode(in.number(), in.uuid(), in.text());
            case 6 -> new ResignNode(in.number(), in.uuid(), true);
            case 7 -> new UnregisterNode(in.number());
            case 8 -> new AlterIsr(in.number(), in.list(() -> CommandValueCodecs.isrChange(in)));
            case 9 ->
                new ElectLeaders(
                        CommandValueCodecs.election(in), in.optional(() -> in.list(() -> ValueCodecs.partition(in))));
            case 10 -> new SetVoters(ValueCodecs.ids(in));
            case 11 -> new HashImage();
            case 12 -> createTopics(in);
            case 13 -> new DeleteTopics(in.list(() -> CommandValueCodecs.topicRef(in)));
            case GrowthCommandCodec.CREATE, GrowthCommandCodec.CREATE_IN_ORDER, GrowthCommandCodec.CHANGE_SPLIT ->
                GrowthCommandCodec.read(type, in);
            case 15 -> new AlterConfigs(in.list(() -> CommandValueCodecs.edits(in)), in.flag());
            case 16 -> new ReplaceConfigs(in.list(() -> CommandValueCodecs.newConfigs(in)), in.flag());
            case 17 -> new AllocateProducerIds(in.number());
            case 18 -> new ResetCorruptReplicas(in.number(), in.list(() -> ValueCodecs.partitionId(in)));
            case 19 -> new ResignNode(in.number(), in.uuid(), false);
            case 20 -> new ReassignPartitions(in.list(() -> CommandValueCodecs.reassignment(in)), in.flag());
            case 21 -> new MoveReplicas(in.list(() -> CommandValueCodecs.replicaChange(in)));
            case 22 -> new UpdateFeatures(in.list(() -> CommandValueCodecs.featureUpdate(in)), in.flag());
            case 23 -> new AlterScramCredentials(in.list(() -> CommandValueCodecs.scramChange(in)));
            case 24 -> new AlterQuotas(in.list(() -> CommandValueCodecs.quotaChange(in)), in.flag());
            case 25 -> new CreateAcls(in.list(() -> CommandValueCodecs.newAcl(in)));
            case 26 -> new DeleteAcls(in.list(() -> AclCodec.filter(in)));
            case 27 -> new SetExceededDiskQuotas(in.list(in::text));
            case 28 -> LoginCommandCodec.token(in);
            case 93 -> new AccessCommand.SetAccessControl(AccessControlMode.read(in));
            case 94 -> new StoreCommand.FollowUsers(in.list(in::text), MetadataRecordCodec.decode(in.bytes()));
            case 89, 90, 91 -> LoginCommandCodec.read(type, in);
            case 98 -> new TokenCommand.AnnounceToken(in.uuid(), in.uuid(), in.list(in::number));
            case 99 -> TokenCommandCodec.switchToken(in);
            case 29 -> new RenewDelegationToken(in.uuid(), in.text(), in.longNumber());
            case 30 -> new ExpireDelegationToken(in.uuid(), in.text(), in.longNumber());
            case 31 -> new DeleteExpiredTokens();
            case 83 -> new ConfigCommand.SetOwners(OwnerCodec.decodeChanges(in.bytes()));
            case 32 -> new ReportLostReplicas(in.number(), in.uuid(), in.list(() -> ValueCodecs.partitionId(in)));
            case 33 ->
                new ReportReturnedReplicas(
                        in.number(), in.uuid(), in.list(() -> CommandValueCodecs.returnedReplica(in)));
            case 34 -> new RequestComparison(in.list(() -> CommandValueCodecs.disputedEpoch(in)));
            case 35 -> new ElectByLogs(in.list(() -> CommandValueCodecs.comparedLogs(in)));
            case 42 -> new UpdateRemoteLogs(in.number(), in.list(() -> CommandValueCodecs.remoteLogChange(in)));
            case 43 -> new AdvanceStoreClock(RemoteLogCodec.clock(in));
            case 92 ->
                new StoreCommand.AdvanceStoreClockFrom(in.longNumber(), in.longNumber(), RemoteLogCodec.clock(in));
            case 70 -> new TopicCommand.ReserveTopic(createTopics(in));
            case 71 -> new TopicCommand.FillTopic(in.uuid(), MetadataRecordCodec.decode(in.bytes()));
            case 84 ->
                new UndoCommand.ReplaceTopic(
                        createTopics(in), in.list(() -> TopicLock.read(in)), MetadataRecordCodec.decode(in.bytes()));
            case 85 -> new UndoCommand.SetLocks(in.list(() -> TopicLock.read(in)), in.flag());
            case 86 -> new UndoCommand.RecordDeletions(in.list(() -> Deletion.read(in)));
            case 72 -> new StoreCommand.SkipIds(in.number(), in.longNumber(), in.longNumber());
            case 44 -> new StoreCommand.CompleteRestore();
            case 45 -> new StoreCommand.FollowTopics(MetadataRecordCodec.decode(in.bytes()));
            case 46 -> new StoreCommand.AdoptTopics(MetadataRecordCodec.decode(in.bytes()));
            case 47 -> new StoreCommand.CompleteRecovery(in.longNumber());
            case 40 ->
                new AddDeadLetterSources(
                        in.text(), in.list(() -> ProvenanceCodec.source(in)), in.optional(() -> createTopics(in)));
            case 41 -> new ReportScannedDeadLetters(in.uuid(), in.number(), in.list(in::text));
            default -> throw ENVELOPE.unknownTypeError(type);
        };
    }

    private static RegisterNode registerNode(FieldReader in) {
        int id = in.number();
        var incarnation = in.uuid();
        var directoryId = in.uuid();
        var rack = in.text();
        var endpoints = in.list(() -> ValueCodecs.endpoint(in));
        boolean hasLostNothing = in.flag();
        var previous = in.uuid();
        boolean isPageCacheDefault = !in.isAtEnd() && in.flag(); // version 1 ends here
        var roles = in.isAtEnd() ? null : ValueCodecs.roles(in);
        return new RegisterNode(
                id, incarnation, directoryId, rack, endpoints, hasLostNothing, isPageCacheDefault, previous, roles);
    }

    private static void writeCreation(CreateTopics create, FieldWriter out) {
        out.list(create.topics(), topic -> CommandValueCodecs.write(topic, out));
        out.number(create.defaults().partitions());
        out.number(create.defaults().replicationFactor());
        out.number(create.seed());
        out.flag(create.validateOnly());
    }

    private static CreateTopics createTopics(FieldReader in) {
        return new CreateTopics(
                in.list(() -> CommandValueCodecs.newTopic(in)),
                new CreationDefaults(in.number(), in.number()),
                in.number(),
                in.flag());
    }
}
