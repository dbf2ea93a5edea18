package io.millrace.metadata.controller;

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
import io.millrace.metadata.command.TokenCommand;
import io.millrace.metadata.command.TopicCommand;
import io.millrace.metadata.command.TopicCommand.AddDeadLetterSources;
import io.millrace.metadata.command.TopicCommand.CreatePartitions;
import io.millrace.metadata.command.TopicCommand.CreateTopics;
import io.millrace.metadata.command.TopicCommand.DeleteTopics;
import io.millrace.metadata.command.TopicCommand.ReportScannedDeadLetters;
import io.millrace.metadata.command.UndoCommand;
import io.millrace.metadata.image.ClusterImage;
import java.util.List;

/// The controller's logic: decides which metadata records and which response follow from a command.
///
/// It has no state. The same image, command and time give the same decision on every machine.
public final class Controller {

    private final TopicCreation topicCreation;
    private final ConfigChanges configChanges;
    private final DeadLetterSourceRules deadLetterSources;
    private final LinkRules links;
    private final SplitRules splits;

    public Controller(ConfigSchema schema) {
        this.configChanges = new ConfigChanges(schema);
        this.splits = new SplitRules(schema);
        this.topicCreation = new TopicCreation(configChanges);
        this.deadLetterSources = new DeadLetterSourceRules(topicCreation);
        this.links = new LinkRules(new MirrorCreation(topicCreation, configChanges));
    }

    /// @param nowMs wall-clock milliseconds of the deciding node, for time-dependent rules
    public ControllerResult decide(ClusterImage image, ControllerCommand command, long nowMs) {
        return switch (command) {
            case CreateCluster create -> ClusterRules.create(image, create, nowMs);
            case AllocateProducerIds allocate -> ClusterRules.allocateProducerIds(image, allocate, nowMs);
            case SetVoters set -> ClusterRules.setVoters(image, set);
            case UpdateFeatures update -> FeatureRules.update(image, update, nowMs);
            case AlterScramCredentials alter -> ScramCredentialRules.alter(image, alter);
            case AlterQuotas alter -> QuotaRules.alter(image, alter);
            case SetExceededDiskQuotas set -> QuotaRules.setExceededDiskQuotas(image, set);
            case CreateAcls create -> AclRules.create(image, create);
            case AccessCommand.SetAccessControl(var mode) -> AclRules.setMode(image, mode);
            case DeleteAcls delete -> AclRules.delete(image, delete);
            case CreateDelegationToken create -> DelegationTokenRules.create(image, create, List.of(), nowMs);
            case LoginCommand login -> LoginRules.decide(image, login, nowMs);
            case TokenCommand token -> TokenRules.decide(image, token);
            case RenewDelegationToken renew -> DelegationTokenRules.renew(image, renew, nowMs);
            case ExpireDelegationToken expire -> DelegationTokenRules.expire(image, expire, nowMs);
            case DeleteExpiredTokens() -> DelegationTokenRules.deleteExpired(image, nowMs);
            case StoreCommand store -> StoreRules.decide(image, store);
            case LinkCommand link -> links.decide(image, link);
            case HashImage() -> ClusterRules.hashImage(image);
            case AllocateNodeId allocate -> NodeRules.allocateId(image, allocate);
            case RegisterNode register -> NodeRules.register(image, register, nowMs);
            case ActivateNode activate -> NodeRules.activate(image, activate);
            case NodeCommand.ReportHeap report -> NodeRules.reportHeap(image, report);
            case FenceNode fence -> NodeRules.fence(image, fence);
            case ResignNode resignation -> NodeRules.resign(image, resignation, nowMs);
            case NodeCommand.DemoteNode demote -> NodeRules.demote(image, demote, nowMs);
            case NodeCommand.ReinstateNode reinstate -> NodeRules.reinstate(image, reinstate, nowMs);
            case UnregisterNode unregister -> NodeRemoval.unregister(image, unregister);
            case AlterIsr change -> IsrChangeRules.change(image, change);
            case ResetCorruptReplicas reset -> CorruptReplicaReset.reset(image, reset);
            case ReportLostReplicas report -> LostReplicas.report(image, report);
            case ReportReturnedReplicas report -> LostReplicas.restore(image, report);
            case RequestComparison request -> ReplicaComparisonRules.request(image, request);
            case ElectByLogs elect -> ReplicaComparisonRules.elect(image, elect);
            case ElectLeaders elect -> LeaderElections.elect(image, elect);
            case ReassignPartitions reassign ->
                BalancingMoves.keepFactors(image, ReassignmentRules.reassign(image, reassign));
            case MoveReplicas move -> BalancingMoves.start(image, move);
            case CreateTopics create -> topicCreation.create(image, create);
            case AddDeadLetterSources add -> deadLetterSources.add(image, add);
            case ReportScannedDeadLetters report -> DeadLetterSourceRules.onScanned(image, report);
            case TopicCommand.ReserveTopic reserve -> TopicRestoreRules.reserve(image, reserve, topicCreation);
            case UndoCommand undo -> UndoRules.decide(image, undo, topicCreation);
            case TopicCommand.FillTopic fill -> TopicRestoreRules.fill(image, fill);
            case DeleteTopics delete -> TopicDeletion.delete(image, delete);
            case CreatePartitions create -> PartitionCreation.create(image, create, splits, nowMs);
            case TopicCommand.ChangeSplit change -> SplitRules.change(image, change);
            case ConfigCommand.SetOwners set -> OwnerRules.set(image, set);
            case AlterConfigs alter ->
                ReplicationFactorChange.addTo(
                        image, ConfigChangeEffects.addTo(image, configChanges.alter(image, alter)));
            case ReplaceConfigs replace ->
                ReplicationFactorChange.addTo(
                        image, ConfigChangeEffects.addTo(image, configChanges.replace(image, replace)));
        };
    }
}
