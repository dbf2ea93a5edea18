package io.millrace.metadata.command.codec;

import io.millrace.metadata.command.LinkCommand;
import io.millrace.metadata.command.LinkCommand.AdvancePromotion;
import io.millrace.metadata.command.LinkCommand.AdvanceRewind;
import io.millrace.metadata.command.LinkCommand.AlterLink;
import io.millrace.metadata.command.LinkCommand.BeginPromotion;
import io.millrace.metadata.command.LinkCommand.CopyAcls;
import io.millrace.metadata.command.LinkCommand.CreateLink;
import io.millrace.metadata.command.LinkCommand.Creation;
import io.millrace.metadata.command.LinkCommand.DeleteLink;
import io.millrace.metadata.command.LinkCommand.FailOver;
import io.millrace.metadata.command.LinkCommand.FollowDeadLetters;
import io.millrace.metadata.command.LinkCommand.FollowSource;
import io.millrace.metadata.command.LinkCommand.OfLink;
import io.millrace.metadata.command.LinkCommand.PartitionUpdate;
import io.millrace.metadata.command.LinkCommand.PauseLink;
import io.millrace.metadata.command.LinkCommand.ReplaceSource;
import io.millrace.metadata.command.LinkCommand.ResumeLink;
import io.millrace.metadata.command.LinkCommand.Reverse;
import io.millrace.metadata.command.LinkCommand.ReversedTopic;
import io.millrace.metadata.command.LinkCommand.RollBackPromotion;
import io.millrace.metadata.command.LinkCommand.SetExports;
import io.millrace.metadata.command.LinkCommand.SetForwarding;
import io.millrace.metadata.command.LinkCommand.SourceTopic;
import io.millrace.metadata.command.LinkCommand.Unfence;
import io.millrace.metadata.command.LinkCommand.UpdateMirrorPartitions;
import io.millrace.metadata.command.TopicCommand.CreationDefaults;
import io.millrace.metadata.image.AclCodec;
import io.millrace.metadata.image.LinkRecordCodec;
import io.millrace.metadata.image.LinkValueCodecs;
import io.millrace.metadata.image.ProvenanceCodec;
import io.millrace.metadata.image.ValueCodecs;
import io.millrace.metadata.layout.FieldReader;
import io.millrace.metadata.layout.FieldWriter;
import io.millrace.model.link.LinkRequest;
import java.util.List;

/// Encodes and decodes [LinkCommand]s, within the envelope of [ControllerCommandCodec].
final class LinkCommandCodec {

    static final int FIRST_TYPE = 48;
    static final int LAST_TYPE = 67;

    private static final List<LinkRequest.Repair> REPAIRS = List.of(LinkRequest.Repair.values());

    private LinkCommandCodec() {}

    /// Returns the command's type id.
    static int write(LinkCommand command, FieldWriter out) {
        if (command instanceof OfLink ofLink) out.uuid(ofLink.link());
        return switch (command) {
            case CreateLink(var link) -> {
                LinkRecordCodec.write(link, out);
                yield 48;
            }
            case AlterLink alter -> {
                LinkValueCodecs.writeSpec(out, alter.spec());
                out.text(alter.sealedConfig());
                LinkRecordCodec.writeStarts(alter.starts(), out);
                yield 49;
            }
            case PauseLink _ -> 50;
            case ResumeLink resume -> {
                out.list(resume.topics(), out::uuid);
                out.choice(resume.repair(), REPAIRS);
                yield 51;
            }
            case SetForwarding forwarding -> {
                out.flag(forwarding.isOn());
                yield 52;
            }
            case DeleteLink _ -> 53;
            case FollowSource follow -> {
                boolean hasSplits = follow.hasSplits();
                out.list(follow.topics(), topic -> write(topic, hasSplits, out));
                write(follow.defaults(), out);
                yield hasSplits ? 67 : 54;
            }
            case CopyAcls copy -> {
                out.list(copy.acls(), acl -> AclCodec.write(acl, out));
                yield 55;
            }
            case BeginPromotion begin -> {
                out.list(begin.topics(), out::uuid);
                out.number(begin.timeoutMs());
                out.flag(begin.endsLink());
                yield 56;
            }
            case AdvancePromotion advance -> {
                out.number(advance.attempt());
                out.number(advance.partitions());
                out.choice(advance.state(), LinkRecordCodec.STATES);
                yield 57;
            }
            case RollBackPromotion rollback -> {
                out.number(rollback.attempt());
                out.text(rollback.reason());
                yield 58;
            }
            case FailOver failover -> {
                out.list(failover.topics(), out::uuid);
                out.flag(failover.endsLink());
                yield 59;
            }
            case Reverse reverse -> {
                out.list(reverse.topics(), topic -> write(topic, out));
                yield 60;
            }
            case AdvanceRewind advance -> {
                out.uuid(advance.topic());
                out.choice(advance.from(), LinkRecordCodec.STATES);
                out.choice(advance.to(), LinkRecordCodec.STATES);
                out.optional(advance.creation(), creation -> write(creation, out));
                yield 61;
            }
            case UpdateMirrorPartitions(var updates) -> {
                out.list(updates, update -> write(update, out));
                yield 62;
            }
            case SetExports(var exports) -> {
                out.map(exports, out::uuid, export -> LinkRecordCodec.write(export, out));
                yield 63;
            }
            case Unfence(var topics) -> {
                out.list(topics, out::uuid);
                yield 64;
            }
            case FollowDeadLetters follow -> {
                out.uuid(follow.topic());
                ProvenanceCodec.write(follow.sources(), out);
                yield 65;
            }
            case ReplaceSource replace -> {
                out.text(replace.clusterId());
                yield 66;
            }
        };
    }

