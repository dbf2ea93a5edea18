package io.millrace.replica.context;

import io.millrace.config.ConfigValues;
import io.millrace.log.directory.LogDirectories;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.model.Clock;
import io.millrace.model.metrics.Metrics;
import io.millrace.model.record.RecordSchemas;
import io.millrace.replica.config.TopicConfig;
import io.millrace.replica.validation.BatchCodecs;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.apache.kafka.common.Uuid;

/// The dependencies that all shards of this node share.
///
/// @param nodeId         this node
/// @param incarnation    identifies this process run in its registration; an image may still hold that of the
///                       previous one
/// @param logDirectories hold the partition logs
/// @param codecs         read, compress and filter batches
/// @param topicValues    the effective settings of a topic by name: its own, else the server's, else the defaults
/// @param serverValues   the server's own settings
/// @param peers          the other nodes of the cluster
/// @param schemas        check the records of producers
public record ShardContext(
        int nodeId,
        Uuid incarnation,
        LogDirectories logDirectories,
        BatchCodecs codecs,
        Clock clock,
        Metrics metrics,
        BiFunction<ClusterImage, String, ConfigValues> topicValues,
        Function<ClusterImage, ConfigValues> serverValues,
        Peers peers,
        RecordSchemas schemas) {

    /// Without schemas.
    public ShardContext(
            int nodeId,
            Uuid incarnation,
            LogDirectories logDirectories,
            BatchCodecs codecs,
            Clock clock,
            Metrics metrics,
            BiFunction<ClusterImage, String, ConfigValues> topicValues,
            Function<ClusterImage, ConfigValues> serverValues,
            Peers peers) {
        this(
                nodeId,
                incarnation,
                logDirectories,
                codecs,
                clock,
                metrics,
                topicValues,
                serverValues,
                peers,
                RecordSchemas.NONE);
    }

    public TopicConfig config(ClusterImage image, String topic) {
        return TopicConfig.from(topicValues.apply(image, topic));
    }
}
