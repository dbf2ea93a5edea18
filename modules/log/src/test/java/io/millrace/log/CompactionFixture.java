package io.millrace.log;

import io.millrace.log.compaction.CleaningResult;
import io.millrace.logdir.LogFileNames;
import io.millrace.model.record.LogRecord;
import io.millrace.model.record.RecordBatch;
import io.millrace.model.record.RecordReader.MalformedRecords;
import io.millrace.wire.record.KafkaBatchFilter;
import io.millrace.wire.record.KafkaRecordReader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.jspecify.annotations.Nullable;

/// A compacted log of keys and values, on a [LogFixture]. Tests start its compactions.
public final class CompactionFixture {

    static final LogCleaner.Limits LIMITS = new LogCleaner.Limits(1 << 20, 0.9, Double.MAX_VALUE);

    public static final KafkaRecordReader READER = new KafkaRecordReader(1 << 20);
    public static final KafkaBatchFilter FILTER = new KafkaBatchFilter(READER);

    public final LogFixture rig;

    /// @param settings override the defaults of a compacted topic with small segments
    public CompactionFixture(String... settings) throws IOException {
        var all = new ArrayList<>(List.of(
                "cleanup.policy", "compact",
                "segment.bytes", "600",
                "index.interval.bytes", "100",
                "min.cleanable.dirty.ratio", "0",
                "delete.retention.ms", "1000"));
        all.addAll(List.of(settings));
        rig = new LogFixture(all.toArray(String[]::new));
        rig.open();
    }

    /// The producer fields and the compression of a batch.
    ///
    /// @param producer -1 for none
    /// @param codec    Kafka's compression type id
    public record Form(long producer, int epoch, int sequence, boolean isTransactional, int codec) {
        static final Form PLAIN = new Form(-1, -1, -1, false, 0);

        static Form of(long producer, int sequence) {
            return new Form(producer, 0, sequence, false, 0);
        }

        public static Form transactional(long producer, int sequence) {
            return new Form(producer, 0, sequence, true, 0);
        }

        static Form packed(int codec) {
            return new Form(-1, -1, -1, false, codec);
        }
    }

    /// A batch of `key=value` records; `key=` is a tombstone, `=value` has no key.
    public static RecordBatch batch(Form form, long timestampMs, String... records) {
        var buffer = ByteBuffer.allocate(64 << 10);
        try (var builder = MemoryRecords.builder(
                buffer,
                RecordBatch.MAGIC,
                Compression.of(CompressionType.forId(form.codec())).build(),
                TimestampType.CREATE_TIME,
                0,
                -1,
                form.producer(),
                (short) form.epoch(),
                form.sequence(),
                form.isTransactional(),
                -1)) {
            for (int i = 0; i < records.length; i++) {
                int at = records[i].indexOf('=');
                builder.append(new SimpleRecord(
                        timestampMs + i, bytes(records[i].substring(0, at)), bytes(records[i].substring(at + 1))));
            }
            return new RecordBatch(builder.build().buffer(), 0);
        }
    }

    private static byte @Nullable [] bytes(String text) {
        return text.isEmpty() ? null : text.getBytes(StandardCharsets.UTF_8);
    }

    public static RecordBatch marker(long producer, boolean isCommit) {
        var type = isCommit ? ControlRecordType.COMMIT : ControlRecordType.ABORT;
        return new RecordBatch(
                MemoryRecords.withEndTransactionMarker(0, 1, 1, producer, (short) 0, new EndTransactionMarker(type, 0))
                        .buffer(),
                0);
    }

    public void put(String... records) throws IOException {
        put(Form.PLAIN, records);
    }

    public void put(Form form, String... records) throws IOException {
        append(batch(form, rig.clock.wallMs(), records));
    }

    public void append(RecordBatch batch) throws IOException {
        rig.log().append(batch, 1);
        rig.log().write();
    }

    /// Rolls the active segment unless it is empty, and syncs everything before it.
    public void roll() throws IOException {
        var last = rig.disk.list(dir()).stream()
                .filter(name -> name.endsWith(LogFileNames.LOG_SUFFIX))
                .reduce((_, next) -> next);
        if (rig.disk.sizeBytes(dir().resolve(last.orElseThrow())) > 0) rig.log().roll();
        rig.work.runEverything();
    }

    /// Lets time pass, and then compacts as often as the scheduler of a node would.
    ///
    /// @return the number of compactions
    int cleanIfDueAfter(long ms) throws IOException {
        rig.clock.advance(ms);
        int count = 0;
        for (int check = 0; check < 4; check++) {
            if (rig.logDirectory().cleaner().backlog(rig.log(), Long.MAX_VALUE).isDue()) {
                clean();
                count++;
            }
            rig.work.runEverything();
        }
        return count;
    }

    /// Compacts all closed segments. Returns when the compaction has ended.
    public CleaningResult clean() throws IOException {
        return clean(Long.MAX_VALUE, LIMITS);
    }

    public CleaningResult clean(long stableOffset, LogCleaner.Limits limits) throws IOException {
        var done = new AtomicReference<CleaningResult>();
        if (!begin(stableOffset, limits, done)) return CleaningResult.of(CleaningResult.Outcome.NOTHING_TO_DO);
        while (done.get() == null) rig.work.runDelayed();
        return done.get();
    }

    boolean begin(long stableOffset, LogCleaner.Limits limits, AtomicReference<CleaningResult> done) {
        return rig.logDirectory()
                .cleaner()
                .startCompaction(rig.log(), stableOffset, limits, READER, FILTER, Runnable::run, done::set);
    }

    /// The partition directory.
    public Path dir() {
        return rig.dir.resolve(LogFixture.TOPIC + "-0");
    }

    /// The records of the log as `offset:key=value`, markers as `offset:COMMIT` or `offset:ABORT`, and batches
    /// without records as `offset:-`.
    public List<String> records() throws IOException {
        return records(rig.log());
    }

    static List<String> records(Log log) throws IOException {
        var all = new ArrayList<String>();
        for (var batch : batches(log)) {
            if (batch.recordCount() == 0) all.add(batch.lastOffset() + ":-");
            read(batch, record -> all.add(text(batch, record)));
        }
        return all;
    }

    private static String text(RecordBatch batch, LogRecord record) {
        if (batch.isControl()) {
            short type = record.key() == null
                    ? -1
                    : record.key().getShort(record.key().position() + 2);
            return record.offset() + (type == 0 ? ":ABORT" : ":COMMIT");
        }
        return record.offset() + ":" + text(record.key()) + "=" + text(record.value());
    }

    static String text(@Nullable ByteBuffer bytes) {
        return bytes == null
                ? ""
                : StandardCharsets.UTF_8.decode(bytes.duplicate()).toString();
    }

    static void read(RecordBatch batch, Consumer<LogRecord> visitor) {
        try {
            READER.read(batch, visitor);
        } catch (MalformedRecords e) {
            throw new AssertionError(e);
        }
    }

    List<RecordBatch> batches() throws IOException {
        return batches(rig.log());
    }

    static List<RecordBatch> batches(Log log) throws IOException {
        var bytes = ByteBuffer.wrap(LogFixture.readAll(log, log.startOffset(), Long.MAX_VALUE, 700));
        var all = new ArrayList<RecordBatch>();
        int at = 0;
        while (at < bytes.limit()) {
            var batch = new RecordBatch(bytes, at);
            if (batch.computeCrc() != batch.crc()) throw new AssertionError("wrong checksum: " + batch);
            all.add(batch);
            at += batch.sizeBytes();
        }
        return all;
    }
}
