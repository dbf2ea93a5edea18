package io.millrace.cli.link;

import io.millrace.cli.command.ByteSizeFormat;
import io.millrace.cli.command.CommandContext;
import io.millrace.cli.command.CountFormat;
import io.millrace.cli.command.DurationFormat;
import io.millrace.cli.command.StateNames;
import io.millrace.cli.command.Table;
import io.millrace.cli.command.TimestampFormat;
import io.millrace.client.link.LinkDocuments;
import io.millrace.model.link.Difference;
import io.millrace.model.link.Lag;
import io.millrace.model.link.LinkAnswer;
import io.millrace.model.link.LinkSpec;
import io.millrace.model.link.LinkStatus;
import io.millrace.model.link.MirrorState;
import io.millrace.model.link.MirrorStatus;
import io.millrace.model.link.NamePatterns;
import io.millrace.model.link.PartitionStatus;
import io.millrace.model.link.PlanItem;
import io.millrace.model.link.Trouble;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Prints links for people. Long lists are shortened, and begin with what needs attention.
final class LinkText {

    private static final int MAX_ROWS = 20;
    private static final String UNKNOWN = "unknown";

    private record Row(String topic, int number, PartitionStatus status) {
        /// The offsets that the source is known to have had, and that were not copied.
        long missing() {
            return isKnown() ? Math.max(0, status.sourceEnd() - status.copiedEnd()) : 0;
        }

        boolean isKnown() {
            return status.copiedEnd() >= 0 && status.sourceEnd() >= 0;
        }
    }

    private final CommandContext context;
    private final boolean showsAll;

    LinkText(CommandContext context, boolean showsAll) {
        this.context = context;
        this.showsAll = showsAll;
    }

    void status(LinkStatus link) {
        var spec = link.spec();
        fact("link", link.name());
        fact("state", words(link.state()));
        fact("from", spec.from() + (link.sourceClusterId().isEmpty() ? "" : ", cluster " + link.sourceClusterId()));
        if (spec.isBridge()) spec.bridge().forEach(this::fact);
        else fact("copies", selection(spec));
        fact("prefix", spec.prefix());
        if (spec.startMs() != LinkSpec.FROM_BEGINNING) fact("start", TimestampFormat.formatUtc(spec.startMs()));
        if (spec.bytesPerSecond() != LinkSpec.UNLIMITED)
            fact("rate", "at most %s/s".formatted(ByteSizeFormat.format(spec.bytesPerSecond())));
        fact("lag", lag(link));
        fact("uncopied", String.join(" ", shown(link.uncopiedTopics())));
        fact("progress", link.progress());
        if (!link.mirrors().isEmpty()) {
            println("");
            mirrors(link.mirrors());
            if (showsAll) partitions(link.mirrors());
        }
        savedTopics(link.mirrors());
        losses(link.mirrors());
        troubles(link);
    }

    void mirrors(List<MirrorStatus> mirrors) {
        var table = new Table("TOPIC", "STATE", "PARTITIONS", "STOPPED", "LAG");
        var ordered = new ArrayList<>(mirrors);
        if (shown(mirrors).size() < mirrors.size())
            ordered.sort(Comparator.comparingLong(LinkText::stopped)
                    .thenComparingLong(LinkText::backlog)
                    .reversed());
        for (var mirror : shown(ordered))
            table.addRow(
                    mirror.topic(),
                    words(mirror.state()),
                    mirror.partitions().size(),
                    stopped(mirror),
                    mirror.state().isDetached() ? null : lag(mirror.lag()));
        print(table);
        printRest(mirrors, "topic");
    }

    private static long stopped(MirrorStatus mirror) {
        return LinkDocuments.stoppedPartitions(List.of(mirror));
    }

    private static long backlog(MirrorStatus mirror) {
        if (mirror.state().isDetached()) return -1;
        var lag = mirror.lag();
        return lag == null ? Long.MAX_VALUE : lag.records();
    }

    private void partitions(List<MirrorStatus> mirrors) {
        var table = new Table("TOPIC", "PARTITION", "STATE", "COPIED END", "SOURCE END", "LAG");
        for (var row : rows(mirrors)) {
            var status = row.status();
            table.addRow(
                    row.topic(),
                    row.number(),
                    words(status.state()),
                    offset(status.copiedEnd()),
                    offset(status.sourceEnd()),
                    status.state() == PartitionStatus.State.WRITABLE ? null : lag(status.lag()));
        }
        println("");
        print(table);
    }

    /// The troubles of the link and of its partitions, each with its remedy.
    void troubles(LinkStatus link) {
        var groups = TroubledPartitions.of(link.mirrors());
        if (!groups.isEmpty() || !link.troubles().isEmpty()) println("");
        for (var trouble : shown(link.troubles())) trouble("warning", trouble);
        printRest(link.troubles(), "warning");
        for (var group : shown(groups)) trouble(words(group.state()) + ": " + group.names(showsAll), group.trouble());
        printRest(groups, "reason");
    }

    void differences(List<Difference> differences) {
        for (var each : differences) trouble(words(each.kind()), each.trouble());
        println("found " + CountFormat.format(differences.size(), "difference"));
    }

    private void trouble(String subject, Trouble trouble) {
        println(subject + ": " + trouble.reason());
        if (!trouble.remedy().isEmpty()) println("  " + context.replaceProgramName(trouble.remedy()));
    }

