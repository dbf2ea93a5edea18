package io.millrace.broker.audit;

import io.millrace.broker.operation.Change;
import io.millrace.client.operation.AccessControlOperation;
import io.millrace.client.operation.OwnerChangeOperation;
import io.millrace.link.query.LinkQuery;
import io.millrace.model.link.LinkRequest;
import io.millrace.model.link.NamePatterns;
import io.millrace.model.storage.StorageQuery;
import io.millrace.wire.operation.DeadLetterTopicOperation;
import io.millrace.wire.operation.DelayedRecordsOperation;
import java.util.List;
import java.util.Optional;

/// What each private operation changes; empty if a request changes nothing.
public final class AuditedOperations {

    private static final String JOB = "storage job ";
    private static final String ALL_TOPICS = "all topics";

    private AuditedOperations() {}

    public static Optional<Change> link(LinkRequest request) {
        return switch (request) {
            case LinkRequest.Describe _, LinkRequest.Verify _, LinkRequest.Check _, LinkRequest.FindUncopied _ ->
                Optional.empty();
            case LinkRequest.Create create ->
                create.isDryRun() ? Optional.empty() : Change.of("CreateLink", linkName(create.name()));
            case LinkRequest.Alter alter -> Change.of("AlterLink", linkName(alter.name()));
            case LinkRequest.Pause pause -> Change.of("PauseLink", linkName(pause.name()));
            case LinkRequest.Resume resume ->
                Change.of("ResumeLink", linkName(resume.name()), topics(resume.topics()), "repair " + resume.repair());
            case LinkRequest.Delete delete -> Change.of("DeleteLink", linkName(delete.name()));
            case LinkRequest.Forward forward ->
                Change.of(forward.isOn() ? "StartLinkForwarding" : "StopLinkForwarding", linkName(forward.name()));
            case LinkRequest.Promote promote ->
                Change.of("PromoteLink", linkName(promote.name()), topics(promote.topics()));
            case LinkRequest.Failover failover ->
                Change.of("FailOverLink", linkName(failover.name()), topics(failover.topics()));
            case LinkRequest.Reverse reverse ->
                reverse.isDryRun()
                        ? Optional.empty()
                        : Change.of("ReverseLink", linkName(reverse.name()), topics(reverse.topics()));
            case LinkRequest.Unfence unfence ->
                unfence.isDryRun() ? Optional.empty() : Change.of("UnfenceTopics", topics(unfence.topics()));
        };
    }

    private static String linkName(String name) {
        return "link " + name;
    }

    private static String topics(NamePatterns patterns) {
        return "topics " + String.join(", ", patterns.included())
                + (patterns.excluded().isEmpty() ? "" : " except " + String.join(", ", patterns.excluded()));
    }

    public static Optional<Change> linkQuery(LinkQuery query) {
        if (!(query instanceof LinkQuery.SetExports(var exports))) return Optional.empty();
        var fenced = exports.entrySet().stream()
                .filter(entry -> entry.getValue().isFenced())
                .map(entry -> AuditedNames.topic(entry.getKey()))
                .toList();
        return Change.of("FenceTopics", fenced);
    }

    public static Optional<Change> storage(StorageQuery query) {
        return switch (query) {
            case StorageQuery.Status _, StorageQuery.ListBackups _, StorageQuery.Verify _ -> Optional.empty();
            case StorageQuery.Upload upload ->
                Change.of(
                        "UploadPartitions",
                        upload.targets().stream()
                                .map(target ->
                                        AuditedNames.topic(target.partition().topicId()))
                                .distinct()
                                .toList());
            case StorageQuery.Discard discard ->
                discard.isDryRun()
                        ? Optional.empty()
                        : Change.of(
                                "DiscardStoredRecords",
                                discard.topic().isEmpty() ? ALL_TOPICS : AuditedNames.topic(discard.topic()));
            case StorageQuery.Erase erase ->
                erase.isDryRun() ? Optional.empty() : Change.of("EraseTopic", AuditedNames.topic(erase.topic()));
            case StorageQuery.Flush flush -> Change.of("FlushStorage", ALL_TOPICS, JOB + flush.id());
            case StorageQuery.RestoreTopic restore ->
                Change.of(
                        "RestoreTopic",
                        AuditedNames.topic(restore.topic()),
                        AuditedNames.topic(restore.newName()),
                        JOB + restore.id());
        };
    }

    public static Optional<Change> ownerChange(OwnerChangeOperation.Changes changes) {
        if (changes.validateOnly()) return Optional.empty();
        return Change.of(
                "AlterOwners",
                changes.all().stream().map(change -> change.object().toString()).toList());
    }

    public static Optional<Change> accessControl(AccessControlOperation.Action action) {
        var name = switch (action) {
            case PREPARE -> "PrepareAccessControl";
            case ENABLE -> "EnableAccessControl";
        };
        return Optional.of(new Change(name, List.of("cluster")));
    }

    public static Optional<Change> delayedPurge(DelayedRecordsOperation.Question purge) {
        return Change.of("PurgeDelayedRecords", AuditedNames.topic(purge.topic()));
    }

    public static Optional<Change> deadLetterTopic(DeadLetterTopicOperation.Creation creation) {
        return Change.of("CreateDeadLetterTopic", AuditedNames.group(creation.group()));
    }

    /// Whether these are the names of a request that its client repeats until the job is done.
    static boolean isJob(List<String> names) {
        return names.getLast().startsWith(JOB);
    }
}
