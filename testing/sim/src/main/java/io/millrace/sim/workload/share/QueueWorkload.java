package io.millrace.sim.workload.share;

import io.millrace.model.Promise;
import io.millrace.model.record.LogRecord;
import io.millrace.sim.workload.IdempotentWriter;
import io.millrace.sim.workload.RecordWriter;
import io.millrace.sim.workload.SimKafkaClient;
import io.millrace.sim.workload.TopicAdmin;
import io.millrace.sim.workload.TopicHistory;
import io.millrace.sim.workload.TopicSpec;
import io.millrace.sim.workload.Workload;
import io.millrace.sim.workload.WorkloadContext;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// A queue with several features at once ([QueueSpec]), a producer and naive workers. When the faults have ended
/// and all jobs are done, the producer writes some more, whose deliveries must be prompt.
public final class QueueWorkload implements Workload {
    private static final int WORKERS = 3;
    private static final int MAX_FIRST_WORKER_MS = 5_000;
    private static final int CALM_BATCHES = 15;
    private static final int POLL_INTERVAL_MS = 100;

    /// A job that is not done so long after the cluster has recovered is lost.
    private static final int MAX_UNFINISHED_MS = 50_000;

    private final WorkloadContext context;
    private final SimKafkaClient client;
    private final QueueSpec spec;
    private final int thinkMs;
    private final Map<Long, Job> jobs = new HashMap<>();
    private final List<QueueGroup> groups = new ArrayList<>();
    private @Nullable IdempotentWriter producer;
    private long finishingMs = Job.NEVER;
    private boolean isCalm;
    private boolean isFinished;

    public QueueWorkload(WorkloadContext context) {
        this.context = context;
        this.client = context.newClient();
        this.spec = QueueSpec.random(client.random());
        this.thinkMs = 100 + client.random().nextInt(600);
    }

    /// The groups are configured first, because a node that has the topic must know their settings.
    @Override
    public void start() {
        context.simulation().trace(spec::toString);
        var topic = spec.topic(client.random());
        var admin = new TopicAdmin(client);
        client.loop()
                .execute(() -> configure(QueueSpec.GROUP)
                        .flatMap(_ -> configure(QueueSpec.VIEW_GROUP))
                        .flatMap(_ -> admin.create(topic))
                        .thenAccept(id -> {
                            addGroup(QueueSpec.GROUP, QueueSpec.TOPIC, id);
                            if (!spec.hasView()) startProducer(topic, id);
                            else
                                admin.create(QueueSpec.view()).thenAccept(viewId -> {
                                    addGroup(QueueSpec.VIEW_GROUP, QueueSpec.VIEW, viewId);
                                    startProducer(topic, id);
                                });
                        }));
    }

    private Promise<Boolean> configure(String group) {
        return new ShareGroupAdmin(client, group, spec.groupConfigs()).configure();
    }

    private void addGroup(String name, String topic, Uuid id) {
        var checker = new QueueChecker(name, spec);
        var group = new QueueGroup(name, topic, id, jobs, checker, new QueueLatencyCheck(checker, spec));
        groups.add(group);
        int startMs = client.random().nextInt(MAX_FIRST_WORKER_MS);
        for (int i = 0; i < WORKERS; i++) {
            var heartbeats = context.newClient();
            var membership = new ShareMembership(heartbeats, name, topic, id);
            heartbeats.loop().execute(() -> heartbeats.schedule(startMs, membership::start));
            var fetching = context.newClient();
            boolean takesLeases = i == 0;
            for (var node : client.nodes())
                fetching.loop().execute(new QueueWorker(fetching, group, membership, node, takesLeases)::work);
        }
    }

    private void startProducer(TopicSpec topic, Uuid id) {
        var writer = new RecordWriter(client, new TopicHistory(context.simulation(), topic, id), "producer of jobs");
        writer.setDecorator(this::newJob);
        writer.start(true);
        var started = new IdempotentWriter(client, writer, (ids, offset) -> {
            for (int i = 0; i < ids.size(); i++)
                Objects.requireNonNull(jobs.get(ids.get(i))).onAcknowledged(nowMs(), offset + i);
        });
        started.start(() -> produce(started));
        producer = started;
    }

    private LogRecord newJob(long id, int partition, LogRecord plain) {
        var job = new Job(id, partition, nowMs(), isCalm, spec, client.random());
        jobs.put(id, job);
        for (var group : groups) group.checker().onSent(job);
        return job.decorate(plain, spec.clockErrorMs());
    }

    private void produce(IdempotentWriter writer) {
        writer.sendBatch();
        if (finishingMs == Job.NEVER) {
            client.schedule(1 + client.random().nextInt(thinkMs), () -> produce(writer));
            return;
        }
        var reading = context.newClient();
        for (var group : groups) reading.loop().execute(new SimDeadLetterReader(reading, group)::read);
        context.simulation().endDiskStalls();
        whenAllAreDone(writer, () -> whenRetransmitted(() -> produceCalmly(writer, CALM_BATCHES)));
    }

    /// Replication stands still until TCP has retransmitted what a network partition has held back.
    private void whenRetransmitted(Runnable next) {
        if (!context.simulation().network().hasHeldBackFrames()) next.run();
        else client.schedule(POLL_INTERVAL_MS, () -> whenRetransmitted(next));
    }

    private void produceCalmly(IdempotentWriter writer, int batches) {
        isCalm = true;
        writer.sendBatch();
        if (batches > 1)
            client.schedule(client.random().nextInt(POLL_INTERVAL_MS), () -> produceCalmly(writer, batches - 1));
        else whenAllAreDone(writer, this::check);
    }

    private void whenAllAreDone(IdempotentWriter writer, Runnable next) {
        boolean isDone = writer.isDone();
        for (var group : groups) {
            var job = group.checker().firstUnfinished();
            if (job != null && nowMs() - finishingMs > MAX_UNFINISHED_MS)
                throw group.checker().violation("Q3", job, "was neither accepted nor is a dead letter");
            isDone &= job == null;
        }
        if (isDone) next.run();
        else client.schedule(POLL_INTERVAL_MS, () -> whenAllAreDone(writer, next));
    }

    private void check() {
        for (var group : groups) {
            group.checker().checkOrderOfKeys();
            group.checker().checkAcceptedJobs();
            int prompt = group.latency().run();
            context.simulation()
                    .trace(() -> "%s has done %d jobs; %d deliveries had to be prompt"
                            .formatted(group.name(), group.checker().jobs().size(), prompt));
        }
        isFinished = true;
    }

    private long nowMs() {
        return context.simulation().eventQueue().elapsedMs();
    }

    @Override
    public void finish() {
        finishingMs = nowMs();
    }

    @Override
    public boolean isFinished() {
        return isFinished;
    }

    @Override
    public String toString() {
        return "%s with %d jobs; %s".formatted(spec, jobs.size(), producer);
    }
}
