package io.millrace.coordinator.group.state;

/// The state of a classic group, as in Kafka.
///
/// ```
///   Empty --join--> PreparingRebalance --all joined, or timeout--> CompletingRebalance --leader syncs--> Stable
///     ^               |            ^                                        |                               |
///     +---no members--+            +--------------------join, leave, or session timeout---------------------+
/// ```
public sealed interface ClassicGroupState {

    /// No members.
    record Empty() implements ClassicGroupState {}

    /// Members must rejoin to form the next generation.
    ///
    /// @param isInitial     the group was empty before, and waits for more members
    ///     (`group.initial.rebalance.delay.ms`)
    /// @param hasNewMembers more members joined during that delay
    record PreparingRebalance(boolean isInitial, boolean hasNewMembers) implements ClassicGroupState {}

    /// The generation is complete, and waits for the leader's assignment.
    record CompletingRebalance() implements ClassicGroupState {}

    /// All members have an assignment or can fetch it.
    record Stable() implements ClassicGroupState {}

    /// Kafka's name of the state.
    default String kafkaName() {
        return switch (this) {
            case Empty _ -> "Empty";
            case PreparingRebalance _ -> "PreparingRebalance";
            case CompletingRebalance _ -> "CompletingRebalance";
            case Stable _ -> "Stable";
        };
    }
}
