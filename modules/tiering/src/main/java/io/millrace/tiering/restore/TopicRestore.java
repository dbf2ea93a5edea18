package io.millrace.tiering.restore;

import io.millrace.config.TopicSettings;
import io.millrace.metadata.controller.ConfigCommand;
import io.millrace.metadata.controller.ControllerCommand;
import io.millrace.metadata.controller.ControllerResponse;
import io.millrace.metadata.controller.TopicCommand;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ConfigResource;
import io.millrace.metadata.image.MetadataRecord;
import io.millrace.metadata.image.ReservedTopics;
import io.millrace.metadata.image.Topic;
import io.millrace.metadata.image.TopicNameRules;
import io.millrace.model.Failure;
import io.millrace.model.OffsetRange;
import io.millrace.model.PartitionId;
import io.millrace.model.Promise;
import io.millrace.model.Result;
import io.millrace.model.Task;
import io.millrace.model.storage.StorageAnswer;
import io.millrace.model.storage.StorageQuery;
import io.millrace.tiering.access.StoreAccess;
import io.millrace.tiering.backup.Backup;
import io.millrace.tiering.backup.Backups;
import io.millrace.tiering.backup.GroupOffsets;
import io.millrace.tiering.write.WriteContext;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Brings a topic from the store into the running cluster, with a new id: finds it, reserves the new topic, copies the
/// objects, and has the controller elect leaders. Can be repeated at any node. Belongs to the first event loop.
///
/// Invariant: the objects are planned after the reservation, which stops deletions in the store.
public final class TopicRestore {

    private static final Logger LOG = LoggerFactory.getLogger(TopicRestore.class);

    private static final long WAIT_NS = TimeUnit.SECONDS.toNanos(10);

    /// Further warnings are only logged.
    private static final int MAX_WARNINGS = 1_000;

    private final StoreAccess access;
    private final Backups backups;
    private final StorageQuery.RestoreTopic request;
    private final TopicCopy copy;
    private final List<String> warnings = new ArrayList<>();
    private Uuid target = Uuid.ZERO_UUID;
    private long backupWallMs;
    private List<OffsetRange> partitions = List.of();

    /// Of a failure.
    private Errors code = Errors.KAFKA_STORAGE_ERROR;

    /// @param isLatest false when a later restore into the same topic has begun at this node
    public TopicRestore(
            WriteContext context, Backups backups, StorageQuery.RestoreTopic request, BooleanSupplier isLatest) {
        this.access = context.access();
        this.backups = backups;
        this.request = request;
        this.copy = new TopicCopy(context, () -> isLatest.getAsBoolean() && isReserved(), this::warn);
    }

    /// Call this once.
    ///
    /// @param mayRead whether the client may read the topic of a name
    public Promise<StorageAnswer> run(Function<String, Promise<Boolean>> mayRead) {
        var found = awaitStore()
                .handle(_ -> access.latestImage())
                .then(this::check)
                .then(_ -> new TopicSearch(access, request, this::warn).run());
        var restored = found.then(source -> source.isPresent() ? restoreIfAllowed(source.get(), mayRead) : notFound())
                .onSuccess(_ -> LOG.info("topic {} was restored as {}", request.topic(), request.newName()));
        return restored.<StorageAnswer>map(_ -> progress(true)).orElse(failure -> {
            var reason = failure.message()
                    + (isReserved()
                            ? ". Repeat the restore to continue it, or delete the topic " + request.newName()
                            : "");
            LOG.warn("topic {} was not restored: {}", request.topic(), reason);
            return new StorageAnswer.Failed(code, reason);
        });
    }

