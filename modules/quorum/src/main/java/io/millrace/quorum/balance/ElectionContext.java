package io.millrace.quorum.balance;

import io.millrace.config.ConfigValues;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.model.Promise;
import io.millrace.net.Loop;
import java.util.function.BiFunction;
import java.util.function.Function;

/// What the quorum needs from the node to elect leaders by their logs.
///
/// @param serverValues the effective server settings of this node, for an image
/// @param topicValues  the effective settings of a topic by name
public record ElectionContext(
        Function<ClusterImage, ConfigValues> serverValues,
        BiFunction<ClusterImage, String, ConfigValues> topicValues,
        LogReporter reporter) {

    /// Reports the logs of this node.
    public interface LogReporter {

        /// Completes on `loop` when every event loop has the metadata at `index`, and has reported its logs.
        Promise<LogReport> report(long index, Loop loop);
    }
}
