package io.millrace.sim.readers;

import io.millrace.checker.readers.ReaderHabit;
import io.millrace.checker.readers.ReaderHabit.Commit;
import io.millrace.checker.readers.ReaderHabit.Reset;
import io.millrace.checker.readers.ReaderHabit.Start;
import io.millrace.checker.readers.ReaderHabit.Stop;
import io.millrace.model.Promise;
import io.millrace.sim.client.GroupSession;
import io.millrace.sim.client.SiteClient;
import io.millrace.sim.workload.SimKafkaClient;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.requests.ListOffsetsRequest;

/// One run of an [Application]: a poll loop that does one thing at a time. It processes the partitions that it has
/// fetched in a random order, and so mixes up whatever it may.
final class ConsumerProcess {

    private static final int PATIENCE_MS = 3_000;
    private static final int SESSION_MS = 30_000;
    private static final int AUTO_COMMIT_MS = 3_000;
    private static final int METADATA_MS = 2_000;
    private static final int LATE_FETCH_MS = 2_000;
    private static final int IDLE_MS = 10_000;
    private static final int BACKOFF_MS = 100;

    private final Application application;
    private final ReaderHabit habit;
    private final GroupSession.Spec spec;
    private final SplittableRandom random;
    private final SiteClient client;
    private final TopicFetcher fetcher;
    private final GroupSession session;
    private final Map<Integer, Cursor> cursors = new TreeMap<>();
    private long heartbeatAtMs;
    private long commitAtMs;
    private long metadataAtMs;
    private long fetchAtMs;
    private long activeMs;
    private boolean mustStop;
    private boolean hasExited;

    ConsumerProcess(Application application, SimKafkaClient kafka, SplittableRandom random) {
        this.application = application;
        this.random = random;
        habit = application.cell.habit();
        spec = new GroupSession.Spec(application.group, application.topic, application.cell.isClassic(), SESSION_MS);
        client = new SiteClient(kafka, PATIENCE_MS);
        fetcher = new TopicFetcher(client, spec.topic());
        session = new GroupSession(
                spec, client, new Uuid(random.nextLong(), random.nextLong()).toString(), fetcher::partitions);
        activeMs = nowMs();
        kafka.loop().execute(this::poll);
    }

    void stop() {
        mustStop = true;
    }

    boolean hasExited() {
        return hasExited;
    }

    /// Whether it knows where it reads the partitions that it has been assigned.
    boolean hasBegun() {
        return hasExited
                || (!cursors.isEmpty()
                        && cursors.keySet().containsAll(session.assigned())
                        && cursors.values().stream().allMatch(cursor -> cursor.fetchOffset >= 0));
    }

    /// Whether it has this many partitions, and has had nothing to process for longer than a commit takes.
    boolean isQuiet(int partitions) {
        return hasExited
                || (habit.stop() == Stop.NEVER
                        && cursors.size() == partitions
                        && nowMs() - activeMs > AUTO_COMMIT_MS + 2_000);
    }

    boolean hasPositionWithoutEpoch() {
        return !hasExited
                && cursors.values().stream()
                        .anyMatch(cursor -> cursor.fetchOffset > 0 && cursor.epochBefore(cursor.fetchOffset) < 0);
    }

    private void poll() {
        if (!mustStop && !isFinished()) {
            step().thenAccept(_ -> client.kafka.loop().execute(this::poll));
            return;
        }
        autoCommit(cursors.keySet()).flatMap(_ -> session.leave()).thenAccept(_ -> {
            client.kafka.disconnect();
            hasExited = true;
        });
    }

    private boolean isFinished() {
        return switch (habit.stop()) {
            case NEVER -> false;
            case AT_END -> hasBegun() && cursors.values().stream().allMatch(cursor -> cursor.position() >= cursor.end);
            case WHEN_IDLE -> nowMs() - activeMs > IDLE_MS;
        };
    }

    private Promise<?> step() {
        var revoked = new TreeSet<>(cursors.keySet());
        session.assigned().forEach(revoked::remove);
        if (!revoked.isEmpty())
            return autoCommit(revoked)
                    .flatMap(_ -> fetcher.refresh())
                    .map(_ -> cursors.keySet().removeAll(revoked));
        if (nowMs() >= metadataAtMs) return refreshMetadata();
        if (nowMs() >= heartbeatAtMs) return session.heartbeat().map(delayMs -> heartbeatAtMs = nowMs() + delayMs);
        for (int partition : session.assigned()) {
            var cursor = cursors.get(partition);
            if (cursor == null) return begin(partition);
            if (cursor.fetchOffset < 0) return reset(partition).map(offset -> cursor.fetchOffset = offset);
        }
        if (nowMs() >= commitAtMs) return autoCommit(cursors.keySet()).map(_ -> commitAtMs = nowMs() + AUTO_COMMIT_MS);
        var ready = cursors.entrySet().stream()
                .filter(each -> !each.getValue().buffered.isEmpty())
                .toList();
        if (ready.isEmpty())
            return nowMs() < fetchAtMs
                    ? sleep(BACKOFF_MS)
                    : fetcher.fetch(cursors).flatMap(_ -> sleep(BACKOFF_MS));
        var chosen = ready.get(random.nextInt(ready.size()));
        return process(chosen.getKey(), chosen.getValue());
    }

