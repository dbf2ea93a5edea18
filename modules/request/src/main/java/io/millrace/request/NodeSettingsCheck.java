package io.millrace.request;

import io.millrace.config.ConfigValues;
import io.millrace.model.Promise;
import io.millrace.net.Loop;
import java.util.Optional;

/// Checks changes of this node's settings that the controller cannot check, because they name files of the node.
/// Any thread.
@FunctionalInterface
public interface NodeSettingsCheck {

    /// Accepts all changes.
    NodeSettingsCheck NONE = (_, _) -> Promise.completed(Optional.empty());

    /// Why this node cannot use the settings; empty if it can.
    ///
    /// @param values all settings of this node, with the change
    /// @param loop   completes the promise
    Promise<Optional<String>> findProblem(ConfigValues values, Loop loop);
}
