package io.millrace.queue.delivery;

import io.millrace.coordinator.delivery.DeliveryLimits;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.replica.Shard;
import io.millrace.request.EffectiveConfig;
import java.util.HashMap;
import java.util.Map;

/// The settings of the share groups and topics that one event loop deals with. They are read once for each image
/// of the metadata.
public final class DeliverySettingsCache {

    /// If there are more, the settings are read again.
    private static final int MAX_ENTRIES = 1_000;

    private record Key(String group, String topic) {}

    private final Shard shard;
    private final EffectiveConfig configs;
    private final Map<Key, DeliverySettings> known = new HashMap<>();
    private ClusterImage image;

    DeliverySettingsCache(Shard shard, EffectiveConfig configs) {
        this.shard = shard;
        this.configs = configs;
        this.image = shard.image();
    }

    @SuppressWarnings("ReferenceEquality") // images are immutable
    DeliverySettings of(String group, String topic) {
        if (shard.image() != image || known.size() >= MAX_ENTRIES) known.clear();
        image = shard.image();
        return known.computeIfAbsent(new Key(group, topic), _ -> DeliverySettings.of(configs, image, group, topic));
    }

    /// They do not depend on the topic.
    public DeliveryLimits limitsOf(String group) {
        return of(group, "").limits();
    }
}
