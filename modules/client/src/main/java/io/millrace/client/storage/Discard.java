package io.millrace.client.storage;

import io.millrace.client.ClientException;
import io.millrace.client.RequestSender;
import io.millrace.client.plan.Cost;
import io.millrace.client.plan.Costs;
import io.millrace.model.storage.PartitionStorage;
import io.millrace.model.storage.StorageAnswer.Discarded;
import io.millrace.model.storage.StorageQuery;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.apache.kafka.common.protocol.Errors;

/// Deletes what the object store has besides the history of this cluster. [#plan] checks every partition and changes
/// nothing; [#run] can be interrupted and repeated.
public final class Discard {

    /// A node responds when it has deleted all objects of a step.
    private static final Duration STEP_TIMEOUT = Duration.ofMinutes(30);

    /// @param topic empty for what belongs to no partition
    private record Step(int node, String topic, int partitions) {}

    private final StorageRequests requests;
    private final List<Step> steps;
    private final boolean includesMissing;
    private Discarded planned = Discarded.NONE;

    private Discard(StorageRequests requests, List<Step> steps, boolean includesMissing) {
        this.requests = requests;
        this.steps = steps;
        this.includesMissing = includesMissing;
    }

    /// @param includesMissing also give up the records of missing objects
    /// @param progress        gets the sum after each step
    public static Discard plan(RequestSender kafka, boolean includesMissing, Consumer<Discarded> progress)
            throws IOException, InterruptedException {
        var requests = new StorageRequests(kafka);
        var status = requests.status();
        if (!status.silentNodes().isEmpty())
            throw unchecked("the nodes %s do not respond".formatted(status.silentNodes()));
        var steps = new ArrayList<>(List.of(new Step(kafka.nodeId(), "", 0)));
        for (var node : status.nodes())
            node.partitions().stream()
                    .collect(Collectors.groupingBy(PartitionStorage::topic, TreeMap::new, Collectors.toList()))
                    .forEach((topic, led) -> steps.add(new Step(node.node(), topic, led.size())));
        var discard = new Discard(requests, steps, includesMissing);
        discard.planned = discard.take(true, progress);
        return discard;
    }

    public Discarded planned() {
        return planned;
    }

    /// What [#run] loses.
    public Costs costs() {
        var costs = new ArrayList<Cost>();
        if (planned.objects() > 0)
            costs.add(new Cost(
                    Cost.Kind.RECORDS,
                    "object store",
                    "%d objects will be deleted, with an unknown number of records".formatted(planned.objects()),
                    null));
        if (planned.missing() > 0)
            costs.add(new Cost(
                    Cost.Kind.RECORDS,
                    "missing objects",
                    "up to %d records will be given up".formatted(planned.missing()),
                    planned.missing()));
        return new Costs(costs);
    }

    public Discarded run(Consumer<Discarded> progress) throws IOException, InterruptedException {
        return take(false, progress);
    }

    private Discarded take(boolean isDryRun, Consumer<Discarded> progress) throws IOException, InterruptedException {
        var total = Discarded.NONE;
        for (var step : steps) {
            var done = (Discarded) requests.ask(
                            step.node(),
                            new StorageQuery.Discard(step.topic(), isDryRun, includesMissing),
                            STEP_TIMEOUT)
                    .orElseThrow(() -> unchecked("node %d runs an older release".formatted(step.node())));
            if (done.partitions() != step.partitions())
                throw unchecked("the leaders of %s have changed".formatted(step.topic()));
            total = total.plus(done);
            progress.accept(total);
        }
        return total;
    }

    private static ClientException unchecked(String reason) {
        var detail = Optional.of("not all partitions could be checked, because " + reason + "; try again");
        return ClientException.refused(Errors.LEADER_NOT_AVAILABLE, detail, "the object store");
    }
}
