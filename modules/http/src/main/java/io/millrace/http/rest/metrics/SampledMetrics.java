package io.millrace.http.rest.metrics;

import io.millrace.http.flow.FlowHistory;
import java.nio.FloatBuffer;
import java.time.Duration;
import java.util.List;

/// What this node has measured in the last hours. Any thread may read it.
public interface SampledMetrics {

    /// @param timeMs when it was taken
    /// @param values in the order of [#series]; NaN if one is not known
    record Sample(long timeMs, FloatBuffer values) {}

    /// The bytes that clients write to and read from a topic on this node in a second.
    record TopicTraffic(String topic, long bytesIn, long bytesOut) {}

    /// The names of the series.
    List<String> series();

    /// The samples of the last `length`, the oldest first. Those of more than an hour are further apart.
    List<Sample> samples(Duration length);

    /// The topics with the most traffic now.
    List<TopicTraffic> traffic();

    /// The last hour of each topic and group.
    FlowHistory flows();
}
