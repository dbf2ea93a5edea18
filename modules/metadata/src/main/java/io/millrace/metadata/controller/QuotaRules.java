package io.millrace.metadata.controller;

import io.millrace.metadata.command.AccessCommand.AlterQuotas;
import io.millrace.metadata.command.AccessCommand.QuotaChange;
import io.millrace.metadata.command.AccessCommand.QuotaEdit;
import io.millrace.metadata.command.AccessCommand.SetExceededDiskQuotas;
import io.millrace.metadata.command.ControllerResponse.AlteredQuotas;
import io.millrace.metadata.command.ControllerResponse.Done;
import io.millrace.metadata.command.ControllerResponse.QuotasAltered;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.MetadataRecord;
import io.millrace.metadata.image.MetadataRecord.DiskQuotaExceeded;
import io.millrace.metadata.image.MetadataRecord.QuotaSet;
import io.millrace.metadata.image.MetadataRecord.QuotaUnset;
import io.millrace.metadata.image.QuotaEntity;
import io.millrace.metadata.quota.DiskQuota;
import io.millrace.metadata.quota.QuotaType;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.protocol.Errors;

/// Decides changes of quotas. For each entity, either all changes are made or none.
///
/// Invariant: every prefix in [io.millrace.metadata.image.AccessControlImage#exceededDiskQuotas] has a disk quota.
final class QuotaRules {

    private static final Set<String> CLIENT_TYPES = Set.of(QuotaEntity.USER, QuotaEntity.CLIENT_ID);

    private QuotaRules() {}

    static ControllerResult alter(ClusterImage image, AlterQuotas command) {
        if (!image.level().includes(ClusterLevel.USERS))
            return ControllerResult.refused(
                    Errors.UNSUPPORTED_VERSION,
                    "Quotas cannot be set until the upgrade of the cluster is complete: when all nodes run the new"
                            + " release, type `millrace cluster upgrade`.");
        var records = new ArrayList<MetadataRecord>();
        var results = new ArrayList<AlteredQuotas>();
        var duplicates = DuplicateItems.find(
                command.changes().stream().map(QuotaChange::entity).toList());
        for (var change : command.changes()) {
            var result = duplicates.contains(change.entity())
                    ? invalid(change, "Each entity must appear at most once.")
                    : check(image, change);
            if (result.code() == Errors.NONE) addChanges(image, change, records);
            results.add(result);
        }
        return new ControllerResult(command.validateOnly() ? List.of() : records, new QuotasAltered(results));
    }

    /// Records the prefixes whose state has changed. A quota may have been removed since its use was measured.
    static ControllerResult setExceededDiskQuotas(ClusterImage image, SetExceededDiskQuotas command) {
        var before = image.accessControl().exceededDiskQuotas().all();
        var now = new TreeSet<>(command.prefixes());
        now.removeIf(prefix -> DiskQuota.limit(image.accessControl().quotas(), prefix) == 0);
        var records = new ArrayList<MetadataRecord>();
        for (var prefix : before) if (!now.contains(prefix)) records.add(new DiskQuotaExceeded(prefix, false));
        for (var prefix : now) if (!before.contains(prefix)) records.add(new DiskQuotaExceeded(prefix, true));
        return new ControllerResult(records, new Done());
    }

    private static AlteredQuotas check(ClusterImage image, QuotaChange change) {
        boolean isForDisk = change.entity().parts().containsKey(QuotaEntity.TOPIC_PREFIX);
        if (isForDisk && !image.level().includes(ClusterLevel.MULTI_TENANCY))
            return new AlteredQuotas(
                    change.entity(),
                    Errors.UNSUPPORTED_VERSION,
                    "Disk quotas cannot be set until the upgrade of the cluster is complete: when all nodes run the new"
                            + " release, type `millrace cluster upgrade`.");
        var problem = isForDisk ? findDiskQuotaProblem(change) : findProblem(change);
        return problem.isEmpty() ? new AlteredQuotas(change.entity(), Errors.NONE, null) : invalid(change, problem);
    }

    private static AlteredQuotas invalid(QuotaChange change, String problem) {
        return new AlteredQuotas(change.entity(), Errors.INVALID_REQUEST, problem);
    }

    private static String findDiskQuotaProblem(QuotaChange change) {
        var parts = change.entity().parts();
        if (parts.size() > 1) return "A topic prefix cannot be combined with other entity types";
        for (var edit : change.edits()) {
            if (!edit.name().equals(DiskQuota.NAME)) return "Invalid configuration key " + edit.name();
            var limit = edit.limit();
            var problem = limit == null ? "" : DiskQuota.findProblem(limit);
            if (!problem.isEmpty()) return problem;
        }
        return DiskQuota.findProblem(parts.getOrDefault(QuotaEntity.TOPIC_PREFIX, ""));
    }

    /// Why the change is invalid, in the words of Kafka; empty if it is valid.
    private static String findProblem(QuotaChange change) {
        var types = change.entity().parts().keySet();
        boolean isForIp = types.contains(QuotaEntity.IP);
        if (types.isEmpty()) return "Invalid empty client quota entity";
        if (isForIp && types.size() > 1)
            return "Invalid quota entity combination: IP cannot be combined with user or client-id";
        for (var type : types)
            if (!isForIp && !CLIENT_TYPES.contains(type)) return "Unhandled client quota entity type: " + type;
        var names = new HashSet<String>();
        for (var edit : change.edits()) {
            if (!names.add(edit.name())) return "Duplicate quota key " + edit.name();
            var problem = findProblem(edit, isForIp);
            if (!problem.isEmpty()) return problem;
        }
        return "";
    }

    private static String findProblem(QuotaEdit edit, boolean isForIp) {
        var limit = edit.limit();
        if (limit == null) return "";
        var type = QuotaType.find(edit.name()).filter(found -> found.isForIp() == isForIp);
        return type.isEmpty()
                ? "Invalid configuration key " + edit.name()
                : type.get().findProblem(limit);
    }

    private static void addChanges(ClusterImage image, QuotaChange change, List<MetadataRecord> records) {
        var before = image.accessControl().quotas().getOrDefault(change.entity(), Map.of());
        for (var edit : change.edits()) {
            var name = edit.name();
            var limit = edit.limit();
            if (limit == null && before.containsKey(name)) {
                records.add(new QuotaUnset(change.entity(), name));
                var prefix = change.entity().parts().get(QuotaEntity.TOPIC_PREFIX);
                if (prefix != null
                        && image.accessControl().exceededDiskQuotas().all().contains(prefix))
                    records.add(new DiskQuotaExceeded(prefix, false));
            }
            if (limit != null && !limit.equals(before.get(name)))
                records.add(new QuotaSet(change.entity(), name, limit));
        }
    }
}
