package io.millrace.sim.link;

import io.millrace.model.Promise;
import io.millrace.model.link.MirrorState;
import io.millrace.sim.InvariantViolation;
import io.millrace.sim.client.Outcome;
import io.millrace.sim.client.SiteClient;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Function;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

/// Commits offsets where the topics are written, and checks their copies (K4).
///
/// Each term has a group of its own, which the standby knows only from the link. Another group has committed 0 at
/// the standby, which must stay. A third group follows the topics through all cutovers.
final class GroupOffsets {

    private static final TopicPartition PARTITION = new TopicPartition(LinkRunSpec.EVENTS, 0);

    /// The commits of the group of one term. Their offsets never decrease.
    private static final class Term {
        long attempted = -1;
        long acknowledged = -1;

        /// The lowest offset of a commit that may still arrive.
        long late = Long.MAX_VALUE;

        /// The mirror in which a group has committed 0. That offset goes when the mirror is copied anew.
        Uuid committedIn = Uuid.ZERO_UUID;
    }

    private final LinkRun run;
    private final boolean isShareGroup;
    private final String name;
    private final SplittableRandom random;
    private final Function<Region, SiteClient> writers;
    private final Function<Region, SiteClient> readers;
    private final Map<Integer, Term> terms = new HashMap<>();

    GroupOffsets(LinkRun run, boolean isShareGroup, SplittableRandom random) {
        this.run = run;
        this.isShareGroup = isShareGroup;
        this.random = random;
        name = isShareGroup ? "queue" : "group";
        writers = run.newClients(1_500);
        readers = run.newClients(1_500);
    }

    void start() {
        run.repeat(random, 800, this::commitAny);
        run.repeat(random, 1_000, this::checkCopy);
        if (!isShareGroup) run.repeat(random, 2_000, this::checkLocalCommit);
    }

    private Promise<?> commitAny() {
        var region = run.primary();
        var history = region.history(PARTITION);
        if (history == null) return Promise.completed(true);
        long offset = history.endOffset;
        if (random.nextBoolean())
            return commit(region, isShareGroup || random.nextBoolean() ? name : movedGroup(), offset);
        var term = term();
        var router = writers.apply(region).router;
        int unanswered = router.unansweredCount();
        term.attempted = offset;
        return commit(region, name + run.term, offset).map(outcome -> {
            if (outcome.isOk()) term.acknowledged = offset;
            if (router.unansweredCount() > unanswered) term.late = Math.min(term.late, offset);
            return outcome;
        });
    }

    private Promise<?> checkCopy() {
        var region = run.standby();
        var term = term();
        var group = name + run.term;
        return read(region, group).map(outcome -> {
            long end = region.highWatermark(PARTITION);
            if (term == term() && outcome.isOk() && outcome.value() > Math.min(term.attempted, end))
                throw new InvariantViolation(
                        "K4",
                        "%s has %s at %d; its records end at %d, and the source has at most %d"
                                .formatted(region, group, outcome.value(), end, term.attempted));
            return outcome;
        });
    }

    private Promise<?> checkLocalCommit() {
        var region = run.standby();
        var term = term();
        var group = movedGroup();
        if (!region.areMirrors(MirrorState::isCopying)) return Promise.completed(true);
        var topic = region.image().topic(PARTITION.topic()).orElseThrow().id();
        if (!term.committedIn.equals(topic)) {
            boolean isKnown =
                    region.site.knowsEverywhere(image -> image.topic(topic).isPresent());
            return commit(region, group, 0)
                    .map(outcome -> term.committedIn = outcome.isOk() && isKnown ? topic : Uuid.ZERO_UUID);
        }
        return read(region, group).map(outcome -> {
            if (term == term()
                    && outcome.isOk()
                    && outcome.value() != 0
                    && !region.image().wasDeleted(topic))
                throw new InvariantViolation(
                        "K4", "%s has committed 0 in %s, and is at %d now".formatted(group, region, outcome.value()));
            return outcome;
        });
    }

    /// Returns the check, for the end of a promotion, that the standby has what the source has acknowledged by now.
    Runnable expectAfterPromotion() {
        var region = run.standby();
        var group = name + run.term;
        long expected = Math.min(term().acknowledged, term().late);
        return () -> {
            long actual = offset(region, group);
            if (actual < expected)
                throw new InvariantViolation(
                        "K7",
                        "%s goes on at %d in %s, and had committed %d".formatted(group, actual, region, expected));
        };
    }

    /// Waits until the standby has the last offsets.
    void awaitCopies() {
        for (var group : List.of(name, name + run.term)) {
            run.await(
                    "K4",
                    () -> "%s is at %d at the source, and its copy at %d"
                            .formatted(group, offset(run.primary(), group), offset(run.standby(), group)),
                    () -> {
                        long original = offset(run.primary(), group);
                        long copy = offset(run.standby(), group);
                        // a share group keeps the progress that it has made at the former source
                        return original < 0
                                || copy == original
                                || (isShareGroup && group.equals(name) && copy > original);
                    });
        }
    }

    private long offset(Region region, String group) {
        return run.insist("the offset of " + group, () -> read(region, group));
    }

    private String movedGroup() {
        return "moved" + run.term;
    }

    private Term term() {
        return terms.computeIfAbsent(run.term, _ -> new Term());
    }

    private Promise<? extends Outcome<?>> commit(Region region, String group, long offset) {
        region.trace(() -> "%s commits %d".formatted(group, offset));
        var client = writers.apply(region);
        return isShareGroup
                ? client.setShareStart(group, PARTITION.topic(), 0, offset)
                : client.commit(group, PARTITION.topic(), 0, offset);
    }

    private Promise<Outcome<Long>> read(Region region, String group) {
        var client = readers.apply(region);
        return isShareGroup
                ? client.shareStart(group, PARTITION.topic(), 0)
                : client.committed(group, PARTITION.topic(), 0);
    }
}
