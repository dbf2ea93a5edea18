package io.millrace.node.restore;

import io.millrace.metadata.image.RemoteLog;
import io.millrace.metadata.image.ScramUser;
import io.millrace.metadata.image.Topic;
import io.millrace.metadata.image.TopicNameRules;
import io.millrace.model.PartitionId;
import io.millrace.tiering.backup.Backup;
import io.millrace.tiering.restore.RestorePlan;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/// Tells the operator what a restore brings back, and up to where.
///
/// @param location of the object store
record RestoreReport(String location, BackupSource.Found found, RestorePlan plan, boolean isReadOnly) {

    /// Lines, each with its line break.
    String text() {
        var backup = plan.backup();
        var lines = new ArrayList<String>();
        var clusterId = backup.image().clusterId();
        var what = isReadOnly ? "opened cluster " + clusterId + " read-only" : "restored cluster " + clusterId;
        lines.add("%s from %s, as of its backup of %s".formatted(what, location, time(backup.wallMs())));
        for (var damaged : found.damaged()) lines.add("  WARNING: a newer backup is damaged: " + damaged);
        lines.add("  " + counts(backup));
        for (var note : found.notes()) lines.add("  " + note);
        var empty = new ArrayList<String>();
        for (var topic : topics()) {
            if (Stream.of(found.backup(), backup)
                    .flatMap(each -> each.image().remoteLogs().ofTopic(topic.id()).values().stream())
                    .anyMatch(RemoteLog::hasRecords)) addPartitions(topic, lines);
            else empty.add(topic.name());
        }
        if (!empty.isEmpty())
            lines.add("  no records in the store (not tiered, or nothing uploaded): " + String.join(", ", empty));
        addFindings(plan.findings(), lines);
        int replicas = topics().stream()
                .flatMap(topic -> topic.partitions().stream())
                .mapToInt(state -> state.target().size())
                .max()
                .orElse(1);
        if (replicas > 1 && !isReadOnly)
            lines.add("  partitions had up to " + replicas + " replicas. Until nodes join they have 1, whatever"
                    + " min.insync.replicas says");
        if (!isReadOnly)
            lines.add(
                    "  the old backups, and objects that were not restored, stay in the store until: millrace storage discard");
        return String.join("\n", lines) + "\n";
    }

    private List<Topic> topics() {
        return plan.backup().image().topics().stream()
                .filter(topic -> !topic.isInternal() && !topic.name().equals(TopicNameRules.SCHEMAS))
                .sorted(Comparator.comparing(Topic::name))
                .toList();
    }

    private String counts(Backup backup) {
        var access = backup.image().accessControl();
        return "topics: %d, views: %d, groups: %d, users: %d, ACLs: %d, records of the schema registry: %d"
                .formatted(
                        topics().size(),
                        backup.image().views().size(),
                        backup.restoredGroups().size(),
                        access.scramCredentials().keySet().stream()
                                .map(ScramUser::name)
                                .distinct()
                                .count(),
                        access.acls().byId().size(),
                        backup.schemas().records().size());
    }

    private void addPartitions(Topic topic, List<String> lines) {
        for (int index = 0; index < topic.partitions().size(); index++) {
            var partition = new PartitionId(topic.id(), index);
            var log = plan.backup().image().remoteLogs().of(partition);
            var records = log.hasRecords()
                    ? "offsets %d to %d%s".formatted(log.startOffset(), log.endOffset() - 1, completeness(partition))
                    : "no records, continues at offset " + log.endOffset() + completeness(partition);
            long deletedEnd = Math.min(
                    log.endOffset(),
                    found.backup().image().remoteLogs().of(partition).startOffset());
            if (log.startOffset() < deletedEnd)
                records += ", with the deleted offsets before %d, which a group reads again".formatted(deletedEnd);
            var warnings = Objects.requireNonNull(plan.logs().get(partition)).warnings();
            lines.add("  %s-%d: %s%s"
                    .formatted(
                            topic.name(),
                            index,
                            records,
                            warnings.isEmpty() ? "" : ", WARNING: " + String.join("; ", warnings)));
        }
    }

    private String completeness(PartitionId partition) {
        return Objects.requireNonNull(plan.logs().get(partition))
                .completeness()
                .map(known -> (known.isEstimate() ? ", up to about " : ", up to ") + time(known.wallMs()))
                .orElse("");
    }

    private static void addFindings(RestorePlan.Findings findings, List<String> lines) {
        if (!findings.rolledBackTopics().isEmpty())
            lines.add("  topics that end before their last upload, so that transactions are whole: "
                    + String.join(", ", findings.rolledBackTopics()));
        if (!findings.rolledBackGroups().isEmpty())
            lines.add("  groups that go back to their last restored transaction: "
                    + String.join(", ", findings.rolledBackGroups()));
        findings.delayedRecords()
                .forEach((topic, count) -> lines.add("  delayed records that wait for %s: %d".formatted(topic, count)));
        for (var warning : findings.warnings()) lines.add("  WARNING: " + warning);
    }

    private static String time(long wallMs) {
        return Instant.ofEpochMilli(wallMs).truncatedTo(ChronoUnit.SECONDS).toString();
    }
}
