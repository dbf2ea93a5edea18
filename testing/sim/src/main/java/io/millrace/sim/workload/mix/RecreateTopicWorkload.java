package io.millrace.sim.workload.mix;

import io.millrace.sim.workload.TopicAdmin;
import io.millrace.sim.workload.TopicWorkload;
import io.millrace.sim.workload.Workload;
import io.millrace.sim.workload.WorkloadContext;
import java.util.concurrent.TimeUnit;

/// Deletes a topic and creates it again under the same name, while clients of the old topic continue for a
/// while. None of their records may get into the new topic, and their transactions and groups must still end
/// properly.
final class RecreateTopicWorkload implements Workload {

    private static final int MIN_LIFETIME_MS = 3_000;
    private static final int MAX_EXTRA_LIFETIME_MS = 20_000;
    private static final int MAX_CLOSE_DELAY_MS = 3_000;

    private final WorkloadContext context;
    private final String name;
    private final int maxExtraLifetimeMs;
    private final TopicAdmin admin;
    private TopicWorkload current;
    private boolean isDeleting;
    private boolean isFinishing;

    RecreateTopicWorkload(WorkloadContext context, String name) {
        this(context, name, MAX_EXTRA_LIFETIME_MS);
    }

    RecreateTopicWorkload(WorkloadContext context, String name, int maxExtraLifetimeMs) {
        this.maxExtraLifetimeMs = maxExtraLifetimeMs;
        this.context = context;
        this.name = name;
        this.admin = new TopicAdmin(context.newClient());
        this.current = Workloads.forDeletedTopic(context, admin, name);
    }

    @Override
    public void start() {
        current.start();
        schedule(MIN_LIFETIME_MS + admin.client().random().nextInt(maxExtraLifetimeMs), this::recreate);
    }

    private void schedule(int ms, Runnable work) {
        admin.client().loop().schedule(TimeUnit.MILLISECONDS.toNanos(ms), work);
    }

    private void recreate() {
        if (isFinishing) return;
        var deleted = current.history();
        if (deleted == null) {
            schedule(MAX_CLOSE_DELAY_MS, this::recreate);
            return;
        }
        isDeleting = true;
        deleted.onDeletionRequested();
        admin.delete(deleted.spec(), deleted.id()).thenAccept(_ -> {
            schedule(admin.client().random().nextInt(MAX_CLOSE_DELAY_MS), deleted::close);
            current = Workloads.forDeletedTopic(context, admin, name);
            isDeleting = false;
            start();
            if (isFinishing) current.finish();
        });
    }

    @Override
    public void finish() {
        isFinishing = true;
        if (!isDeleting) current.finish();
    }

    @Override
    public boolean isFinished() {
        return !isDeleting && current.isFinished();
    }

    @Override
    public String toString() {
        return "recreating topic " + name + ": " + current;
    }
}
