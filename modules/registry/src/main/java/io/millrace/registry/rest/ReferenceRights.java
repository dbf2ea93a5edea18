package io.millrace.registry.rest;

import io.millrace.registry.schema.SchemaReference;
import io.millrace.registry.state.RegistryState;
import io.millrace.registry.state.SchemaVersion;
import io.millrace.registry.state.SubjectName;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;

/// The rights for the schemas that a schema refers to. Whatever resolves the references shows their contents, so
/// it needs the right to read each of them at that moment, also those that they refer to themselves.
public final class ReferenceRights {

    private ReferenceRights() {}

    /// A subject that `references` lead to and that the client may not read; empty if there is none.
    ///
    /// @param subject whose context the references are in
    public static Optional<String> findForbidden(
            RegistryState state, RegistryAccess access, String subject, List<SchemaReference> references) {
        var pending = new ArrayDeque<>(targets(subject, references));
        var seen = new HashSet<Target>();
        for (var target = pending.poll(); target != null; target = pending.poll()) {
            if (!seen.add(target)) continue;
            if (!access.allows(RegistryAccess.Action.READ, target.subject())) return Optional.of(target.subject());
            var schema = state.version(target.subject(), target.version(), true);
            if (schema != null)
                pending.addAll(targets(target.subject(), schema.content().references()));
        }
        return Optional.empty();
    }

    /// The same for a registered schema.
    public static Optional<String> findForbidden(RegistryState state, RegistryAccess access, SchemaVersion schema) {
        return findForbidden(state, access, schema.subject(), schema.content().references());
    }

    /// The same for several schemas.
    static Optional<String> findForbiddenInAny(
            RegistryState state, RegistryAccess access, List<SchemaVersion> schemas) {
        return schemas.stream()
                .flatMap(schema -> findForbidden(state, access, schema).stream())
                .findFirst();
    }

    private record Target(String subject, int version) {}

    private static List<Target> targets(String subject, List<SchemaReference> references) {
        var name = SubjectName.parse(subject);
        return references.stream()
                .map(reference -> new Target(name.resolve(reference.subject()), reference.version()))
                .toList();
    }
}
