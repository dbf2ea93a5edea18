package io.millrace.metadata.command.codec;

import io.millrace.metadata.command.TopicCommand;
import io.millrace.metadata.command.TopicCommand.ChangeSplit;
import io.millrace.metadata.command.TopicCommand.CreatePartitions;
import io.millrace.metadata.command.TopicCommand.NewPartitions;
import io.millrace.metadata.image.ValueCodecs;
import io.millrace.metadata.layout.FieldReader;
import io.millrace.metadata.layout.FieldWriter;

/// Encodes and decodes the commands by which topics grow, within the envelope of [ControllerCommandCodec].
final class GrowthCommandCodec {

    static final int CREATE = 14;
    static final int CREATE_IN_ORDER = 87;
    static final int CHANGE_SPLIT = 88;

    private GrowthCommandCodec() {}

    static boolean asksForOrder(CreatePartitions create) {
        return create.topics().stream().anyMatch(NewPartitions::asksForOrder);
    }

    /// Returns the command's type id.
    static int write(CreatePartitions create, FieldWriter out) {
        boolean hasFlags = asksForOrder(create);
        out.list(create.topics(), topic -> {
            out.text(topic.topic());
            out.number(topic.count());
            out.optional(topic.assignments(), all -> out.list(all, replicas -> ValueCodecs.ids(replicas, out)));
            if (hasFlags) out.flag(topic.asksForOrder());
        });
        out.number(create.seed());
        out.flag(create.validateOnly());
        return hasFlags ? CREATE_IN_ORDER : CREATE;
    }

    static int write(ChangeSplit change, FieldWriter out) {
        out.uuid(change.topic());
        out.number(change.leaderEpoch());
        out.bytes(change.next().toBytes());
        return CHANGE_SPLIT;
    }

    static TopicCommand read(int type, FieldReader in) {
        if (type == CHANGE_SPLIT) return new ChangeSplit(in.uuid(), in.number(), ValueCodecs.split(in));
        var topics = in.list(() -> new NewPartitions(
                in.text(),
                in.number(),
                in.optional(() -> in.list(() -> ValueCodecs.ids(in))),
                type == CREATE_IN_ORDER && in.flag()));
        return new CreatePartitions(topics, in.number(), in.flag());
    }
}
