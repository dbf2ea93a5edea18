package io.millrace.registry.state;

import org.jspecify.annotations.Nullable;

/// A change of the registry's state, as a record of the topic `_schemas` describes it. [RecordCodec] has the
/// format.
///
/// The settings of everything have the empty subject, those of a context the subject `:.context:`.
public sealed interface RegistryRecord {

    /// A version was registered, deleted or restored.
    ///
    /// @param schema null if the version is deleted for good
    record SchemaChange(
            String subject, int version, @Nullable SchemaVersion schema) implements RegistryRecord {}

    /// @param config null if the subject has no settings of its own any more
    record ConfigChange(String subject, @Nullable RegistryConfig config) implements RegistryRecord {}

    /// @param mode null if the subject has no mode of its own any more
    record ModeChange(String subject, @Nullable RegistryMode mode) implements RegistryRecord {}

    /// @param exists whether the context is listed
    record ContextChange(String context, boolean exists) implements RegistryRecord {}

    /// @param key         see [Association#key]
    /// @param association null if it is deleted
    record AssociationChange(String key, @Nullable Association association) implements RegistryRecord {}

    /// All versions up to `lastVersion` were deleted, but not for good.
    record SubjectDeletion(String subject, int lastVersion) implements RegistryRecord {}

    /// All deleted versions are forgotten in the subject, context or everything that `scope` names.
    record DeletedVersionsClearance(String scope) implements RegistryRecord {}

    /// The highest id that a context has given out. It outlasts the compaction of the version that had this id.
    record HighestId(String context, int id) implements RegistryRecord {}

    /// In all contexts, new schemas get ids from `end` on, because lost records may have had lower ids.
    ///
    /// @param history names the state of the topic for which the ids were skipped
    /// @param seconds when that was, on a clock that all clusters share
    record IdGap(int end, String history, int seconds) implements RegistryRecord {

        static final IdGap NONE = new IdGap(1, "", 0);
    }

    /// A record that changes nothing here.
    ///
    /// @param problem what is wrong with it; empty if nothing is
    record Ignored(String problem) implements RegistryRecord {}
}
