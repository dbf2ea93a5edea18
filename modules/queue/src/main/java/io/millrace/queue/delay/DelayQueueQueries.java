package io.millrace.queue.delay;

import io.millrace.coordinator.delay.DelayLogEntry;
import io.millrace.coordinator.delay.DelaySchedule;
import io.millrace.coordinator.delay.WaitingScan;
import io.millrace.model.Clock;
import io.millrace.model.Promise;
import io.millrace.model.delay.DelayedAnswer;
import io.millrace.model.delay.DelayedAnswer.Failed;
import io.millrace.model.delay.DelayedQuery;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/// Counts, lists and purges the records that wait in one [DelayQueue]. Belongs to its loop.
///
/// One query runs at a time, and reads one part of the log at a time, so deliveries go on.
final class DelayQueueQueries {
    /// Further queries are refused.
    private static final int MAX_WAITING = 256;
    /// A count that took longer is reused, for [#REUSE_FACTOR] times as long. Otherwise a dashboard could keep the
    /// node reading a long log in which records are cancelled all the time.
    private static final long SLOW_COUNT_NS = 200_000_000;

    private static final int REUSE_FACTOR = 5;
    private static final long MAX_REUSE_NS = 30_000_000_000L;
    static final Failed NOT_READY =
            new Failed(Errors.NOT_LEADER_OR_FOLLOWER, "a node is taking over the delayed records");

    static final Failed INVALID_LOG =
            new Failed(Errors.UNSUPPORTED_VERSION, "a node cannot read the delayed records; its log says why");

    private record Pending(Uuid topicId, DelayedQuery query, long arrivalNs, Promise<DelayedAnswer> answer) {}

    private record SlowCount(DelayedAnswer answer, long untilNs) {}

    private final DelaySchedule schedule;
    private final DelayLog log;
    private final Clock clock;
    /// The first query is running.
    private final ArrayDeque<Pending> pending = new ArrayDeque<>();

    private final Map<Uuid, SlowCount> slowCounts = new LinkedHashMap<>();

    DelayQueueQueries(DelaySchedule schedule, DelayLog log, Clock clock) {
        this.schedule = schedule;
        this.log = log;
        this.clock = clock;
    }

    Promise<DelayedAnswer> ask(Uuid topicId, DelayedQuery query) {
        if (pending.size() == MAX_WAITING)
            return Promise.completed(
                    new Failed(Errors.REQUEST_TIMED_OUT, "too many queries about delayed records wait"));
        var added = new Pending(topicId, query, clock.monotonicNs(), new Promise<>());
        pending.addLast(added);
        if (pending.size() == 1) log.whenApplied(() -> run(added));
        return added.answer();
    }

    private void run(Pending next) {
        switch (next.query()) {
            case DelayedQuery.Count() -> count(next.topicId());
            case DelayedQuery.Page page -> scan(schedule.list(next.topicId(), page), this::finish);
            case DelayedQuery.Match match -> scan(schedule.match(next.topicId(), match), this::finish);
            case DelayedQuery.Purge _ -> purge(next);
        }
    }

    private void count(Uuid topicId) {
        long startNs = clock.monotonicNs();
        slowCounts.values().removeIf(count -> count.untilNs() - startNs < 0);
        var known = slowCounts.get(topicId);
        if (known != null) {
            finish(known.answer());
            return;
        }
        scan(schedule.count(topicId), answer -> {
            long endNs = clock.monotonicNs();
            if (answer instanceof DelayedAnswer.Counted && endNs - startNs > SLOW_COUNT_NS)
                slowCounts.put(
                        topicId,
                        new SlowCount(answer, endNs + Math.min(MAX_REUSE_NS, REUSE_FACTOR * (endNs - startNs))));
            finish(answer);
        });
    }

    private void purge(Pending purge) {
        var topicId = purge.topicId();
        slowCounts.remove(topicId);
        scan(schedule.count(topicId), answer -> {
            // its client has given up, and does not expect that records are dropped which arrive now
            if (clock.monotonicNs() - purge.arrivalNs() > DelayedQueries.TIMEOUT.toNanos()) {
                finish(new Failed(Errors.REQUEST_TIMED_OUT, "the purge has taken too long"));
                return;
            }
            if (!(answer instanceof Failed)) log.append(new DelayLogEntry.Purged(topicId));
            log.whenApplied(() -> finish(answer));
        });
    }

    private void scan(WaitingScan scan, Consumer<DelayedAnswer> whenDone) {
        var range = scan.next();
        if (range == null) {
            whenDone.accept(scan.result());
            return;
        }
        log.readAll(range, records -> {
            if (records == null) {
                whenDone.accept(new Failed(Errors.KAFKA_STORAGE_ERROR, "the delayed records cannot be read now"));
                return;
            }
            scan.onRead(records);
            log.whenApplied(() -> scan(scan, whenDone));
        });
    }

    private void finish(DelayedAnswer answer) {
        var finished = pending.pollFirst();
        if (finished == null) return; // it was refused meanwhile
        var next = pending.peekFirst();
        if (next != null) log.whenApplied(() -> run(next));
        finished.answer().complete(answer);
    }

    /// Refuses all queries: the queue does not go on.
    void refuseAll(Failed refusal) {
        var refused = List.copyOf(pending);
        pending.clear();
        refused.forEach(each -> each.answer().complete(refusal));
    }
}
