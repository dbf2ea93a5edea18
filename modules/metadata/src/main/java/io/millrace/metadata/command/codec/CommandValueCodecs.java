package io.millrace.metadata.command.codec;

import io.millrace.metadata.command.AccessCommand.NewAcl;
import io.millrace.metadata.command.AccessCommand.QuotaChange;
import io.millrace.metadata.command.AccessCommand.QuotaEdit;
import io.millrace.metadata.command.AccessCommand.ScramChange;
import io.millrace.metadata.command.ClusterCommand.FeatureUpdate;
import io.millrace.metadata.command.ClusterCommand.UpgradeType;
import io.millrace.metadata.command.ConfigCommand.ConfigEdit;
import io.millrace.metadata.command.ConfigCommand.ConfigEdits;
import io.millrace.metadata.command.ConfigCommand.ConfigEntry;
import io.millrace.metadata.command.ConfigCommand.NewConfigs;
import io.millrace.metadata.command.ConfigCommand.Op;
import io.millrace.metadata.command.ReplicaCommand.ComparedLogs;
import io.millrace.metadata.command.ReplicaCommand.DisputedEpoch;
import io.millrace.metadata.command.ReplicaCommand.Election;
import io.millrace.metadata.command.ReplicaCommand.IsrChange;
import io.millrace.metadata.command.ReplicaCommand.IsrMember;
import io.millrace.metadata.command.ReplicaCommand.Reassignment;
import io.millrace.metadata.command.ReplicaCommand.ReplicaChange;
import io.millrace.metadata.command.ReplicaCommand.ReturnedReplica;
import io.millrace.metadata.command.StoreCommand;
import io.millrace.metadata.command.StoreCommand.RemoteLogChange;
import io.millrace.metadata.command.TopicCommand.Assignment;
import io.millrace.metadata.command.TopicCommand.NewTopic;
import io.millrace.metadata.command.TopicCommand.TopicRef;
import io.millrace.metadata.image.AclCodec;
import io.millrace.metadata.image.RemoteLogCodec;
import io.millrace.metadata.image.ValueCodecs;
import io.millrace.metadata.layout.FieldReader;
import io.millrace.metadata.layout.FieldWriter;
import java.util.List;

/// Encodes and decodes the values that only commands to the controller contain; for others see [ValueCodecs].
///
/// The layout of a value never changes. A new field needs a new version of every command that contains the value.
final class CommandValueCodecs {

    /// Enum values are encoded by position; append new ones at the end.
    private static final List<Op> OPS = List.of(Op.SET, Op.DELETE, Op.APPEND, Op.SUBTRACT);

    private static final List<Election> ELECTIONS = List.of(Election.PREFERRED, Election.UNCLEAN, Election.RECOVERY);

    private static final List<UpgradeType> UPGRADE_TYPES =
            List.of(UpgradeType.UNKNOWN, UpgradeType.UPGRADE, UpgradeType.SAFE_DOWNGRADE, UpgradeType.UNSAFE_DOWNGRADE);

    private CommandValueCodecs() {}

    static void write(Election kind, FieldWriter out) {
        out.choice(kind, ELECTIONS);
    }

    static Election election(FieldReader in) {
        return in.choice(ELECTIONS);
    }

    static void write(IsrChange change, FieldWriter out) {
        ValueCodecs.write(change.partition(), out);
        out.number(change.leaderEpoch());
        out.number(change.partitionEpoch());
        out.list(change.inSync(), member -> {
            out.number(member.id());
            out.number(member.epoch());
        });
    }

    static IsrChange isrChange(FieldReader in) {
        return new IsrChange(
                ValueCodecs.partitionId(in),
                in.number(),
                in.number(),
                in.list(() -> new IsrMember(in.number(), in.longNumber())));
    }

    static void write(DisputedEpoch disputed, FieldWriter out) {
        ValueCodecs.write(disputed.partition(), out);
        out.number(disputed.leaderEpoch());
    }

    static DisputedEpoch disputedEpoch(FieldReader in) {
        return new DisputedEpoch(ValueCodecs.partitionId(in), in.number());
    }

    static void write(ComparedLogs compared, FieldWriter out) {
        ValueCodecs.write(compared.partition(), out);
        out.number(compared.partitionEpoch());
        out.number(compared.leader());
        out.flag(compared.isUnclean());
        ValueCodecs.ids(compared.stale(), out);
        ValueCodecs.ids(compared.absent(), out);
    }

    static ComparedLogs comparedLogs(FieldReader in) {
        return new ComparedLogs(
                ValueCodecs.partitionId(in),
                in.number(),
                in.number(),
                in.flag(),
                ValueCodecs.ids(in),
                ValueCodecs.ids(in));
    }

    static void write(ReturnedReplica replica, FieldWriter out) {
        ValueCodecs.write(replica.partition(), out);
        out.number(replica.partitionEpoch());
    }

    static ReturnedReplica returnedReplica(FieldReader in) {
        return new ReturnedReplica(ValueCodecs.partitionId(in), in.number());
    }

    static void write(Reassignment reassignment, FieldWriter out) {
        ValueCodecs.write(reassignment.partition(), out);
        out.optional(reassignment.target(), ids -> ValueCodecs.ids(ids, out));
    }

