package io.millrace.sim.workload;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// Creates a topic and runs its clients. At the end the clients finish one after the other, so that the last
/// one can read everything that was written.
public final class TopicWorkload implements Workload {

    private static final long POLL_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(10);

    /// Creates a client workload for a topic.
    @FunctionalInterface
    public interface WorkloadFactory {
        Workload create(WorkloadContext context, TopicHistory history);
    }

    private final WorkloadContext context;
    private final TopicSpec spec;
    private final List<WorkloadFactory> factories;
    private final TopicAdmin admin;
    private final List<Workload> workloads = new ArrayList<>();
    private @Nullable TopicHistory history;
    private boolean isFinishing;
    private boolean isFinished;
    private @Nullable Workload current;

    /// @param admin     creates the topic
    /// @param factories the client workloads, in the order in which they finish; the last one must read everything
    public TopicWorkload(WorkloadContext context, TopicAdmin admin, TopicSpec spec, List<WorkloadFactory> factories) {
        this.context = context;
        this.spec = spec;
        this.factories = List.copyOf(factories);
        this.admin = admin;
    }

    /// A topic to which other workloads write in transactions, with a consumer that checks it.
    public static TopicWorkload forTransactions(WorkloadContext context, TopicAdmin admin, String topic) {
        return new TopicWorkload(context, admin, TopicSpec.random(context, topic), List.of((_, history) -> {
            history.enableTransactions();
            return new ConsumeWorkload(context, history);
        }));
    }

    @Override
    public void start() {
        admin.client().loop().execute(() -> admin.create(spec).thenAccept(this::onCreated));
    }

    /// The history of the topic; null until it is created.
    public @Nullable TopicHistory history() {
        return history;
    }

    private void onCreated(Uuid id) {
        var created = new TopicHistory(context.simulation(), spec, id);
        history = created;
        for (var factory : factories) workloads.add(factory.create(context, created));
        workloads.forEach(Workload::start);
        if (isFinishing) finish(0);
    }

    @Override
    public void finish() {
        isFinishing = true;
        if (history != null) finish(0);
    }

    private void finish(int next) {
        if (next == workloads.size()) {
            complete();
            return;
        }
        var workload = workloads.get(next);
        current = workload;
        workload.finish();
        awaitFinished(next);
    }

    private void awaitFinished(int index) {
        if (workloads.get(index).isFinished()) finish(index + 1);
        else admin.client().loop().schedule(POLL_INTERVAL_NS, () -> awaitFinished(index));
    }

    private void complete() {
        var completed = history;
        if (completed == null) throw new IllegalStateException("the topic is not created yet");
        completed.finish();
        context.simulation()
                .trace(() ->
                        "%s: %d records were acknowledged".formatted(spec.name(), completed.acknowledgedRecords()));
        isFinished = true;
    }

    @Override
    public boolean isFinished() {
        return isFinished;
    }

    @Override
    public String toString() {
        return "the workload of %s (waiting for %s)".formatted(spec, current);
    }
}
