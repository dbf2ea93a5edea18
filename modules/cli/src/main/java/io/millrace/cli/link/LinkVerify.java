package io.millrace.cli.link;

import io.millrace.cli.command.CommandException;
import io.millrace.cli.command.CountFormat;
import io.millrace.cli.command.ExitCode;
import io.millrace.client.link.LinkDocuments;
import io.millrace.client.link.LinkRequests;
import io.millrace.json.Json;
import io.millrace.model.link.Difference;
import io.millrace.model.link.Lag;
import io.millrace.model.link.LinkRequest;
import io.millrace.model.link.LinkStatus;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// `millrace link verify`: compares mirrors with their source.
@Command(
        name = "verify",
        customSynopsis = "millrace link verify NAME [OPTION...]",
        description = "Compare the mirrors with their source by the checksums of all batches.",
        footer = {
            "",
            "Reads all copied records on both sides, changes nothing, and says what it did not compare.",
            "Exits with 1 if they differ, or a selected topic is not being copied. At most 100 differences are shown.",
            "JSON: {\"partitions\",\"records\",\"skipped\",\"differenceCount\",",
            "  \"differences\":[{\"topic\",\"partition\",\"detail\"}],\"notCompared\",\"uncopiedTopics\"}"
        })
final class LinkVerify extends NamedLinkCommand {

    private static final int MAX_SHOWN = 100;
    private static final Set<Difference.Kind> OMISSIONS =
            EnumSet.of(Difference.Kind.UNKNOWN, Difference.Kind.LINK, Difference.Kind.TOPIC);

    private record Mismatch(String topic, int partition, String detail) {}

    @Mixin
    private final TopicSelection topics = new TopicSelection();

    private final List<Mismatch> shown = new ArrayList<>();
    private final List<String> notCompared = new ArrayList<>();
    private final Set<String> uncopied = new TreeSet<>();
    private long partitions;
    private long records;
    private long skipped;
    private long differences;

    @Override
    int execute(LinkRequests links) throws Exception {
        var link = topics.of(links.describe(name));
        var mirrors = link.mirrors();
        if (mirrors.isEmpty())
            throw CommandException.notFound(
                    "link %s has no mirrors to compare".formatted(name), "see: millrace link status " + name);
        var polling = new LinkPolling(links, this::note);
        for (var mirror : mirrors)
            for (int partition = 0; partition < mirror.partitions().size(); partition++)
                compare(links, polling, mirror.topic(), partition);
        noteOmissions(links, link);
        if (json) printJson();
        else printText();
        return differences > 0 || !uncopied.isEmpty() ? ExitCode.FAILED : ExitCode.OK;
    }

    /// Ends at the first end offset that it sees, since a mirror may grow faster than it is compared.
    private void compare(LinkRequests links, LinkPolling polling, String topic, int partition)
            throws IOException, InterruptedException, CommandException {
        long offset = 0;
        long end = Long.MAX_VALUE;
        while (offset < end) {
            var request = new LinkRequest.Verify(name, topic, partition, offset);
            var step = polling.retry(() -> links.verify(request));
            records += step.records();
            skipped += step.skipped();
            for (var detail : step.differences())
                if (++differences <= MAX_SHOWN) shown.add(new Mismatch(topic, partition, detail));
            end = Math.min(end, step.endOffset());
            if (step.nextOffset() <= offset && offset < end)
                throw CommandException.failed(
                        "cannot compare %s, partition %d, beyond offset %d".formatted(topic, partition, offset), null);
            offset = step.nextOffset();
            polling.report(summary() + " so far");
        }
        partitions++;
    }

    private void noteOmissions(LinkRequests links, LinkStatus link) throws InterruptedException {
        uncopied.addAll(topics.uncopied(link));
        for (var mirror : link.mirrors())
            if (LinkDocuments.stoppedPartitions(List.of(mirror)) > 0) uncopied.add(mirror.topic());
        var behind = link.mirrors().stream()
                .filter(mirror -> !mirror.state().isDetached() && !Lag.NONE.equals(mirror.lag()))
                .toList();
        if (!behind.isEmpty()) notCompared.add("what was not copied yet; the lag was " + LinkText.lag(behind));
        for (var found : links.checkIfPossible(new LinkRequest.Check(name))) {
            found.trouble()
                    .uncopiedTopic()
                    .filter(topic -> topics.selects(link, topic))
                    .ifPresent(uncopied::add);
            if (OMISSIONS.contains(found.kind())
                    && (found.name().isEmpty() || topics.patterns().matches(found.name())))
                notCompared.add(found.reason());
        }
    }

    private String summary() {
        return "compared %s: %s, %s"
                .formatted(
                        CountFormat.format(partitions, "partition"),
                        CountFormat.format(records, "equal record"),
                        CountFormat.format(differences, "difference"));
    }

    private void printText() {
        for (var each : shown)
            out().println("%s, partition %d: %s".formatted(each.topic(), each.partition(), each.detail()));
        out().println(summary());
        if (skipped > 0)
            out().println("skipped %s that one side has deleted or compacted, or that lie before --start"
                    .formatted(CountFormat.format(skipped, "record")));
        notCompared.forEach(reason -> out().println("not compared: " + reason));
        if (!uncopied.isEmpty()) out().println("not being copied: " + String.join(" ", uncopied));
    }

    private void printJson() {
        var details = shown.stream()
                .map(each -> Json.object("topic", each.topic(), "partition", each.partition(), "detail", each.detail()))
                .toList();
        print(Json.object(
                "partitions",
                partitions,
                "records",
                records,
                "skipped",
                skipped,
                "differenceCount",
                differences,
                "differences",
                details,
                "notCompared",
                notCompared,
                "uncopiedTopics",
                List.copyOf(uncopied)));
    }
}
