package io.millrace.tiering.restore;

import io.millrace.metadata.command.ControllerCommand;
import io.millrace.metadata.command.ControllerResponse;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.Deletion;
import io.millrace.metadata.image.ReservedTopics;
import io.millrace.metadata.image.TopicNameRules;
import io.millrace.metadata.image.UndoImage;
import io.millrace.model.Failure;
import io.millrace.model.Promise;
import io.millrace.model.Task;
import io.millrace.model.access.Operation;
import io.millrace.model.storage.StorageAnswer;
import io.millrace.model.storage.StorageQuery;
import io.millrace.tiering.access.StoreAccess;
import io.millrace.tiering.backup.Backups;
import io.millrace.tiering.write.WriteContext;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Brings a topic from the store into the running cluster, with a new id: checks the request, finds the [Lineage],
/// runs the [TopicRebuild], and reports what is missing. Can be repeated at any node. Belongs to the first event
/// loop.
public final class TopicRestore {

    /// What the client may do with the topic of a name.
    @FunctionalInterface
    public interface Permissions {
        Promise<Boolean> allows(Operation operation, String topic);
    }

    private static final Logger LOG = LoggerFactory.getLogger(TopicRestore.class);

    private static final int MAX_WARNINGS_IN_FAILURE = 3;
    private static final long WAIT_NS = TimeUnit.SECONDS.toNanos(10);

    private final StoreAccess access;
    private final StorageQuery.RestoreTopic request;
    private final RestoreWarnings warnings;
    private final TopicRebuild rebuild;

    /// Of a failure.
    private Errors code = Errors.KAFKA_STORAGE_ERROR;

    /// @param isLatest false when a later restore into the same topic has begun at this node
    public TopicRestore(
            WriteContext context, Backups backups, StorageQuery.RestoreTopic request, BooleanSupplier isLatest) {
        this.access = context.access();

        this.request = request;
        this.warnings = new RestoreWarnings(request.topic());
        this.rebuild = new TopicRebuild(context, backups, request, warnings, this::send, isLatest);
    }

    /// Call this once.
    public Promise<StorageAnswer> run(Permissions permissions) {
        var found = awaitStore()
                .handle(_ -> access.latestImage())
                .then(this::check)
                .then(_ -> new LineageSearch(access, request, warnings).run());
        var restored = found.then(lineage -> lineage.isEmpty() ? notFound() : restoreIfAllowed(lineage, permissions))
                .onSuccess(_ -> LOG.info("topic {} was restored as {}", request.topic(), request.newName()));
        return restored.<StorageAnswer>map(_ -> rebuild.progress(true)).orElse(failure -> {
            var reason = failure.message()
                    + warnings.all().stream()
                            .limit(MAX_WARNINGS_IN_FAILURE)
                            .map(warning -> "; " + warning)
                            .collect(Collectors.joining())
                    + (rebuild.isReserved()
                            ? ". Repeat the restore to continue it, or delete the topic " + request.newName()
                            : "");
            LOG.warn("topic {} was not restored: {}", request.topic(), reason);
            return new StorageAnswer.Failed(code, reason);
        });
    }

    /// A node that has just started has yet to check the store, or to repeat a check that has failed.
    private Task<?> awaitStore() {
        long startNs = access.nowNs();
        return Task.whileTrue(
                () -> access.isStarting() || (!access.check().mayWrite() && access.nowNs() - startNs < WAIT_NS),
                () -> access.after(access.backoffNs(1)).asTask());
    }

    private Task<?> check(ClusterImage image) {
        var invalid = TopicNameRules.validate(request.newName());
        if (invalid.isPresent()) return refuse(Errors.INVALID_TOPIC_EXCEPTION, invalid.get());
        for (var name : List.of(request.topic(), request.newName()))
            if (TopicNameRules.isInternal(name) || name.equals(TopicNameRules.SCHEMAS))
                return refuse(Errors.INVALID_REQUEST, name + " comes back only with the whole cluster");
        if (request.isUnadopted() && request.atMs() != null)
            return refuse(Errors.INVALID_REQUEST, "unadopted records cannot be chosen by time");
        if (request.hasNewOptions()
                && (!request.wantsLastState() || (request.merges() && request.deletedSinceMs() != null)))
            return refuse(Errors.INVALID_REQUEST, "--at, --unadopted, --merge and --deleted-since exclude each other");
        if (request.hasNewOptions() && !image.level().includes(ClusterLevel.UNDO))
            return refuse(
                    Errors.UNSUPPORTED_VERSION,
                    "the upgrade of the cluster is not complete; type: millrace cluster upgrade");
        boolean mayReplace = request.keepsName()
                && image.topic(request.topic())
                        .filter(topic -> !image.links().isReadOnly(topic.id()))
                        .isPresent();
        if (isNameTaken() && !mayReplace)
            return refuse(
                    Errors.TOPIC_ALREADY_EXISTS,
                    "topic %s exists. Choose another name with --as".formatted(request.newName()));
        return access.check().mayWrite()
                ? Task.done()
                : refuse(
                        Errors.KAFKA_STORAGE_ERROR,
                        "the store cannot be used: " + access.check().status().problem());
    }

