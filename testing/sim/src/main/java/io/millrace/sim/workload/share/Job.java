package io.millrace.sim.workload.share;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.checker.RecordId;
import io.millrace.model.record.LogRecord;
import io.millrace.model.record.TimeToLive;
import io.millrace.sim.InvariantViolation;
import java.util.ArrayList;
import java.util.SplittableRandom;

/// A record of a queue, as its producer knows it. Times are in milliseconds of the simulation.
final class Job {
    static final long NEVER = Long.MAX_VALUE / 2;
    static final long UNKNOWN_OFFSET = -1;

    private static final int KEYS = 12;
    private static final int MAX_DELAY_MS = 3_000;
    private static final int MAX_OWN_TTL_MS = 4_000;

    private final long id;
    private final int partition;
    private final long sentMs;

    /// Whether it is written after the cluster has recovered.
    private final boolean isCalm;

    /// Empty for none. A third of the jobs have the same key.
    private final String key;

    private final int priority;
    private final boolean isInView;
    private final int delayMs;

    /// 0 if that of the topic applies.
    private final int ownTtlMs;

    private final long expiryMs;
    private long acknowledgedMs = NEVER;
    private long offset = UNKNOWN_OFFSET;

    Job(long id, int partition, long sentMs, boolean isCalm, QueueSpec spec, SplittableRandom random) {
        this.id = id;
        this.partition = partition;
        this.sentMs = sentMs;
        this.isCalm = isCalm;
        int number = random.nextInt(3) == 0 ? 1 : random.nextInt(KEYS);
        this.key = number == 0 ? "" : (isCalm ? "calm " : "key ") + number;
        this.priority = random.nextInt(4) == 0 ? random.nextInt(-1, 3) : 0;
        this.isInView = random.nextBoolean();
        this.delayMs = spec.hasDelays() && random.nextInt(3) == 0 ? 1 + random.nextInt(MAX_DELAY_MS) : 0;
        this.ownTtlMs = random.nextInt(8) == 0 ? 1 + random.nextInt(MAX_OWN_TTL_MS) : 0;
        int ttlMs = ownTtlMs > 0 ? ownTtlMs : spec.ttlMs();
        // brokers trust timestamps that are nearly right
        this.expiryMs = spec.ttlMs() < 0 ? NEVER : dueMs() + ttlMs - Math.max(TimeToLive.MIN_TOLERANCE_MS, ttlMs / 100);
    }

    /// The record with the key and headers of the job.
    LogRecord decorate(LogRecord plain, long clockErrorMs) {
        var headers = new ArrayList<LogRecord.Header>();
        headers.add(header("region", isInView ? "EU" : "US"));
        if (priority != 0) headers.add(header("priority", Integer.toString(priority)));
        if (delayMs > 0) headers.add(header("deliver-after", delayMs + "ms"));
        if (ownTtlMs > 0) headers.add(header("expire-after", ownTtlMs + "ms"));
        // brokers refuse timestamps that are an hour ahead
        long timestampMs = plain.timestampMs() + Math.min(clockErrorMs, clockErrorMs / 2);
        return new LogRecord(
                plain.offset(), timestampMs, key.isEmpty() ? null : UTF_8.encode(key), plain.value(), headers);
    }

    private static LogRecord.Header header(String name, String value) {
        return new LogRecord.Header(name, UTF_8.encode(value));
    }

    /// The offset in the response is not that of a delayed job.
    void onAcknowledged(long nowMs, long responseOffset) {
        acknowledgedMs = nowMs;
        if (delayMs == 0) onSeen(responseOffset);
    }

    void onSeen(long seenOffset) {
        if (offset != UNKNOWN_OFFSET && offset != seenOffset)
            throw new InvariantViolation("D1", "%s is also at offset %d".formatted(this, seenOffset));
        offset = seenOffset;
    }

    int partition() {
        return partition;
    }

    long offset() {
        return offset;
    }

    boolean isCalm() {
        return isCalm;
    }

    String key() {
        return key;
    }

    int priority() {
        return priority;
    }

    boolean isDelayed() {
        return delayMs > 0;
    }

    boolean isInView() {
        return isInView;
    }

    /// It is not in its partition before this time.
    long dueMs() {
        return sentMs + delayMs;
    }

    /// Without faults, it is in its partition soon after this time.
    long arrivedMs() {
        return acknowledgedMs + delayMs;
    }

    /// It does not expire before this time.
    long expiryMs() {
        return expiryMs;
    }

    @Override
    public String toString() {
        return "%s at %d/%d with key '%s' and priority %d, due at %d ms"
                .formatted(RecordId.describe(id), partition, offset, key, priority, dueMs());
    }
}
