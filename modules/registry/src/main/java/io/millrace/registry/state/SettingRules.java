package io.millrace.registry.state;

import io.millrace.registry.state.Decision.Accepted;
import io.millrace.registry.state.Decision.Refused;
import io.millrace.registry.state.RegistryRecord.ConfigChange;
import io.millrace.registry.state.RegistryRecord.DeletedVersionsClearance;
import io.millrace.registry.state.RegistryRecord.ModeChange;
import io.millrace.registry.state.RegistryRecord.SchemaChange;
import java.util.ArrayList;
import java.util.List;

/// Changes settings and modes of subjects, contexts and, with the empty subject, of everything.
public final class SettingRules {

    private final RegistryState state;

    SettingRules(RegistryState state) {
        this.state = state;
    }

    /// @param changes settings to change, or to remove if they are `null`
    /// @return all settings of the subject
    public Decision<RegistryConfig> changeConfig(String subject, RegistryConfig changes) {
        if (state.modeInScope(subject).isReadOnly()) return readOnly(subject);
        var after = state.storedConfig(subject).with(changes);
        return new Accepted<>(List.of(new ConfigChange(subject, after)), after);
    }

    /// @return the settings so far
    public Decision<RegistryConfig> deleteConfig(String subject) {
        var before = state.config(subject);
        if (before == null) {
            return new Refused<>(
                    RegistryError.SUBJECT_NOT_FOUND, "Subject '" + subject + "' has no settings of its own.");
        }
        if (state.modeInScope(subject).isReadOnly()) return readOnly(subject);
        return new Accepted<>(List.of(new ConfigChange(subject, null)), before);
    }

    /// @param isForced whether schemas may exist already when the mode becomes [RegistryMode#IMPORT]
    public Decision<RegistryMode> changeMode(String subject, RegistryMode mode, boolean isForced) {
        var changes = new ArrayList<RegistryRecord>();
        if (mode == RegistryMode.IMPORT && state.modeInScope(subject) != mode && !isForced) {
            if (state.hasVersions(subject, false)) {
                return new Refused<>(
                        RegistryError.OPERATION_NOT_PERMITTED,
                        "The mode IMPORT is for subjects without schemas. Set force=true if the imported schemas fit "
                                + "to those that exist.");
            }
            // Ids and versions of deleted schemas must not get into the way of imported ones.
            for (var schema : state.versionsWithin(subject)) {
                var referrers = state.referrers(schema.subject(), version -> version == schema.version(), true);
                if (!referrers.isEmpty()) {
                    return new Refused<>(
                            RegistryError.REFERENCE_EXISTS,
                            "The subject '" + referrers.getFirst().subject() + "' refers to the deleted subject '"
                                    + schema.subject() + "'.");
                }
                changes.add(new SchemaChange(schema.subject(), schema.version(), null));
            }
            changes.add(new DeletedVersionsClearance(subject));
        }
        changes.add(new ModeChange(subject, mode));
        return new Accepted<>(changes, mode);
    }

    /// @param isRecursive whether all subjects of a context lose their modes, too
    /// @return the mode so far
    public Decision<RegistryMode> deleteMode(String subject, boolean isRecursive) {
        var before = state.mode(subject);
        if (before == null && !isRecursive) {
            return new Refused<>(RegistryError.SUBJECT_NOT_FOUND, "Subject '" + subject + "' has no mode of its own.");
        }
        var changes = new ArrayList<RegistryRecord>();
        changes.add(new ModeChange(subject, null));
        if (isRecursive && SubjectName.parse(subject).name().isEmpty()) {
            for (var other : state.subjectsWithMode(subject)) {
                if (!other.equals(subject)) changes.add(new ModeChange(other, null));
            }
        }
        return new Accepted<>(changes, before == null ? RegistryMode.READWRITE : before);
    }

    private <T> Refused<T> readOnly(String subject) {
        return new Refused<>(RegistryError.OPERATION_NOT_PERMITTED, state.describeReadOnly(subject));
    }
}
