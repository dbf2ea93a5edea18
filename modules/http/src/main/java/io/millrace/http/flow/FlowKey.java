package io.millrace.http.flow;

import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// What a series of samples is about: a topic, or a group in a topic. A topic that is created again has another
/// id, and so begins without samples.
///
/// @param group null for the traffic of the topic itself
/// @param topic [#OTHER_TOPICS] for the partitions of a group that have only one lag together
public record FlowKey(@Nullable String group, Uuid topic) {

    public static final Uuid OTHER_TOPICS = Uuid.ZERO_UUID;

    /// The value where nothing was measured: a topic had no traffic on this node, and a group was not here.
    float blank() {
        return group == null ? 0 : FlowSeries.ABSENT;
    }
}
