package io.millrace.client.queue;

import io.millrace.client.FieldNames;
import io.millrace.client.RequestSender;
import io.millrace.client.group.GroupDescription;
import io.millrace.client.group.WithheldPartitions;
import io.millrace.model.DeliveryStall;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// What holds a queue or a group up, and in which partitions of a topic.
public record QueueStall(DeliveryStall reason, String topic, List<Integer> partitions) {

    public Map<String, @Nullable Object> toJson(FieldNames names) {
        return names.object()
                .put("reason", reason.label())
                .put("topic", topic)
                .put("partitions", partitions)
                .put("cause", reason.cause())
                .put("advice", reason.advice())
                .values();
    }

    /// What holds up a group of any kind.
    public static List<QueueStall> ofGroup(RequestSender kafka, String group, GroupDescription description)
            throws IOException, InterruptedException {
        if (description.isShared()) return new QueueQueries(kafka).stalls(group);
        return WithheldPartitions.find(kafka, group, description).stream()
                .map(withheld -> new QueueStall(DeliveryStall.SPLIT, withheld.topic(), withheld.partitions()))
                .toList();
    }

    /// One for each reason and topic.
    public static List<QueueStall> of(List<QueuePartition> partitions) {
        var found = new LinkedHashMap<Map.Entry<DeliveryStall, String>, List<Integer>>();
        for (var each : partitions) {
            var reason = each.counts() == null ? null : each.counts().stall();
            if (reason != null)
                found.computeIfAbsent(Map.entry(reason, each.topic()), _ -> new ArrayList<>())
                        .add(each.partition());
        }
        return found.entrySet().stream()
                .map(each ->
                        new QueueStall(each.getKey().getKey(), each.getKey().getValue(), each.getValue()))
                .toList();
    }
}
