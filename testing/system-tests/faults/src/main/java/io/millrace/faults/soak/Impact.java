package io.millrace.faults.soak;

import java.util.Set;

/// What a [Disturbance] has done to the nodes.
sealed interface Impact {

    Impact NONE = new Interruption(Set.of());

    /// The ids of the nodes that may be demoted for it.
    Set<String> nodes();

    record Interruption(Set<String> nodes) implements Impact {}

    /// A lasting fault, which the cluster has to work around.
    ///
    /// @param log          what the nodes have logged until it was healed
    /// @param medianWaitMs of the writes that were acknowledged until then
    record Sickness(Set<String> nodes, boolean hitsController, String log, long medianWaitMs) implements Impact {}
}
