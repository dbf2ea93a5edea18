package io.millrace.coordinator.group.state;

import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Reads the subscribed topics from the subscriptions of classic consumers.
///
/// All versions of a subscription begin like version 0: two bytes of version, then the topic names. The rest is
/// ignored. Unreadable bytes are not an error: the topics are then unknown.
public final class SubscriptionParser {

    private SubscriptionParser() {}

    /// The topics of all members, or null if a subscription cannot be read.
    public static @Nullable Set<String> parseTopics(List<OpaqueBytes> subscriptions) {
        var topics = new HashSet<String>();
        for (var subscription : subscriptions) if (!addTopics(subscription.bytes(), topics)) return null;
        return topics;
    }

    private static boolean addTopics(byte[] bytes, Set<String> topics) {
        if (bytes.length < 6 || shortAt(bytes, 0) < 0) return false;
        int count = (shortAt(bytes, 2) << 16) | (shortAt(bytes, 4) & 0xffff);
        if (count < 0 || count > (bytes.length - 6) / 2) return false;
        int position = 6;
        for (int i = 0; i < count; i++) {
            if (bytes.length - position < 2) return false;
            int length = shortAt(bytes, position);
            position += 2;
            if (length < 0 || length > bytes.length - position) return false;
            topics.add(new String(bytes, position, length, StandardCharsets.UTF_8));
            position += length;
        }
        return true;
    }

    private static int shortAt(byte[] bytes, int position) {
        return (bytes[position] << 8) | (bytes[position + 1] & 0xff);
    }
}
