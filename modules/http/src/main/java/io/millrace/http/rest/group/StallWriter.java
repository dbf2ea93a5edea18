package io.millrace.http.rest.group;

import io.millrace.client.queue.QueueStall;
import io.millrace.json.JsonOutput;
import java.util.List;

/// Writes what holds a share group up, for the descriptions of groups and of queues.
public final class StallWriter {

    private StallWriter() {}

    /// Writes the field `stalls`.
    public static void write(List<QueueStall> stalls, JsonOutput out) {
        out.startArray("stalls");
        for (var stall : stalls)
            out.startObject()
                    .field("reason", stall.reason().label())
                    .field("topic", stall.topic())
                    .field("partitions", stall.partitions())
                    .field("cause", stall.reason().cause())
                    .field("advice", stall.reason().advice())
                    .endObject();
        out.endArray();
    }
}
