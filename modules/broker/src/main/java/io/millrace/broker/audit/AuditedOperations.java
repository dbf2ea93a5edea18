package io.millrace.broker.audit;

import io.millrace.client.operation.OwnerChangeOperation;
import io.millrace.link.query.LinkQuery;
import io.millrace.model.link.LinkRequest;
import io.millrace.model.storage.StorageQuery;
import io.millrace.wire.operation.DeadLetterTopicOperation;
import io.millrace.wire.operation.DelayedRecordsOperation;
import java.util.List;

/// The names of what a private operation changes; empty if a request changes nothing.
///
/// The action in an audit line is the carrier's API, which usually says nothing about the operation. So most names
/// begin with the operation, as in `link delete east`. The purge of delayed records and the creation of a
/// dead-letter topic name only the topic or the group, as Kafka's own requests of their carriers do.
public final class AuditedOperations {

    private static final String JOB = "storage job ";

    private AuditedOperations() {}

    public static List<String> link(LinkRequest request) {
        return switch (request) {
            case LinkRequest.Describe _, LinkRequest.Verify _, LinkRequest.Check _, LinkRequest.FindUncopied _ ->
                List.of();
            case LinkRequest.Create create -> create.isDryRun() ? List.of() : List.of("link create " + create.name());
            case LinkRequest.Alter alter -> List.of("link alter " + alter.name());
            case LinkRequest.Pause pause -> List.of("link pause " + pause.name());
            case LinkRequest.Resume resume -> List.of("link resume " + resume.name(), "repair " + resume.repair());
            case LinkRequest.Delete delete -> List.of("link delete " + delete.name());
            case LinkRequest.Forward forward ->
                List.of("link forward " + forward.name() + (forward.isOn() ? "" : " --off"));
            case LinkRequest.Promote promote -> List.of("link promote " + promote.name());
            case LinkRequest.Failover failover -> List.of("link failover " + failover.name());
            case LinkRequest.Reverse reverse ->
                reverse.isDryRun() ? List.of() : List.of("link reverse " + reverse.name());
            case LinkRequest.Unfence unfence ->
                unfence.isDryRun()
                        ? List.of()
                        : List.of("link unfence "
                                + String.join(" ", unfence.topics().included()));
        };
    }

    public static List<String> linkQuery(LinkQuery query) {
        if (!(query instanceof LinkQuery.SetExports(var exports))) return List.of();
        return exports.entrySet().stream()
                .filter(entry -> entry.getValue().isFenced())
                .map(entry -> "fence on topic id " + entry.getKey())
                .toList();
    }

    public static List<String> storage(StorageQuery query) {
        return switch (query) {
            case StorageQuery.Status _, StorageQuery.ListBackups _, StorageQuery.Verify _ -> List.of();
            case StorageQuery.Upload _ -> List.of("storage upload");
            case StorageQuery.Discard discard ->
                discard.isDryRun() ? List.of() : List.of(("storage discard " + discard.topic()).strip());
            case StorageQuery.Erase erase -> erase.isDryRun() ? List.of() : List.of("topic erase " + erase.topic());
            case StorageQuery.Flush flush -> List.of("storage flush", JOB + flush.id());
            case StorageQuery.RestoreTopic restore ->
                List.of("topic restore " + restore.topic(), "topic " + restore.newName(), JOB + restore.id());
        };
    }

    public static List<String> ownerChange(OwnerChangeOperation.Changes changes) {
        if (changes.validateOnly()) return List.of();
        return changes.all().stream()
                .map(change -> "owner of " + change.object())
                .toList();
    }

    public static List<String> delayedPurge(DelayedRecordsOperation.Question purge) {
        return List.of(AuditedNames.topic(purge.topic()));
    }

    public static List<String> deadLetterTopic(DeadLetterTopicOperation.Creation creation) {
        return List.of(AuditedNames.group(creation.group()));
    }

    /// Whether these are the names of a request that its client repeats until the job is done.
    static boolean isJob(List<String> names) {
        return names.getLast().startsWith(JOB);
    }
}
