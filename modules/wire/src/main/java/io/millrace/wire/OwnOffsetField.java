package io.millrace.wire;

import org.apache.kafka.common.protocol.Message;

/// An empty tagged field of OffsetFetch, for links. In a request, it asks which offsets were committed in that
/// cluster and not copied into it. In the response, their partitions have it. Kafka and older releases ignore it.
public final class OwnOffsetField {

    /// The first version with tagged fields.
    public static final int FIRST_VERSION = 6;

    private OwnOffsetField() {}

    /// Adds the field if `isSet`, and returns `message`.
    public static <M extends Message> M with(boolean isSet, M message) {
        if (isSet) PrivateTag.OWN_OFFSET.add(message);
        return message;
    }

    public static boolean isIn(Message message) {
        return PrivateTag.OWN_OFFSET.isIn(message);
    }
}
