package io.millrace.node.recovery;

import io.millrace.json.Json;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Describes a [RecoveryPlan] for people, and as JSON.
record PlanText(RecoveryPlan plan) {

    private static final int MAX_SHOWN_PARTITIONS = 20;

    /// What the recovery does, and what may be lost by it.
    List<String> lines() {
        var lines = new ArrayList<String>();
        lines.add("running     " + RecoveryPlan.format(plan.survivors()));
        lines.add("missing     " + RecoveryPlan.format(plan.missing()));
        lines.add("new voter   " + plan.generation().voter());
        lines.add("metadata    %d topics, up to index %d%s"
                .formatted(
                        plan.last().topics().size(),
                        plan.last().index(),
                        storedAt().map(time -> ", last changed " + time).orElse("")));
        lines.add("");
        lines.add("What may be lost:");
        lines.add("  - later changes of topics, settings, users and ACLs; what they have deleted is back");
        lines.add("  - records that missing nodes have acknowledged since, without the running ones");
        var offline = plan.offline();
        if (!offline.isEmpty())
            lines.add(
                    "  - records of these partitions, which have no leader until a missing node returns or you give them up:");
        offline.stream().limit(MAX_SHOWN_PARTITIONS).map(PlanText::describe).forEach(lines::add);
        if (offline.size() > MAX_SHOWN_PARTITIONS)
            lines.add("      %d more; --json shows all".formatted(offline.size() - MAX_SHOWN_PARTITIONS));
        long unwritable = plan.countUnwritable();
        if (unwritable > 0)
            lines.add("Partitions with too few replicas for acks=all, until the missing nodes return or are removed: "
                    + unwritable);
        if (plan.recovered().remoteLogs().isRecovering()) {
            lines.add("Tiered topics keep what the newest backup in the object store has,"
                    + " and have no leaders until it is read.");
            lines.add("If they get none, see the logs of the nodes, and: millrace storage status");
        }
        return lines;
    }

    private static String describe(RecoveryPlan.OfflinePartition partition) {
        var left = partition.surviving().isEmpty()
                ? "all records, since no running node has a replica"
                : "the latest records; older ones are on node " + RecoveryPlan.format(partition.surviving());
        return "      %s-%d: %s".formatted(partition.topic(), partition.partition(), left);
    }

    private Optional<String> storedAt() {
        return Optional.of(plan.storedMs())
                .filter(ms -> ms > 0)
                .map(ms -> Instant.ofEpochSecond(ms / 1000).toString());
    }

    String json(boolean isDryRun) {
        var offline = plan.offline().stream()
                .map(partition -> Json.object(
                        "topic", partition.topic(),
                        "partition", partition.partition(),
                        "complete", partition.complete(),
                        "running", partition.surviving()))
                .toList();
        return Json.toJson(Json.object(
                "dryRun", isDryRun,
                "recovery", plan.generation().number(),
                "voter", plan.generation().voter(),
                "running", plan.survivors(),
                "missing", plan.missing(),
                "index", plan.last().index(),
                "lastChanged", storedAt().orElse(null),
                "topics", plan.last().topics().size(),
                "offline", offline,
                "unwritable", plan.countUnwritable(),
                "next", plan.nextCommands()));
    }
}