    /// A node that has just started has yet to check the store.
    private Task<?> awaitStore() {
        long startNs = access.nowNs();
        return Task.whileTrue(
                () -> !access.check().mayWrite() && access.nowNs() - startNs < WAIT_NS,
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
        if (image.readableTopic(request.newName())
                .filter(topic -> !ReservedTopics.contains(image, topic.id()))
                .isPresent())
            return refuse(
                    Errors.TOPIC_ALREADY_EXISTS,
                    "topic %s exists. Choose another name with --as, and a time before the loss with --at"
                            .formatted(request.newName()));
        return access.check().mayWrite()
                ? Task.done()
                : refuse(
                        Errors.KAFKA_STORAGE_ERROR,
                        "the store cannot be used: " + access.check().status().problem());
    }

    private Task<?> notFound() {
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
    private Task<?> restoreIfAllowed(TopicSource source, Function<String, Promise<Boolean>> mayRead) {
        return mayRead.apply(source.topic().name())
                .then(isAllowed -> isAllowed
                        ? restore(source)
                        : refuse(
                                Errors.CLUSTER_AUTHORIZATION_FAILED,
                                "this restore needs permission to read the topic of " + request.topic()));
    }

    private Task<?> restore(TopicSource source) {
        var id = source.topic().id();
        backupWallMs = source.backup().wallMs();
        for (var view : source.backup().image().viewsOf(id)) warn("the view %s is not restored".formatted(view.name()));
        if (request.atMs() == null
                && !request.isUnadopted()
                && access.image().topic(id).isPresent())
            warn(
                    "this copies the topic %s as it is now. For deleted records, or an earlier topic of this name, give --at"
                            .formatted(request.topic()));
        warnOfGroupSettings(source);
        var planned = reserve(source).then(_ -> plan(source.backup(), id));
        return planned.then(plan -> copy.run(plan, target)
                .then(logs -> restoreGroups(plan.backup(), id).then(_ -> finish(source, plan, logs))));
    }

    /// The order, retries and dead-letter topic of a queue are settings of its group.
    private void warnOfGroupSettings(TopicSource source) {
        for (var group : source.backup().groups()) {
            var resource = new ConfigResource(ConfigResource.Kind.GROUP, group.group());
            var settings = source.backup().image().config(resource);
            boolean isReader = group.offsets().stream()
                    .anyMatch(entry ->
                            entry.partition().topicId().equals(source.topic().id()));
            if (isReader
                    && !settings.isEmpty()
                    && access.image().config(resource).isEmpty())
                warn(
                        "the settings of the queue or group %s are not restored: %s. Set them before it runs, and restore its dead-letter topic, if any"
                                .formatted(group.group(), new TreeMap<>(settings)));
        }
    }

    /// The topic gets its leaders after its delayed records, since the restore cannot be repeated from then on.
    private Task<?> finish(TopicSource source, RestorePlan plan, List<RestoredLog> logs) {
        plan.findings().warnings().forEach(this::warn);
        if (!plan.findings().rolledBackTopics().isEmpty())
            warn("the topic ends before its last upload, so that transactions are whole");
        var origin = source.origin();
        if (request.isUnadopted() && origin == null)
            warn(
                    "no backup of the history of these records is left: delayed records and schemas may be missing, and deleted records may be back");
        var backup = origin == null ? plan.backup() : origin;
        var owing = origin == null
                        || origin.image().topic(TopicNameRules.DELAYED_RECORDS).isEmpty()
                ? Task.of(plan)
                : plan(origin, source.topic().id());
        var delayed = owing.then(owed -> {
            owed.findings().warnings().forEach(this::warn);
            return retry(() -> backups.restoreDelayed(owed.backup(), _ -> target), access.nowNs());
        });
        return delayed.then(_ -> fill(source, logs)).then(_ -> warnOfSchemas(backup));
    }

    private Task<RestorePlan> plan(Backup backup, Uuid id) {
        return RestorePlan.of(backup, topic -> topic.id().equals(id), access.store(), access.loop(), false);
    }

    /// New leaders take a moment to load their logs.
    private <T> Task<T> retry(Supplier<Task<? extends T>> work, long startNs) {
        return work.get()
                .handle(result -> result instanceof Result.Failed<?> && access.nowNs() - startNs < WAIT_NS
                        ? access.after(access.backoffNs(1)).then(_ -> retry(work, startNs))
                        : Task.completed(result));
    }

    /// They are not imported: their subjects may have other versions by now, and rights of their own.
    private Task<?> warnOfSchemas(Backup backup) {
        if (backup.schemas().records().isEmpty()) return Task.done();
        return retry(() -> backups.missingSchemas(backup), access.nowNs())
                .onSuccess(missing -> {
                    missing.forEach(schema -> LOG.warn("this cluster lacks a schema of the backup: {}", schema));
                    if (!missing.isEmpty())
                        warn(
                                "this cluster lacks %d of the schemas in the backup, which the records may need. The log of node %d has them; import them with their ids"
                                        .formatted(
                                                missing.size(), access.context().nodeId()));
                })
                .onFailure(failure ->
                        warn("schemas of the records may be missing; _schemas cannot be read: " + failure.message()))
                .handle(_ -> Task.done());
    }

    private Task<?> reserve(TopicSource source) {
        var creation = source.creation(request.newName(), access);
        return send(new TopicCommand.ReserveTopic(creation)).then(_ -> {
            target = access.image()
                    .topic(request.newName())
                    .map(Topic::id)
                    .filter(id -> ReservedTopics.haveSameSource(
                            id, creation.topics().getFirst().id()))
                    .orElse(Uuid.ZERO_UUID);
            return isReserved()
                    ? Task.done()
                    : refuse(Errors.INVALID_REQUEST, "the new topic was deleted or replaced meanwhile");
        });
    }

    /// Groups continue only in a topic that has its old name.
    private Task<?> restoreGroups(Backup backup, Uuid source) {
        if (!request.newName().equals(request.topic()) || !isReserved()) return Task.done();
        var groups = new ArrayList<GroupOffsets>();
        for (var group : backup.restoredGroups()) {
            var offsets = group.offsets().stream()
                    .filter(entry -> entry.partition().topicId().equals(source))
                    .map(entry -> new GroupOffsets.Entry(
                            new PartitionId(target, entry.partition().index()),
                            entry.offset(),
                            entry.metadata(),
                            entry.skippedEnd()))
                    .toList();
            if (!offsets.isEmpty()) groups.add(new GroupOffsets(group.group(), group.isShareGroup(), offsets));
        }
        return backups.restoreGroups(groups).then(failed -> {
            for (var group : groups)
                if (failed.containsKey(group.group()))
                    warn(
                            "group %s did not get its offsets back (%s). Stop its members, and set these with `millrace group reset-offsets`: %s"
                                    .formatted(group.group(), failed.get(group.group()), describe(group)));
            return failed.isEmpty() ? Task.done() : keepConsumedRecords();
        });
    }

    /// `retention.consumers=*` does not wait for a group without offsets.
    private Task<?> keepConsumedRecords() {
        var setting = TopicSettings.RETENTION_CONSUMERS;
        var groups = access.context()
                .topicValues()
                .apply(access.image(), request.newName())
                .get(setting);
        if (!groups.contains(TopicSettings.ALL_CONSUMERS)) return Task.done();
        warn("retention.consumers=* is switched off. Set it again when all groups have their offsets");
        var edit = new ConfigCommand.ConfigEdit(setting.name(), ConfigCommand.Op.SET, "");
        return send(new ConfigCommand.AlterConfigs(
                List.of(new ConfigCommand.ConfigEdits(ConfigResource.topic(request.newName()), List.of(edit))), false));
    }

    private static String describe(GroupOffsets group) {
        return group.offsets().stream()
                .map(entry -> "%d in partition %d"
                        .formatted(entry.offset(), entry.partition().index()))
                .collect(Collectors.joining(", "));
    }

    private Task<?> fill(TopicSource source, List<RestoredLog> logs) {
        partitions = logs.stream()
                .map(log ->
                        new OffsetRange(log.remote().startOffset(), log.remote().endOffset()))
                .toList();
        if (logs.stream().noneMatch(log -> log.remote().hasRecords()))
            warn("the store has no records of this topic. For an earlier topic of the same name, give --at");
        var records =
                new ArrayList<MetadataRecord>(List.of(new MetadataRecord.TopicCreated(target, request.newName())));
        for (var log : logs) {
            var partition = log.stored().partition();
            var state = source.topic().partitions().get(partition.index());
            records.add(
                    new MetadataRecord.PartitionCreated(target, partition.index(), state.inEpoch(log.firstEpoch())));
            records.add(new MetadataRecord.RemoteLogSet(partition, log.remote()));
        }
        var deadLetters = source.backup()
                .image()
                .provenance()
                .deadLetterTopics()
                .get(source.topic().id());
        if (deadLetters != null) records.add(new MetadataRecord.DeadLetterSourcesSet(target, deadLetters));
        return send(new TopicCommand.FillTopic(target, records));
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

    private boolean isReserved() {
        return ReservedTopics.contains(access.image(), target);
    }

    private void warn(String warning) {
        if (warnings.contains(warning)) return;
        LOG.warn("restore of topic {}: {}", request.topic(), warning);
        if (warnings.size() < MAX_WARNINGS) warnings.add(warning);
    }

    /// How far the restore is, while it runs.
    public StorageAnswer progress() {
        return progress(false);
    }

    private StorageAnswer progress(boolean isDone) {
        return new StorageAnswer.RestoredTopic(
                isDone, backupWallMs, copy.copiedBytes(), copy.totalBytes(), partitions, warnings);
    }
}
