package io.millrace.client.plan;

/// What a [Step] does to records, offsets or settings. The [Costs] of a plan are counted from its effects.
public sealed interface Effect {

    /// A cost that the step knows without asking the cluster.
    record Known(Cost cost) implements Effect {}
}