    /// What the mirrors that were failed over may lack, and the transactions that were aborted.
    void losses(List<MirrorStatus> mirrors) {
        var rows = rows(mirrors.stream()
                .filter(mirror -> mirror.state() == MirrorState.FAILED_OVER)
                .toList());
        if (rows.isEmpty()) return;
        long contactMs = rows.stream()
                .mapToLong(row -> row.status().lastContactMs())
                .min()
                .orElseThrow();
        println("");
        println("known to be missing: "
                + CountFormat.format(rows.stream().mapToLong(Row::missing).sum(), "record"));
        println("may be missing: what was written to the source after "
                + (contactMs < 0 ? "the last copied record" : TimestampFormat.formatUtc(contactMs)));
        var behind = rows.stream()
                .filter(row -> row.missing() > 0 || !row.isKnown())
                .sorted(Comparator.comparingLong(Row::missing).reversed())
                .toList();
        var table = new Table("TOPIC", "PARTITION", "FROM OFFSET", "MISSING");
        for (var row : shown(behind))
            table.addRow(
                    row.topic(),
                    row.number(),
                    offset(row.status().copiedEnd()),
                    row.isKnown() ? row.missing() : UNKNOWN);
        if (!behind.isEmpty()) print(table);
        printRest(behind, "partition");
        abortedTransactions(rows);
    }

    private void abortedTransactions(List<Row> rows) {
        var lines = new ArrayList<String>();
        for (var row : rows)
            for (var cut : row.status().abortedTransactions())
                lines.add("  %s [%d]: producer %d, from offset %d"
                        .formatted(row.topic(), row.number(), cut.producerId(), cut.firstOffset()));
        println(
                lines.isEmpty()
                        ? "aborted transactions: none"
                        : "aborted transactions, which may be committed in other partitions:");
        shown(lines).forEach(this::println);
        printRest(lines, "transaction");
    }

    void savedTopics(List<MirrorStatus> mirrors) {
        var saved = mirrors.stream()
                .filter(mirror -> !mirror.savedTopic().isEmpty())
                .toList();
        for (var mirror : shown(saved))
            println("the records of %s that the source lacks are saved in %s"
                    .formatted(mirror.topic(), mirror.savedTopic()));
        printRest(saved, "topic");
    }

    /// What is copied, and then what is not.
    void plan(LinkAnswer.Plan plan) {
        var table = new Table("KIND", "NAME", "COPIED", "NOTE");
        var groups = plan.items().stream()
                .sorted(Comparator.comparing((PlanItem item) -> !item.isCopied())
                        .thenComparing(PlanItem::kind))
                .collect(Collectors.groupingBy(
                        item -> Map.entry(item.isCopied(), item.kind()), LinkedHashMap::new, Collectors.toList()));
        for (var items : groups.values()) {
            var kind = words(items.getFirst().kind());
            var copied = items.getFirst().isCopied() ? "yes" : "no";
            for (var item : shown(items)) {
                boolean isRenamed =
                        !item.localName().isEmpty() && !item.localName().equals(item.name());
                var outcome = isRenamed ? "as " + item.localName() : copied;
                table.addRow(kind, item.name().isEmpty() ? null : item.name(), outcome, item.note());
            }
            int rest = items.size() - shown(items).size();
            if (rest > 0) table.addRow(kind, "and %d more".formatted(rest), copied, "");
        }
        print(table);
    }

    static String words(Enum<?> constant) {
        return StateNames.format(constant).replace('_', ' ');
    }

    /// Such as `2 topics with 6 partitions`.
    static String size(List<MirrorStatus> mirrors) {
        return CountFormat.format(mirrors.size(), "topic") + " with "
                + CountFormat.format(rows(mirrors).size(), "partition");
    }

    /// A link that has cut over has no lag.
    static String lag(LinkStatus link) {
        return link.state() == LinkStatus.State.PROMOTED || link.state() == LinkStatus.State.FAILED_OVER
                ? "-"
                : lag(link.lag());
    }

    static String lag(List<MirrorStatus> mirrors) {
        var sum = Lag.NONE;
        for (var mirror : mirrors) sum = Lag.sum(sum, mirror.lag());
        return lag(sum);
    }

    private static String lag(@Nullable Lag lag) {
        if (lag == null) return UNKNOWN;
        return CountFormat.format(lag.records(), "record")
                + (lag.ms() == 0 ? "" : ", " + DurationFormat.formatShort(lag.ms()));
    }

    private static Object offset(long offset) {
        return offset < 0 ? UNKNOWN : offset;
    }

    private static String selection(LinkSpec spec) {
        return "topics %s; groups %s%s%s"
                .formatted(
                        patterns(spec.topics()),
                        patterns(spec.groups()),
                        spec.copiesSchemas() ? "; schemas" : "",
                        spec.copiesAcls() ? "; ACLs" : "");
    }

    private static String patterns(NamePatterns patterns) {
        if (patterns.included().isEmpty()) return "none";
        return String.join(" ", patterns.included())
                + (patterns.excluded().isEmpty() ? "" : " except " + String.join(" ", patterns.excluded()));
    }

    private static List<Row> rows(List<MirrorStatus> mirrors) {
        var rows = new ArrayList<Row>();
        for (var mirror : mirrors)
            for (int number = 0; number < mirror.partitions().size(); number++)
                rows.add(new Row(mirror.topic(), number, mirror.partitions().get(number)));
        return rows;
    }

    private <T> List<T> shown(List<T> items) {
        return showsAll || items.size() <= MAX_ROWS ? items : items.subList(0, MAX_ROWS);
    }

    private void printRest(List<?> items, String noun) {
        int rest = items.size() - shown(items).size();
        if (rest > 0)
            println("and %s, which link status --all shows".formatted(CountFormat.format(rest, "more " + noun)));
    }

    private void fact(String name, String value) {
        if (!value.isEmpty()) println("%-9s %s".formatted(name, value));
    }

    private void println(String line) {
        context.out().println(line);
    }

    private void print(Table table) {
        table.print(context.out(), context.supportsStyle());
    }
}
