package io.millrace.metadata.activity;

import io.millrace.metadata.layout.FieldWriter;
import io.millrace.metadata.layout.UnreadableRecordException;
import io.millrace.metadata.layout.VersionedMessage;
import io.millrace.model.activity.Conditions;
import io.millrace.model.activity.GroupEvent;
import io.millrace.model.activity.WriteObstacle;
import java.nio.ByteBuffer;
import java.util.List;

/// Encodes [Conditions]. The layout of a version never changes.
public final class ConditionsCodec {

    private static final VersionedMessage ANSWER = new VersionedMessage("an answer about a topic or group", 1);
    private static final int TYPE = 1;
    private static final List<WriteObstacle.Kind> OBSTACLES = List.of(WriteObstacle.Kind.values());
    private static final List<GroupEvent.Kind> EVENTS = List.of(GroupEvent.Kind.values());

    private ConditionsCodec() {}

    public static byte[] encode(Conditions conditions) {
        var out = new FieldWriter();
        out.list(conditions.obstacles(), obstacle -> {
            out.number(obstacle.partition());
            out.number(obstacle.node());
            out.choice(obstacle.kind(), OBSTACLES);
            out.text(obstacle.name());
            out.number(obstacle.limit());
        });
        out.list(conditions.events(), event -> {
            out.choice(event.kind(), EVENTS);
            out.text(event.clientId());
            out.text(event.address());
            out.text(event.reason());
            out.number(event.ageMs());
        });
        return ANSWER.encode(TYPE, out);
    }

    /// @throws UnreadableRecordException when the bytes are invalid, or were sent by a newer release
    public static Conditions decode(ByteBuffer bytes) {
        return ANSWER.decode(bytes, (type, in) -> {
            if (type != TYPE) throw ANSWER.unknownTypeError(type);
            return new Conditions(
                    in.list(() -> new WriteObstacle(
                            in.number(), in.number(), in.choice(OBSTACLES), in.text(), in.longNumber())),
                    in.list(() -> new GroupEvent(in.choice(EVENTS), in.text(), in.text(), in.text(), in.longNumber())));
        });
    }
}
