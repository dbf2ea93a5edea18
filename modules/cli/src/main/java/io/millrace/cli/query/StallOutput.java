package io.millrace.cli.query;

import io.millrace.client.queue.QueueStall;
import io.millrace.json.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/// Shows what holds a share group up, for `queue describe` and `group describe`.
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

    /// The same for `--json`.
    public static List<?> toJson(List<QueueStall> stalls) {
        return stalls.stream()
                .map(stall -> Json.object(
                        "reason", stall.reason().label(),
                        "topic", stall.topic(),
                        "partitions", stall.partitions(),
                        "cause", stall.reason().cause(),
                        "advice", stall.reason().advice()))
                .toList();
    }
}
