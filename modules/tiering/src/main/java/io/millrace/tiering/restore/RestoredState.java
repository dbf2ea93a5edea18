package io.millrace.tiering.restore;

import io.millrace.config.TopicSettings;
import io.millrace.metadata.command.ConfigCommand;
import io.millrace.metadata.command.TopicCommand;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.ConfigResource;
import io.millrace.metadata.image.DeadLetterSources;
import io.millrace.metadata.image.MetadataRecord;
import io.millrace.metadata.image.Topic;
import io.millrace.metadata.image.TopicNameRules;
import io.millrace.model.Result;
import io.millrace.model.Task;
import io.millrace.tiering.access.StoreAccess;
import io.millrace.tiering.backup.Backups;
import io.millrace.tiering.backup.GroupOffsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.protocol.Errors;

/// Gives a reserved topic all that is not in its objects, and then its leaders. Belongs to the first event loop.
record RestoredState(StoreAccess access, Backups backups, Topic target, RestoreWarnings warnings) {

    /// For so long, coordinators and new leaders may be loading.
    private static final long WAIT_NS = TimeUnit.SECONDS.toNanos(15);

    /// @param hasMoved whether the positions of running members are void
    Task<?> restoreGroups(List<GroupOffsets> groups, boolean hasMoved) {
        var written = retry(() -> backups.restoreGroups(groups)
                .then(failed -> failed.entrySet().stream()
                        .filter(group -> group.getValue().exception() instanceof RetriableException)
                        .findFirst()
                        .map(group -> Task.<Map<String, Errors>>failed(
                                "group %s cannot get its offsets: %s".formatted(group.getKey(), group.getValue())))
                        .orElse(Task.of(failed))));
        return written.then(failed -> {
            for (var group : groups)
                if (failed.containsKey(group.group()))
                    warnings.add(
                            "group %s did not get its offsets back (%s). Stop its members, and set these with `millrace group reset-offsets`: %s"
                                    .formatted(group.group(), failed.get(group.group()), describe(group)));
            var moved = groups.stream()
                    .filter(group -> hasMoved && !group.isShareGroup())
                    .map(GroupOffsets::group)
                    .distinct()
                    .toList();
            return backups.runningGroups()
                    .rejoin(moved, target.id())
                    .then(_ -> failed.isEmpty() ? Task.done() : keepConsumedRecords());
        });
    }

    /// `retention.consumers=*` does not wait for a group without offsets.
    private Task<?> keepConsumedRecords() {
        var setting = TopicSettings.RETENTION_CONSUMERS;
        var groups = access.context()
                .topicValues()
                .apply(access.image(), target.name())
                .get(setting);
        if (!groups.contains(TopicSettings.ALL_CONSUMERS)) return Task.done();

        warnings.add("retention.consumers=* is switched off. Set it again when all groups have their offsets");
        var edit = new ConfigCommand.ConfigEdit(setting.name(), ConfigCommand.Op.SET, "");
        return access.submit(new ConfigCommand.AlterConfigs(
                List.of(new ConfigCommand.ConfigEdits(ConfigResource.topic(target.name()), List.of(edit))), false));
    }

    private static String describe(GroupOffsets group) {
        return group.offsets().stream()
                .map(entry -> "%d in partition %d"
                        .formatted(entry.offset(), entry.partition().index()))
                .collect(Collectors.joining(", "));
    }

    Task<?> restoreDelayed(TopicPart part) {
        var origin = part.source().origin();
        var owing = origin == null
                        || origin.image().topic(TopicNameRules.DELAYED_RECORDS).isEmpty()
                ? Task.of(part)
                : new TopicSource(origin, part.topic(), null).plan(access);
        return owing.then(owed -> {
            owed.plan().findings().warnings().forEach(warnings::add);
            return retry(() -> backups.restoreDelayed(owed.plan().backup(), _ -> target.id()));
        });
    }

    /// Comes last, since the restore cannot be repeated from then on.
    Task<?> fill(List<TopicPart> parts, List<RestoredLog> logs) {
        var records =
                new ArrayList<MetadataRecord>(List.of(new MetadataRecord.TopicCreated(target.id(), target.name())));
        for (var log : logs) {
            var partition = log.stored().partition();
            var state = target.partitions().get(partition.index()).inEpoch(log.firstEpoch());
            records.add(new MetadataRecord.PartitionCreated(target.id(), partition.index(), state));
            records.add(new MetadataRecord.RemoteLogSet(partition, log.remote()));
        }
        // the first part keeps its offsets, and may have records from after its backup
        if (access.image().level().includes(ClusterLevel.SPLITS))
            for (var split : parts.getFirst().topic().splits().all())
                records.add(new MetadataRecord.SplitChanged(target.id(), split.unsealed()));
        parts.stream()
                .flatMap(part -> Stream.ofNullable(part.image()
                        .provenance()
                        .deadLetterTopics()
                        .get(part.topic().id())))
                .reduce((earlier, later) -> new DeadLetterSources(
                        earlier.isAutomatic() && later.isAutomatic(),
                        earlier.with(later.all(), access.image()).all(),
                        List.of()))
                .ifPresent(sources -> records.add(new MetadataRecord.DeadLetterSourcesSet(target.id(), sources)));
        return access.submit(new TopicCommand.FillTopic(target.id(), records));
    }

    Task<?> checkSchemas(TopicSource source) {
        var backup = Objects.requireNonNullElse(source.origin(), source.backup());
        if (backup.schemas().records().isEmpty()) return Task.done();
        return retry(() -> backups.missingSchemas(backup))
                .onSuccess(missing ->
                        warnings.onMissingSchemas(missing, access.context().nodeId()))
                .onFailure(failure -> warnings.add(
                        "schemas of the records may be missing; _schemas cannot be read: " + failure.message()))
                .handle(_ -> Task.done());
    }

    private <T> Task<T> retry(Supplier<Task<? extends T>> work) {
        return retry(work, access.nowNs());
    }

    private <T> Task<T> retry(Supplier<Task<? extends T>> work, long startNs) {
        return work.get()
                .handle(result -> result instanceof Result.Failed<?> && access.nowNs() - startNs < WAIT_NS
                        ? access.after(access.backoffNs(1)).then(_ -> retry(work, startNs))
                        : Task.completed(result));
    }
}
