package io.millrace.sim.link;

import io.millrace.metadata.image.Link;
import io.millrace.model.Promise;
import io.millrace.model.link.MirrorState;
import io.millrace.sim.InvariantViolation;
import io.millrace.sim.client.SiteClient;
import io.millrace.sim.client.SiteMember;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Function;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Moves one group after the other to the standby, as a rolling restart does: the new member starts while the old
/// member still runs. Checks that they are never in their groups at the same time (K10).
final class MovingGroups {

    private static final int PATIENCE_MS = 2_500;

    /// Then the old member leaves, for which a reversal may be waiting.
    private static final int MAX_ATTEMPTS = 8;

    /// After the last fault, a node may take the source for unreachable for so long.
    private static final int RECOVERY_MS = 20_000;

    /// @param term in which the old member has joined
    private record Move(int term, Region target, SiteMember old, SiteMember next) {}

    private final LinkRun run;
    private final SplittableRandom random;
    private final Function<Region, SiteClient> clients;
    private int groupCount;
    private int attempts;

    /// Null unless an old member is in its group.
    private @Nullable Move move;

    MovingGroups(LinkRun run, SplittableRandom random) {
        this.run = run;
        this.random = random;
        clients = run.newClients(PATIENCE_MS);
    }

    void start() {
        run.repeat(
                random,
                500,
                () -> move == null
                        ? begin()
                        : random.nextInt(5) == 0 || attempts++ >= MAX_ATTEMPTS ? finish(move) : tryToOverlap(move));
    }

    /// Checks that a group starts once it has left the source.
    void awaitMove(LinkOperator operator) {
        var last = newMove();
        run.await(
                "L4",
                () -> last.old() + " starts",
                () -> run.timeline.await(last.old().join()) == Errors.NONE);
        run.timeline.await(last.old().leave());
        operator.await(
                "K10",
                () -> last.next() + " moves",
                () -> run.timeline.await(last.next().join()) == Errors.NONE);
    }

    private Move newMove() {
        var kinds = List.of(SiteMember.Kind.values());
        var kind = kinds.get(random.nextInt(kinds.size()));
        var group = "app" + groupCount++;
        return new Move(
                run.term,
                run.standby(),
                new SiteMember(clients.apply(run.primary()), kind, group, LinkRunSpec.EVENTS),
                new SiteMember(clients.apply(run.standby()), kind, group, LinkRunSpec.EVENTS));
    }

    /// A node that has not heard of the link yet lets every group start, and so does a link without mirrors.
    private Promise<?> begin() {
        if (!run.standby().hasLinkEverywhere(link -> link.mode() != Link.Mode.ENDED)
                || !run.standby().areMirrors(state -> !state.isDetached())) return Promise.completed(true);
        attempts = 0;
        var begun = newMove();
        return begun.old().join().map(code -> {
            if (code == Errors.NONE) move = begun;
            return code;
        });
    }

    private Promise<?> tryToOverlap(Move current) {
        return current.next()
                .join()
                .flatMap(joined -> current.old().heartbeat().map(stayed -> {
                    current.target()
                            .trace(() -> "%s: %s here, %s at the source".formatted(current.next(), joined, stayed));
                    if (joined == Errors.NONE && stayed == Errors.NONE && !mayHaveGivenUpSource(current))
                        throw new InvariantViolation("K10", current.next() + " has members in both clusters");
                    if (joined == Errors.NONE || stayed != Errors.NONE) move = null;
                    return joined;
                }));
    }

    /// After a cutover, groups do not wait for a source that is away.
    private boolean mayHaveGivenUpSource(Move current) {
        if (run.term == current.term() && !current.target().areMirrors(MirrorState::isDetached)) return false;
        return run.hasFailedOver || (run.healedAtMs > 0 && run.timeline.nowMs() < run.healedAtMs + RECOVERY_MS);
    }

    /// The new member leaves too, since a reversal waits for the members of share groups.
    private Promise<?> finish(Move current) {
        move = null;
        return current.old()
                .leave()
                .flatMap(_ -> current.next().join())
                .flatMap(_ -> current.next().leave());
    }
}
