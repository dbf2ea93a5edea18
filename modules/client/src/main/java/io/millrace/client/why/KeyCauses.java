package io.millrace.client.why;

import static io.millrace.model.NameText.shellWord;

import io.millrace.client.topic.KeyWriters;
import io.millrace.model.Split;
import io.millrace.model.activity.KeyReport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/// The causes by which the keys of a topic lose their order, or wait for a split.
record KeyCauses(String topic, KeyWriters writers, long nowMs) {

    /// For so long a client that has sent a moved key is named.
    private static final long RECENT_MS = 60_000;

    /// For so long after a growth its late batches are a cause.
    private static final Duration RECENT_GROWTH = Duration.ofHours(1);

    /// What reorders keys for the readers of the topic.
    List<Cause> ofDisorder() {
        var causes = new ArrayList<Cause>();
        for (var conflict : writers.conflicts())
            causes.add(new Cause(
                    Cause.Kind.PARTITIONER,
                    conflict.summary(),
                    conflict.fix()
                            + " That moves its keys: first let groups catch up, and set the topic's partitioner if it has delays."
                            + " This shows the clients:",
                    "millrace client list --all --topic " + shellWord(topic)));
        var splits = writers.keys().splits();
        var late = splits.all().stream()
                .filter(split -> split.lateBatches() > 0
                        && (!split.isFinal() || nowMs - split.timeMs() < RECENT_GROWTH.toMillis()))
                .toList();
        if (!late.isEmpty())
            causes.add(late(
                    "Moved keys have reached %s of %s after the split, %s."
                            .formatted(
                                    parents(late),
                                    topic,
                                    Phrases.count(
                                            late.stream()
                                                    .mapToLong(Split::lateBatches)
                                                    .sum(),
                                            "time")),
                    "Groups that had the new partitions by then"));
        if (!splits.isGrowing() && !lastSender().isEmpty())
            causes.add(late("Moved keys still reach the old partitions of %s.".formatted(topic), "All groups"));
        return causes;
    }

    private Cause late(String fact, String groups) {
        return new Cause(
                Cause.Kind.LATE_BATCHES,
                "%s%s %s may get them out of order.".formatted(fact, lastSender(), groups),
                "Restart producers that keep the old number of partitions, and raise split.quiet.ms before the next growth. This shows the splits:",
                describeCommand());
    }

    Optional<Cause> ofOpenSplits() {
        var open = writers.keys().splits().all().stream().filter(Split::isOpen).toList();
        if (open.isEmpty()) return Optional.empty();
        var summary = "The split of %s of %s is open, so groups wait for the moved keys.%s"
                .formatted(parents(open), topic, lastSender());
        return Optional.of(
                lastSender().isEmpty()
                        ? new Cause(
                                Cause.Kind.OPEN_SPLIT,
                                summary,
                                "A writable leader seals it after split.quiet.ms without a moved key, or 35 seconds after a broker has failed."
                                        + " It also waits for idle producers that have not noticed the growth, which its log names:"
                                        + " restart them, or give up their order with split.timeout.ms=0. This shows the splits:",
                                describeCommand())
                        : new Cause(
                                Cause.Kind.OPEN_SPLIT,
                                summary,
                                "If this lasts, raise any quota of that producer, or let it flush and restart. This ends the wait and gives up its order; unset it before the next growth:",
                                "millrace config set split.timeout.ms=0 --topic " + shellWord(topic)));
    }

    /// A sentence with a space before it; empty if no client has sent a moved key lately.
    private String lastSender() {
        return writers.reports().stream()
                .filter(report -> report.movedKeyAgeMs() <= RECENT_MS)
                .min(Comparator.comparingLong(KeyReport::movedKeyAgeMs))
                .map(report -> " The last of them in an old partition came from %s.".formatted(KeyWriters.name(report)))
                .orElse("");
    }

    private static String parents(List<Split> splits) {
        return Phrases.numbered("partition", splits.stream().map(Split::parent));
    }

    private String describeCommand() {
        return "millrace topic describe " + shellWord(topic);
    }
}
