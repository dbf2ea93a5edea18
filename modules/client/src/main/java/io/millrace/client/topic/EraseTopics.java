package io.millrace.client.topic;

import io.millrace.client.RequestSender;
import io.millrace.client.plan.BatchStep;
import io.millrace.client.plan.Cost;
import io.millrace.client.plan.Effect;
import io.millrace.client.plan.Permission;
import io.millrace.client.storage.StorageRequests;
import io.millrace.model.access.Operation;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// Deletes at once what the object store keeps of all deleted topics that had these names. Does nothing in a cluster
/// without a store.
public record EraseTopics(List<String> topics) implements BatchStep {

    /// Whether the cluster remembers a deleted topic of this name, whose records its store may keep.
    public static boolean wasDeleted(RequestSender kafka, String topic) throws IOException, InterruptedException {
        return new StorageRequests(kafka).erase(topic, true).partitions() > 0;
    }

    @Override
    public List<String> descriptions() {
        return BatchStep.lines("erase from the object store all deleted topics named ", topics);
    }

    @Override
    public List<Permission> permissions() {
        return Stream.concat(
                        Stream.of(Permission.onCluster(Operation.ALTER)),
                        topics.stream().map(DeleteTopics::permission))
                .toList();
    }

    @Override
    public List<Effect> effects() {
        return topics.stream()
                .<Effect>map(topic -> new Effect.Known(new Cost(
                        Cost.Kind.RECORDS,
                        "the object store",
                        "the records of %s will be erased, and cannot be restored".formatted(topic),
                        null)))
                .toList();
    }

    @Override
    public void validate(RequestSender kafka) throws IOException, InterruptedException {
        for (var topic : topics) new StorageRequests(kafka).erase(topic, true);
    }

    @Override
    public void run(RequestSender kafka) throws IOException, InterruptedException {
        erase(kafka);
    }

    /// Runs the step, and returns the names of which the cluster has found deleted topics.
    public List<String> erase(RequestSender kafka) throws IOException, InterruptedException {
        var store = new StorageRequests(kafka);
        var found = new ArrayList<String>();
        for (var topic : topics) {
            var page = store.erase(topic, false);
            if (page.partitions() > 0) found.add(topic);
            while (page.objects() > 0) page = store.erase(topic, false);
        }
        return found;
    }
}