    /// The leader of a classic group rebalances when the number of partitions has changed.
    private Promise<?> refreshMetadata() {
        int before = fetcher.partitions();
        return fetcher.refresh().map(_ -> {
            if (spec.isClassic() && fetcher.partitions() != before) session.rejoin();
            metadataAtMs = nowMs() + METADATA_MS;
            return true;
        });
    }

    /// After a failure, the next step tries again.
    private Promise<Boolean> begin(int partition) {
        boolean needsEnd = habit.start() == Start.RESUME || habit.stop() == Stop.AT_END;
        return findStart(partition)
                .flatMap(start -> (needsEnd ? lookUp(partition, Reset.LATEST) : Promise.completed(0L))
                        .flatMap(end -> start < 0 || end < 0 ? sleep(BACKOFF_MS) : begin(partition, start, end)));
    }

    private Promise<Boolean> begin(int partition, long start, long end) {
        application.trace("begins partition %d at %d".formatted(partition, start));
        var cursor = new Cursor();
        cursor.fetchOffset = start;
        if (habit.stop() == Stop.AT_END) cursor.end = end;
        cursors.put(partition, cursor);
        activeMs = nowMs();
        commitAtMs = nowMs() + AUTO_COMMIT_MS;
        if (habit.start() != Start.LATE_FETCH) return Promise.completed(true);
        fetchAtMs = nowMs() + LATE_FETCH_MS;
        return habit.commit() == Commit.NEVER ? Promise.completed(true) : commit(partition, start, cursor);
    }

    /// Negative after a failure.
    private Promise<Long> findStart(int partition) {
        if (habit.start() == Start.SEEK_TO_BEGINNING) return seek(partition, Reset.EARLIEST);
        if (habit.start() == Start.SEEK_TO_END) return seek(partition, Reset.LATEST);
        return client.committed(spec.group(), spec.topic(), partition).flatMap(committed -> {
            if (!committed.isOk()) return Promise.completed(-1L);
            if (committed.value() >= 0) return Promise.completed(committed.value());
            return application.beginsAtZero(partition) || habit.start() == Start.RESUME
                    ? Promise.completed(0L)
                    : reset(partition);
        });
    }

    private Promise<Long> reset(int partition) {
        return seek(partition, habit.reset());
    }

    private Promise<Long> seek(int partition, Reset bound) {
        if (bound == Reset.LATEST) application.onBegunAtEnd();
        return lookUp(partition, bound);
    }

    private Promise<Long> lookUp(int partition, Reset bound) {
        long time = bound == Reset.LATEST ? ListOffsetsRequest.LATEST_TIMESTAMP : ListOffsetsRequest.EARLIEST_TIMESTAMP;
        return client.listOffset(spec.topic(), partition, time)
                .map(found -> found.isOk() ? found.value().offset() : -1);
    }

    private Promise<?> process(int partition, Cursor cursor) {
        var record = cursor.buffered.pollFirstEntry();
        application.onProcessed(record.getValue());
        activeMs = nowMs();
        return sleep(application.workMs).flatMap(_ -> switch (habit.commit()) {
            case EACH_RECORD, EPOCH_ZERO -> commit(partition, record.getKey() + 1, cursor);
            case ONE_TOO_LOW -> commit(partition, record.getKey(), cursor);
            case AUTOMATIC, NEVER -> Promise.completed(true);
        });
    }

    private Promise<?> autoCommit(Set<Integer> partitions) {
        var due = cursors.entrySet().stream()
                .filter(each -> habit.commit() == Commit.AUTOMATIC
                        && partitions.contains(each.getKey())
                        && each.getValue().position() >= 0)
                .toList();
        return Promise.allOf(due, each -> commit(each.getKey(), each.getValue().position(), each.getValue()));
    }

    private Promise<Boolean> commit(int partition, long offset, Cursor cursor) {
        application.onCommit();
        int epoch = switch (habit.commit()) {
            case AUTOMATIC -> cursor.epochBefore(offset);
            case EPOCH_ZERO -> 0;
            case EACH_RECORD, ONE_TOO_LOW, NEVER -> -1;
        };
        return session.commit(partition, offset, epoch);
    }

    private Promise<Boolean> sleep(int ms) {
        var done = new Promise<Boolean>();
        client.kafka.schedule(ms, () -> done.complete(true));
        return done;
    }

    private long nowMs() {
        return client.kafka.simulation().eventQueue().elapsedMs();
    }
}
