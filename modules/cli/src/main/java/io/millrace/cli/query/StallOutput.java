package io.millrace.cli.query;

import io.millrace.client.queue.QueueStall;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/// Shows what holds a group up, for `queue describe` and `group describe`.
public final class StallOutput {

    private StallOutput() {}

    /// The cause and the advice of each stall, after a label of 13 columns.
    public static List<String> lines(List<QueueStall> stalls) {
        var lines = new ArrayList<String>();
        for (var stall : stalls) {
            var partitions = stall.partitions().stream().map(String::valueOf).collect(Collectors.joining(", "));
            lines.add("held up      in %s, %s %s: %s"
                    .formatted(
                            stall.topic(),
                            stall.partitions().size() == 1 ? "partition" : "partitions",
                            partitions,
                            stall.reason().cause()));
            lines.add("             " + stall.reason().advice());
        }
        return lines;
    }
}
