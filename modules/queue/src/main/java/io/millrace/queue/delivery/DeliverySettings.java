package io.millrace.queue.delivery;

import io.millrace.config.ConfigKey;
import io.millrace.config.ConfigValues;
import io.millrace.config.DeadLetterSettings;
import io.millrace.config.GroupSettings;
import io.millrace.config.ShareGroupSettings;
import io.millrace.config.TopicPolicy;
import io.millrace.config.TopicSettings;
import io.millrace.coordinator.delivery.DeliveryLimits;
import io.millrace.coordinator.delivery.DeliveryOrder;
import io.millrace.coordinator.delivery.RetryBackoff;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ConfigResource;
import io.millrace.request.EffectiveConfig;
import io.millrace.wire.FirstUse;

/// The settings that the deliveries of a topic to a share group depend on.
///
/// @param isLockLimitStrict whether somebody has chosen the limit of record locks
/// @param isReadCommitted   whether members get only records of committed transactions
/// @param offsetReset       `share.auto.offset.reset`, or `earliest` if the topic waits for the group
/// @param ttlMs             `delivery.ttl.ms` of the topic
/// @param holdsDelayed      whether the topic may have records from before its queue was created. The topic has not
///                          delayed them, so the delivery does
/// @param waitsAtSplits     see [SplitWait]
/// @param isPaused          whether members get no records for now
record DeliverySettings(
        DeliveryLimits limits,
        boolean isLockLimitStrict,
        boolean isReadCommitted,
        String offsetReset,
        DeliveryOrder order,
        long ttlMs,
        boolean holdsDelayed,
        boolean waitsAtSplits,
        boolean isPaused) {

    private static final String EARLIEST = "earliest";

    /// @param topic the topic that has the records, also if the group consumes a view of it
    static DeliverySettings of(EffectiveConfig configs, ClusterImage image, String group, String topic) {
        var own = ConfigValues.of(image.config(ConfigResource.group(group)));
        var server = configs.serverValues(image);
        var ofTopic = configs.topicValues(image, topic);
        var policy = TopicPolicy.of(ofTopic);
        boolean isOfFirstUse = image.topic(topic)
                .filter(found -> FirstUse.hasCreated(found.id()))
                .isPresent();
        // the workers of a queue may start before it is created
        boolean isQueue = isOfFirstUse && group.equals(topic);
        boolean beginsWithFirst =
                policy.waitsFor(group) || (isQueue && !own.isSet(GroupSettings.SHARE_OFFSET_RESET.name()));
        boolean holdsDelayed = policy.hadDelays() ? isOfFirstUse && policy.allowsDelays() : isQueue;
        boolean byKey = own.get(GroupSettings.SHARE_ORDER).equals("key");
        return new DeliverySettings(
                limits(own, server, group),
                own.isSet(GroupSettings.SHARE_MAX_LOCKS.name()) || server.isSet(ShareGroupSettings.MAX_LOCKS.name()),
                own.get(GroupSettings.SHARE_ISOLATION).equals("read_committed"),
                beginsWithFirst ? EARLIEST : own.get(GroupSettings.SHARE_OFFSET_RESET),
                new DeliveryOrder(byKey, own.get(GroupSettings.SHARE_PRIORITY)),
                ofTopic.get(TopicSettings.DELIVERY_TTL).toMillis(),
                holdsDelayed,
                byKey && own.get(GroupSettings.SPLIT_WAIT),
                own.get(GroupSettings.SHARE_PAUSED));
    }

    private static DeliveryLimits limits(ConfigValues own, ConfigValues server, String group) {
        var deadLetterTopic = DeadLetterSettings.topicOf(group, own.text(DeadLetterSettings.TOPIC.name()), server);
        return new DeliveryLimits(
                value(own, GroupSettings.SHARE_MAX_LOCKS, server, ShareGroupSettings.MAX_LOCKS),
                value(own, GroupSettings.SHARE_DELIVERY_LIMIT, server, ShareGroupSettings.DELIVERY_LIMIT),
                value(own, GroupSettings.SHARE_LOCK_MS, server, ShareGroupSettings.LOCK_MS),
                own.get(GroupSettings.SHARE_RENEW),
                deadLetterTopic.isPresent(),
                new RetryBackoff(
                        own.get(GroupSettings.SHARE_BACKOFF).toMillis(),
                        own.get(GroupSettings.SHARE_MAX_BACKOFF).toMillis()));
    }

    /// Whether a new group gets the records that exist.
    boolean beginsWithFirstRecord() {
        return offsetReset.equals(EARLIEST);
    }

    /// Whether deliveries depend on more than the offsets of the records.
    boolean isOrdered() {
        return !order.equals(DeliveryOrder.PLAIN) || ttlMs >= 0 || holdsDelayed;
    }

    /// The group's value, or else that of the server.
    private static <T> T value(ConfigValues own, ConfigKey<T> key, ConfigValues server, ConfigKey<T> serverKey) {
        return own.isSet(key.name()) ? own.get(key) : server.get(serverKey);
    }
}