    private boolean isNameTaken() {
        return access.image()
                .readableTopic(request.newName())
                .filter(topic -> !ReservedTopics.contains(access.image(), topic.id()))
                .isPresent();
    }

    private Task<?> notFound() {
        if (isNameTaken())
            return refuse(
                    Errors.TOPIC_ALREADY_EXISTS,
                    "topic %s exists. For its deleted records give --deleted-since; for a deleted topic of this name that is not restored yet, --merge; for a copy, --as with --at"
                            .formatted(request.newName()));
        var atMs = request.atMs();
        return refuse(
                Errors.UNKNOWN_TOPIC_OR_PARTITION,
                request.isUnadopted()
                        ? "the store has no records of %s that this cluster lacks".formatted(request.topic())
                        : "no backup%s has the topic %s; see `millrace storage backups`"
                                .formatted(
                                        atMs == null ? "" : " until " + Instant.ofEpochMilli(atMs), request.topic()));
    }

    /// A request may name a folder, so only the search tells whose records it reveals.
    private Task<?> restoreIfAllowed(Lineage lineage, Permissions permissions) {
        var replaced = lineage.live() == null || !request.keepsName()
                ? Task.done()
                : require(permissions, Operation.DELETE, lineage.first().name());
        return replaced.then(_ ->
                        require(permissions, Operation.READ, lineage.first().name()))
                .then(_ -> rebuild.run(lineage))
                .onSuccess(_ -> report(lineage));
    }

    private Task<?> require(Permissions permissions, Operation operation, String topic) {
        return permissions
                .allows(operation, topic)
                .then(isAllowed -> isAllowed
                        ? Task.done()
                        : refuse(
                                Errors.CLUSTER_AUTHORIZATION_FAILED,
                                "this restore needs permission to %s the topic of %s"
                                        .formatted(operation.name().toLowerCase(Locale.ROOT), request.topic())));
    }

    private void report(Lineage lineage) {
        var parts = rebuild.parts();
        var first = parts.getFirst();
        boolean isWhole = true;
        for (var part : parts.subList(0, lineage.stored().size())) isWhole &= reportEnd(part);

        if (request.isUnadopted() && first.source().origin() == null)
            warnings.add(
                    "no backup of the history of these records is left: delayed records and schemas may be missing, and deleted records may be back");
        if (parts.stream()
                .flatMap(part -> part.logs().stream())
                .noneMatch(log -> log.remote().hasRecords()))
            warnings.add(
                    isWhole
                            ? "the topic was empty; no record is missing"
                            : "the store has no records of this topic. For an earlier topic of the same name, give --at");
        long later = parts.stream()
                .skip(1)
                .flatMap(part -> part.logs().stream())
                .mapToLong(log -> log.remote().endOffset() - log.remote().startOffset())
                .sum();
        if (later > 0)
            warnings.add(
                    "the topic was created again after its deletion. The %d records since then follow the restored records, at new offsets; restart readers that are not in a group"
                            .formatted(later));
        if (request.keepsName()
                && parts.stream()
                        .anyMatch(part ->
                                !part.image().links().exports(part.topic().id()).isEmpty()))
            warnings.add(
                    "the topic has a new id, so its mirrors in other clusters stop; see `millrace link status` there");
    }

    /// Returns whether all records are known to be back.
    private boolean reportEnd(TopicPart part) {
        var findings = part.plan().findings();
        findings.warnings().forEach(warnings::add);
        if (!findings.rolledBackTopics().isEmpty())
            warnings.add("the topic ends before its last upload, so that transactions are whole");
        var id = part.topic().id();
        return request.wantsLastState()
                && access.image().wasDeleted(id)
                && warnings.compare(
                        part,
                        UndoImage.lastDeletion(access.image(), id)
                                .map(Deletion::saved)
                                .orElse(null));
    }

    /// Succeeds when this loop's image has the outcome.
    private Task<?> send(ControllerCommand command) {
        return access.context()
                .peers()
                .sendCommand(command, access.loop())
                .then(response -> response instanceof ControllerResponse.Refused refused
                        ? refuse(refused.code(), refused.message())
                        : access.latestImage());
    }

    private Task<?> refuse(Errors error, String reason) {
        code = error;
        return Task.failed(Failure.Kind.REFUSED, reason);
    }

    /// How far the restore is, while it runs.
    public StorageAnswer progress() {
        return rebuild.progress(false);
    }
}
