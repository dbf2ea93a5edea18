package io.millrace.registry.state;

import io.millrace.registry.state.Decision.Accepted;
import io.millrace.registry.state.Decision.Refused;
import io.millrace.registry.state.RegistryRecord.AssociationChange;
import io.millrace.registry.state.RegistryRecord.ConfigChange;
import io.millrace.registry.state.RegistryRecord.ContextChange;
import io.millrace.registry.state.RegistryRecord.ModeChange;
import io.millrace.registry.state.RegistryRecord.SchemaChange;
import io.millrace.registry.state.RegistryRecord.SubjectDeletion;
import java.util.ArrayList;
import java.util.List;

/// Soft and permanent deletion of versions and subjects. A soft-deleted version can still decode records.
public final class DeletionRules {

    private final RegistryState state;

    DeletionRules(RegistryState state) {
        this.state = state;
    }

    /// @return the deleted versions
    public Decision<List<Integer>> deleteSubject(String subject, boolean isPermanent) {
        return state.associationsOf(subject).isEmpty()
                ? deleteAllVersions(subject, isPermanent)
                : isAssociated(subject);
    }

    /// @param cascades whether the subjects of strong associations are deleted, too, but not for good
    public Decision<List<Association>> deleteAssociations(List<Association> associations, boolean cascades) {
        if (associations.isEmpty()) {
            return new Refused<>(RegistryError.ASSOCIATION_NOT_FOUND, "There is no such association.");
        }
        var changes = new ArrayList<RegistryRecord>();
        for (var association : associations) {
            String subject = association.subject();
            if (state.modeInScope(subject).isReadOnly()) return readOnly(subject);
            changes.add(new AssociationChange(association.key(), null));
            if (!cascades || !association.isStrong() || state.latest(subject) == null) continue;
            switch (deleteAllVersions(subject, false)) {
                case Accepted<List<Integer>>(var deletions, var _) -> changes.addAll(deletions);
                case Refused<List<Integer>> refused -> {
                    return refused.cast();
                }
            }
        }
        return new Accepted<>(changes, associations);
    }

    private Decision<List<Integer>> deleteAllVersions(String subject, boolean isPermanent) {
        var versions = isPermanent ? List.copyOf(state.versions(subject).values()) : state.activeVersions(subject);
        if (state.versions(subject).isEmpty()) {
            return new Refused<>(RegistryError.SUBJECT_NOT_FOUND, "Subject '" + subject + "' not found.");
        }
        if (versions.isEmpty()) {
            return new Refused<>(
                    RegistryError.SUBJECT_SOFT_DELETED,
                    "Subject '" + subject + "' is deleted already. Set permanent=true to delete it permanently.");
        }
        if (state.modeInScope(subject).isReadOnly()) return readOnly(subject);
        if (isPermanent && !state.activeVersions(subject).isEmpty()) {
            return new Refused<>(
                    RegistryError.SUBJECT_NOT_SOFT_DELETED,
                    "Subject '" + subject + "' has to be deleted without permanent=true first.");
        }
        var numbers = versions.stream().map(SchemaVersion::version).toList();
        for (var referrer : state.referrers(subject, numbers::contains, isPermanent)) {
            if (!referrer.subject().equals(subject)) return isReferenced(subject, referrer);
        }
        var changes = new ArrayList<RegistryRecord>();
        if (isPermanent) {
            // The latest first, because it may refer to others of the subject.
            for (var version : numbers.reversed()) changes.add(new SchemaChange(subject, version, null));
            addSettings(changes, subject);
        } else {
            changes.add(new SubjectDeletion(subject, numbers.getLast()));
        }
        return new Accepted<>(changes, numbers);
    }

    /// @param version -1 for the latest one
    /// @return the deleted version
    public Decision<Integer> deleteVersion(String subject, int version, boolean isPermanent) {
        var schema = state.version(subject, version, true);
        if (schema == null) {
            return state.versions(subject).isEmpty()
                    ? new Refused<>(RegistryError.SUBJECT_NOT_FOUND, "Subject '" + subject + "' not found.")
                    : new Refused<>(RegistryError.VERSION_NOT_FOUND, "Version " + version + " not found.");
        }
        String name = "Version " + schema.version() + " of the subject '" + subject + "'";
        if (schema.isDeleted() && !isPermanent) {
            return new Refused<>(
                    RegistryError.VERSION_SOFT_DELETED,
                    name + " is deleted already. Set permanent=true to delete it permanently.");
        }
        if (state.modeInScope(subject).isReadOnly()) return readOnly(subject);
        if (!schema.isDeleted() && isPermanent) {
            return new Refused<>(
                    RegistryError.VERSION_NOT_SOFT_DELETED, name + " has to be deleted without permanent=true first.");
        }
        boolean isLast = state.activeVersions(subject).equals(List.of(schema));
        if (isLast && !state.associationsOf(subject).isEmpty()) return isAssociated(subject);
        var referrers = state.referrers(subject, other -> other == schema.version(), isPermanent);
        if (!referrers.isEmpty()) return isReferenced(subject, referrers.getFirst());

        var changes = new ArrayList<RegistryRecord>();
        changes.add(new SchemaChange(subject, schema.version(), isPermanent ? null : schema.asDeleted()));
        if (isPermanent && state.versions(subject).size() == 1) addSettings(changes, subject);
        return new Accepted<>(changes, schema.version());
    }

    /// Removes a context from the list; it must have no subjects.
    public Decision<String> deleteContext(String context) {
        String scope = new SubjectName(context, "").text();
        if (scope.isEmpty() || state.hasVersions(scope, true)) {
            return new Refused<>(
                    RegistryError.CONTEXT_NOT_EMPTY,
                    "The context '" + context + "' is not empty. Delete its subjects permanently first.");
        }
        return new Accepted<>(List.of(new ContextChange(context, false)), context);
    }

    /// A subject that is created again later does not get old settings.
    private void addSettings(List<RegistryRecord> changes, String subject) {
        if (state.mode(subject) != null) changes.add(new ModeChange(subject, null));
        if (state.config(subject) != null) changes.add(new ConfigChange(subject, null));
    }

    private <T> Refused<T> readOnly(String subject) {
        return new Refused<>(RegistryError.OPERATION_NOT_PERMITTED, state.describeReadOnly(subject));
    }

    private static <T> Refused<T> isReferenced(String subject, SchemaVersion referrer) {
        return new Refused<>(
                RegistryError.REFERENCE_EXISTS,
                "Version " + referrer.version() + " of the subject '" + referrer.subject() + "' refers to the subject '"
                        + subject + "'. Delete it first.");
    }

    private static <T> Refused<T> isAssociated(String subject) {
        return new Refused<>(
                RegistryError.ASSOCIATION_EXISTS,
                "A topic is associated with the subject '" + subject + "'. Delete the association first.");
    }
}