    private static void write(SourceTopic topic, boolean hasSplits, FieldWriter out) {
        out.uuid(topic.id());
        out.text(topic.name());
        LinkRecordCodec.write(topic.origin(), out);
        out.number(topic.partitions());
        out.map(topic.settings(), out::text, out::text);
        if (hasSplits) out.list(topic.splits(), split -> out.bytes(split.toBytes()));
    }

    private static void write(ReversedTopic topic, FieldWriter out) {
        out.uuid(topic.id());
        LinkRecordCodec.write(topic.origin(), out);
        out.list(topic.forks(), fork -> LinkRecordCodec.write(fork, out));
    }

    private static void write(Creation creation, FieldWriter out) {
        out.uuid(creation.id());
        out.number(creation.partitions());
        write(creation.defaults(), out);
    }

    private static void write(CreationDefaults defaults, FieldWriter out) {
        out.number(defaults.partitions());
        out.number(defaults.replicationFactor());
    }

    private static void write(PartitionUpdate update, FieldWriter out) {
        ValueCodecs.write(update.partition(), out);
        out.number(update.leaderEpoch());
        out.number(update.minEpoch());
        LinkRecordCodec.write(update.expected(), out);
        LinkRecordCodec.write(update.state(), out);
    }

    /// @param type from [#FIRST_TYPE] to [#LAST_TYPE]
    static LinkCommand read(int type, FieldReader in) {
        return switch (type) {
            case 48 -> new CreateLink(LinkRecordCodec.link(in));
            case 49 -> new AlterLink(in.uuid(), LinkValueCodecs.readSpec(in), in.text(), LinkRecordCodec.starts(in));
            case 50 -> new PauseLink(in.uuid());
            case 51 -> new ResumeLink(in.uuid(), in.list(in::uuid), in.choice(REPAIRS));
            case 52 -> new SetForwarding(in.uuid(), in.flag());
            case 53 -> new DeleteLink(in.uuid());
            case 54, 67 -> new FollowSource(in.uuid(), in.list(() -> sourceTopic(type == 67, in)), defaults(in));
            case 55 -> new CopyAcls(in.uuid(), in.list(() -> AclCodec.acl(in)));
            case 56 -> new BeginPromotion(in.uuid(), in.list(in::uuid), in.longNumber(), in.flag());
            case 57 -> new AdvancePromotion(in.uuid(), in.longNumber(), in.number(), in.choice(LinkRecordCodec.STATES));
            case 58 -> new RollBackPromotion(in.uuid(), in.longNumber(), in.text());
            case 59 -> new FailOver(in.uuid(), in.list(in::uuid), in.flag());
            case 60 -> new Reverse(in.uuid(), in.list(() -> reversedTopic(in)));
            case 61 ->
                new AdvanceRewind(
                        in.uuid(),
                        in.uuid(),
                        in.choice(LinkRecordCodec.STATES),
                        in.choice(LinkRecordCodec.STATES),
                        in.optional(() -> new Creation(in.uuid(), in.number(), defaults(in))));
            case 62 -> new UpdateMirrorPartitions(in.list(() -> update(in)));
            case 63 -> new SetExports(in.map(in::uuid, () -> LinkRecordCodec.export(in)));
            case 64 -> new Unfence(in.list(in::uuid));
            case 65 -> new FollowDeadLetters(in.uuid(), in.uuid(), ProvenanceCodec.sources(in));
            case 66 -> new ReplaceSource(in.uuid(), in.text());
            default -> throw new IllegalArgumentException(type + " is not the type of a link command");
        };
    }

    private static SourceTopic sourceTopic(boolean hasSplits, FieldReader in) {
        return new SourceTopic(
                in.uuid(),
                in.text(),
                LinkRecordCodec.origin(in),
                in.number(),
                in.map(in::text, in::text),
                hasSplits ? in.list(() -> ValueCodecs.split(in)) : List.of());
    }

    private static ReversedTopic reversedTopic(FieldReader in) {
        return new ReversedTopic(in.uuid(), LinkRecordCodec.origin(in), in.list(() -> LinkRecordCodec.fork(in)));
    }

    private static CreationDefaults defaults(FieldReader in) {
        return new CreationDefaults(in.number(), in.number());
    }

    private static PartitionUpdate update(FieldReader in) {
        return new PartitionUpdate(
                ValueCodecs.partitionId(in),
                in.number(),
                in.number(),
                LinkRecordCodec.partition(in),
                LinkRecordCodec.partition(in));
    }
}
