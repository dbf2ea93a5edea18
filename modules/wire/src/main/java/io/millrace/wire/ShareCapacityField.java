package io.millrace.wire;

import java.nio.ByteBuffer;
import org.apache.kafka.common.protocol.Message;

/// Asks whether the budgets have capacity for so many further states of a share group, and changes nothing.
///
/// A client sends the field as a `ShareCapacityOperation`. The group's coordinator then adds it to
/// ReadShareGroupStateSummary, and a node without capacity adds it to its response.
public final class ShareCapacityField {

    private ShareCapacityField() {}

    /// Adds the question, and returns `request`.
    public static <M extends Message> M with(int states, M request) {
        return PrivateTag.SHARE_CAPACITY.add(
                ByteBuffer.allocate(Integer.BYTES).putInt(states).array(), request);
    }

    /// The number of states; 0 if the field is missing or malformed.
    public static int read(Message request) {
        return PrivateTag.SHARE_CAPACITY
                .find(request, Integer.BYTES)
                .map(in -> Math.max(0, in.getInt()))
                .orElse(0);
    }

    /// Marks a response between nodes as a refusal, and returns it.
    public static <M extends Message> M refuse(M response) {
        return PrivateTag.SHARE_CAPACITY.add(response);
    }

    /// Whether a node has answered that it has no capacity.
    public static boolean isRefusal(Message response) {
        return PrivateTag.SHARE_CAPACITY.isIn(response);
    }
}
