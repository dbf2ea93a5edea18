package io.millrace.tiering.report;

import io.millrace.model.Promise;
import io.millrace.model.storage.StorageAnswer;
import io.millrace.model.storage.StorageQuery;
import io.millrace.tiering.backup.Backups;
import io.millrace.tiering.restore.TopicRestore;
import io.millrace.tiering.write.WriteContext;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.Errors;

/// The flushes and restores of topics that this node runs for clients. They go on if the client leaves. Belongs to the
/// first event loop.
final class StorageJobs {

    /// Further jobs are refused.
    private static final int MAX_RUNNING = 16;

    /// Beyond this, the outcome of the oldest job is forgotten.
    private static final int MAX_KEPT = 64;

    /// For so long a query waits for the end of its job.
    private static final long WAIT_NS = TimeUnit.SECONDS.toNanos(1);

    private static final Duration MAX_UPLOAD_TIME = Duration.ofHours(1);

    private record Job(Promise<? extends StorageAnswer> outcome, Supplier<StorageAnswer> progress) {

        StorageAnswer answer() {
            return outcome.isDone() ? outcome.value() : progress.get();
        }
    }

    private final SequencedMap<StorageQuery.Job, Job> jobs = new LinkedHashMap<>();
    private final List<Runnable> waiting = new ArrayList<>();

    /// Starts the job unless it is known.
    Promise<StorageAnswer> answer(
            StorageQuery.Job query, StorageQueries.Store store, TopicRestore.Permissions permissions) {
        var context = store.loops().all().getFirst().context();
        if (!jobs.containsKey(query)) {
            var ended = jobs.entrySet().stream()
                    .filter(entry -> entry.getValue().outcome().isDone())
                    .map(Map.Entry::getKey)
                    .toList();
            if (jobs.size() - ended.size() >= MAX_RUNNING)
                return Promise.completed(new StorageAnswer.Failed(
                        Errors.THROTTLING_QUOTA_EXCEEDED,
                        "%d flushes and restores are running; try again later".formatted(MAX_RUNNING)));
            if (jobs.size() >= MAX_KEPT) jobs.remove(ended.getFirst());
            var started = start(query, context, store.backups(), permissions);
            jobs.put(query, started);
            started.outcome().thenAccept(_ -> answerWaiting());
        }
        var job = Objects.requireNonNull(jobs.get(query));
        if (job.outcome().isDone()) return Promise.completed(job.answer());
        var answer = new Promise<StorageAnswer>();
        if (waiting.isEmpty()) context.access().after(WAIT_NS).thenAccept(_ -> answerWaiting());
        waiting.add(() -> answer.complete(job.answer()));
        return answer;
    }

    private void answerWaiting() {
        var answers = List.copyOf(waiting);
        waiting.clear();
        answers.forEach(Runnable::run);
    }

    private Job start(
            StorageQuery.Job query, WriteContext context, Backups backups, TopicRestore.Permissions permissions) {
        return switch (query) {
            case StorageQuery.Flush _ -> {
                var flush = backups.newFlush();
                yield new Job(flush.run(_ -> true, MAX_UPLOAD_TIME), flush::progress);
            }
            case StorageQuery.RestoreTopic request -> {
                var restore = new TopicRestore(context, backups, request, () -> isLatest(request));
                yield new Job(restore.run(permissions), restore::progress);
            }
        };
    }

    private boolean isLatest(StorageQuery.RestoreTopic request) {
        return jobs.sequencedKeySet().reversed().stream()
                .takeWhile(query -> !query.equals(request))
                .noneMatch(query -> query instanceof StorageQuery.RestoreTopic later
                        && later.newName().equals(request.newName()));
    }
}
