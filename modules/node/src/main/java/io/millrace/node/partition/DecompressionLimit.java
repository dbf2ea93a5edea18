package io.millrace.node.partition;

import io.millrace.config.TopicSettings;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ConfigResource;
import io.millrace.request.EffectiveConfig;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

/// Up to which size a node decompresses batches that a topic has accepted, for example to compact them: the highest
/// `max.decompressed.message.bytes` of the node and of all topics. It never falls while the node runs, since the
/// batches stay. Thread-safe.
public final class DecompressionLimit implements IntSupplier {

    private record Limit(ClusterImage image, int bytes) {}

    private final EffectiveConfig configs;
    private final Supplier<ClusterImage> images;

    /// Shared by event loops and file threads. If two replace it at once, either result will do.
    private volatile Limit latest;

    /// @param startupBytes the value that the node was started with
    public DecompressionLimit(int startupBytes, EffectiveConfig configs, Supplier<ClusterImage> images) {
        this.configs = configs;
        this.images = images;
        this.latest = new Limit(ClusterImage.EMPTY, startupBytes);
    }

    @Override
    public int getAsInt() {
        var image = images.get();
        var known = latest;
        if (known.image().index() == image.index()) return known.bytes();
        var key = TopicSettings.MAX_DECOMPRESSED_BYTES;
        int bytes = Math.max(known.bytes(), configs.serverValues(image).get(key));
        for (var resource : image.configsChangedSince(known.image())) {
            if (resource.kind() != ConfigResource.Kind.TOPIC) continue;
            var text = image.config(resource).get(key.name());
            if (text != null) bytes = Math.max(bytes, key.parse(text));
        }
        latest = new Limit(image, bytes);
        return bytes;
    }
}
