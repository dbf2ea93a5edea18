package io.millrace.metadata.health;

import io.millrace.metadata.image.ValueCodecs;
import io.millrace.metadata.layout.FieldReader;
import io.millrace.metadata.layout.FieldWriter;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// What a node observes: whom it reaches, and how long its commits wait for whom.
///
/// @param hasQuorum   whether it is in contact with the metadata quorum
/// @param disk        the waits of commits for its slowest disk; null without recent commits
/// @param unreachable the nodes that do not answer its probes
/// @param erratic     the nodes that often answer its probes late, as over a link that loses packets
/// @param stranded    the fenced nodes that reach this node, but not the controller
/// @param followers   by node id, the followers of the partitions that it leads and has written lately
/// @param isBusy      whether its machine has seemed overloaded in the last few seconds
/// @param wallMs      its wall clock; null if it does not tell
public record HealthReport(
        Phase phase,
        boolean hasQuorum,
        @Nullable WaitRange disk,
        boolean isDiskStalled,
        List<Integer> unreachable,
        List<Integer> erratic,
        List<Integer> stranded,
        SortedMap<Integer, Follower> followers,
        boolean isBusy,
        @Nullable Long wallMs) {

    /// Of a node that has observed nothing yet.
    public static final HealthReport NONE = new HealthReport(
            Phase.NOT_SERVING, false, null, false, List.of(), List.of(), List.of(), new TreeMap<>(), false, null);

    /// Encoded by position.
    public enum Phase {
        /// It is starting or stopping, and is neither judged nor a witness.
        NOT_SERVING,
        /// It has just started, so its code is not compiled yet.
        COLD,
        WARM
    }

    /// A follower, as its leader sees it.
    ///
    /// @param commits     how long the median partition waits until its records are durable there
    /// @param roundTripMs of the quicker probes
    public record Follower(WaitRange commits, long roundTripMs) {}

    private static final List<Phase> PHASES = List.of(Phase.values());

    boolean hasLostController(int controller) {
        return !hasQuorum && unreachable.contains(controller);
    }

    public ByteBuffer encode() {
        var out = new FieldWriter();
        out.choice(phase, PHASES);
        out.flag(hasQuorum);
        out.optional(disk, range -> write(range, out));
        out.flag(isDiskStalled);
        ValueCodecs.ids(unreachable, out);
        ValueCodecs.ids(erratic, out);
        ValueCodecs.ids(stranded, out);
        out.map(followers, node -> out.number(node), follower -> {
            write(follower.commits(), out);
            out.number(follower.roundTripMs());
        });
        out.flag(isBusy);
        out.optional(wallMs, ms -> out.number(ms));
        return ByteBuffer.wrap(out.toBytes());
    }

    /// Ignores further bytes, so that later releases can add fields. Reports of release 0.5 end after `followers`.
    public static HealthReport decode(ByteBuffer bytes) {
        var in = new FieldReader(bytes);
        return new HealthReport(
                in.choice(PHASES),
                in.flag(),
                in.optional(() -> range(in)),
                in.flag(),
                ValueCodecs.ids(in),
                ValueCodecs.ids(in),
                ValueCodecs.ids(in),
                in.map(in::number, () -> new Follower(range(in), in.longNumber())),
                !in.isAtEnd() && in.flag(),
                in.isAtEnd() ? null : in.optional(in::longNumber));
    }

    private static void write(WaitRange range, FieldWriter out) {
        out.number(range.lowMs());
        out.number(range.highMs());
    }

    private static WaitRange range(FieldReader in) {
        return new WaitRange(in.longNumber(), in.longNumber());
    }
}
