package io.millrace.client.plan;

import io.millrace.client.RequestSender;
import java.io.IOException;
import java.util.List;

/// One change of a [Plan], as a value.
public interface Step {

    /// What the step does, such as `delete topic orders`. It has no secrets.
    String description();

    /// A line for each change; the description itself, unless this is a [BatchStep].
    default List<String> descriptions() {
        return description().isEmpty() ? List.of() : List.of(description());
    }

    /// The permissions that the step needs, except those that [#validate] checks.
    default List<Permission> permissions() {
        return List.of();
    }

    /// What the step does to records, offsets or settings.
    default List<Effect> effects() {
        return List.of();
    }

    /// Asks the cluster whether it would accept the change. No step of the plan has run yet.
    default void validate(RequestSender kafka) throws IOException, InterruptedException {}

    /// This step for a user who has not accepted a [Cost.Kind#UNDO]: the cluster refuses to delete records that its
    /// object store is meant to keep, but has not got.
    default Step ifUndoable() {
        return this;
    }

    /// Makes the change.
    void run(RequestSender kafka) throws IOException, InterruptedException;
}