    static Reassignment reassignment(FieldReader in) {
        return new Reassignment(ValueCodecs.partition(in), in.optional(() -> ValueCodecs.ids(in)));
    }

    static void write(ReplicaChange move, FieldWriter out) {
        ValueCodecs.write(move.partition(), out);
        ValueCodecs.ids(move.from(), out);
        ValueCodecs.ids(move.to(), out);
    }

    static ReplicaChange replicaChange(FieldReader in) {
        return new ReplicaChange(ValueCodecs.partition(in), ValueCodecs.ids(in), ValueCodecs.ids(in));
    }

    static void write(NewTopic topic, FieldWriter out) {
        out.text(topic.name());
        out.uuid(topic.id());
        out.number(topic.partitions());
        out.number(topic.replicationFactor());
        out.list(topic.assignments(), assignment -> {
            out.number(assignment.partition());
            ValueCodecs.ids(assignment.replicas(), out);
        });
        writeEntries(topic.configs(), out);
    }

    static NewTopic newTopic(FieldReader in) {
        return new NewTopic(
                in.text(),
                in.uuid(),
                in.number(),
                in.number(),
                in.list(() -> new Assignment(in.number(), ValueCodecs.ids(in))),
                entries(in));
    }

    static void write(TopicRef topic, FieldWriter out) {
        switch (topic) {
            case TopicRef.ByName(var name) -> {
                out.flag(false);
                out.text(name);
            }
            case TopicRef.ById(var id) -> {
                out.flag(true);
                out.uuid(id);
            }
        }
    }

    static TopicRef topicRef(FieldReader in) {
        return in.flag() ? new TopicRef.ById(in.uuid()) : new TopicRef.ByName(in.text());
    }

    static void write(ConfigEdits edits, FieldWriter out) {
        ValueCodecs.write(edits.resource(), out);
        out.list(edits.edits(), edit -> {
            out.text(edit.name());
            out.choice(edit.op(), OPS);
            out.optional(edit.value(), out::text);
        });
    }

    static ConfigEdits edits(FieldReader in) {
        return new ConfigEdits(
                ValueCodecs.resource(in),
                in.list(() -> new ConfigEdit(in.text(), in.choice(OPS), in.optional(in::text))));
    }

    static void write(NewConfigs configs, FieldWriter out) {
        ValueCodecs.write(configs.resource(), out);
        writeEntries(configs.settings(), out);
    }

    static NewConfigs newConfigs(FieldReader in) {
        return new NewConfigs(ValueCodecs.resource(in), entries(in));
    }

    private static void writeEntries(List<ConfigEntry> entries, FieldWriter out) {
        out.list(entries, entry -> {
            out.text(entry.name());
            out.optional(entry.value(), out::text);
        });
    }

    private static List<ConfigEntry> entries(FieldReader in) {
        return in.list(() -> new ConfigEntry(in.text(), in.optional(in::text)));
    }

    static void write(FeatureUpdate update, FieldWriter out) {
        out.text(update.feature());
        out.number(update.level());
        out.choice(update.type(), UPGRADE_TYPES);
    }

    static FeatureUpdate featureUpdate(FieldReader in) {
        return new FeatureUpdate(in.text(), in.number(), in.choice(UPGRADE_TYPES));
    }

    static void write(ScramChange change, FieldWriter out) {
        ValueCodecs.write(change.user(), out);
        out.optional(change.credential(), credential -> ValueCodecs.write(credential, out));
    }

    static ScramChange scramChange(FieldReader in) {
        return new ScramChange(ValueCodecs.scramUser(in), in.optional(() -> ValueCodecs.scramCredential(in)));
    }

    static void write(QuotaChange change, FieldWriter out) {
        ValueCodecs.write(change.entity(), out);
        out.list(change.edits(), edit -> {
            out.text(edit.name());
            out.optional(edit.limit(), out::doubleNumber);
        });
    }

    static QuotaChange quotaChange(FieldReader in) {
        return new QuotaChange(
                ValueCodecs.quotaEntity(in), in.list(() -> new QuotaEdit(in.text(), in.optional(in::doubleNumber))));
    }

    static void write(NewAcl created, FieldWriter out) {
        out.uuid(created.id());
        AclCodec.write(created.acl(), out);
    }

    static NewAcl newAcl(FieldReader in) {
        return new NewAcl(in.uuid(), AclCodec.acl(in));
    }

    static void write(RemoteLogChange change, FieldWriter out) {
        ValueCodecs.write(change.partition(), out);
        out.number(change.leaderEpoch());
        out.number(change.startOffset());
        out.optional(change.replacement(), replacement -> {
            out.number(replacement.expectedVersion());
            out.optional(replacement.objects(), objects -> RemoteLogCodec.write(objects, out));
        });
    }

    static RemoteLogChange remoteLogChange(FieldReader in) {
        return new RemoteLogChange(
                ValueCodecs.partitionId(in),
                in.number(),
                in.longNumber(),
                in.optional(() ->
                        new StoreCommand.Replacement(in.longNumber(), in.optional(() -> RemoteLogCodec.summary(in)))));
    }
}
