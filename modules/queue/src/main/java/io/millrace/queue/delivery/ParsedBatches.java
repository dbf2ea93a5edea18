package io.millrace.queue.delivery;

import io.millrace.model.Promise;
import io.millrace.model.metrics.MemoryAccount;
import io.millrace.model.metrics.Reservation;
import io.millrace.model.record.BatchParser;
import io.millrace.model.record.LogRecord;
import io.millrace.model.record.RecordBatch;
import io.millrace.model.record.RecordReader.MalformedRecords;
import io.millrace.replica.Shard;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The records of the batches that members get piece by piece, so that a batch is read, checked and decompressed
/// once. All groups share them. Belongs to one event loop.
final class ParsedBatches {

    private static final Logger LOG = LoggerFactory.getLogger(ParsedBatches.class);

    /// A batch whose records take more is not parsed.
    private static final long MAX_BATCH_HEAP_BYTES = 16 << 20;

    /// Beyond this part of the heap for all loops together, the least recently used batches are dropped.
    private static final int HEAP_DIVISOR = 16;

    /// A batch is dropped when nobody has used it for so long, or at most twice as long.
    private static final long KEEP_NS = 2_000_000_000L;

    /// The event loop itself parses batches up to this size, if they are not compressed.
    private static final int MAX_BYTES_ON_LOOP = 32 << 10;

    private static final int RECORD_OVERHEAD_BYTES = 200;
    private static final int HEADER_OVERHEAD_BYTES = 120;
    private static final long RESERVATION_STEP_BYTES = 32 << 10;

    /// @param crc tells the batch from one that compaction, truncation or a view has put at the same offset
    record Key(Uuid topic, int partition, long baseOffset, int crc) {}

    /// Reads the bytes of a batch. May block.
    interface Bytes {
        ByteBuffer read() throws IOException;
    }

    private static final class Entry {

        private final Reservation memory;
        private final Promise<List<LogRecord>> records = new Promise<>();
        private boolean isUsed = true;

        private Entry(Reservation memory) {
            this.memory = memory;
        }
    }

    private final Shard shard;
    private final DeliveryContext context;
    private final long maxBytes;

    /// The least recently used first.
    private final Map<Key, Entry> entries = new LinkedHashMap<>(16, 0.75f, true);

    /// Of the entries whose parsing has ended.
    private long usedBytes;

    private boolean isSweepScheduled;

    ParsedBatches(Shard shard, DeliveryContext context, int loops) {
        this.shard = shard;
        this.context = context;
        this.maxBytes = shard.memory().heapBytes() / HEAP_DIVISOR / loops;
    }

    /// The records of a batch, in order. Empty if it is too large or corrupt, or the node is short of memory or
    /// file threads.
    ///
    /// @param bytes must stay readable until the promise completes
    Promise<List<LogRecord>> recordsOf(Key key, int sizeBytes, boolean isCompressed, Bytes bytes) {
        var known = entries.get(key);
        if (known != null) {
            known.isUsed = true;
            return known.records;
        }
        var entry = new Entry(shard.memory().newReservation(MemoryAccount.Purpose.OPTIONAL));
        entries.put(key, entry);
        scheduleSweep();
        var parsing = sizeBytes <= MAX_BYTES_ON_LOOP && !isCompressed
                ? Promise.completed(parse(key, sizeBytes, bytes, entry.memory))
                : context.coldReads()
                        .run(shard, () -> parse(key, sizeBytes, bytes, entry.memory), List.<LogRecord>of())
                        .orElseGet(() -> Promise.completed(List.of()));
        parsing.thenAccept(records -> {
            if (records.isEmpty()) entry.memory.close();
            usedBytes += entry.memory.bytes();
            makeRoom();
            entry.records.complete(records);
        });
        return entry.records;
    }

    private List<LogRecord> parse(Key key, int sizeBytes, Bytes bytes, Reservation memory) {
        if (sizeBytes > MAX_BATCH_HEAP_BYTES || !memory.tryGrow(sizeBytes)) return List.of();
        try {
            var batch = new RecordBatch(bytes.read(), 0);
            // a new checksum would hide the damage from the client
            var flaw = BatchParser.validateStored(batch);
            if (!flaw.isEmpty()) throw new IOException("corrupt batch: " + flaw);
            var kept = new KeptRecords(batch, memory);
            boolean isWhole = context.reader().readUpTo(batch, MAX_BATCH_HEAP_BYTES, kept::add);
            return isWhole && !kept.isFull ? kept.records : List.of();
        } catch (IOException | MalformedRecords e) {
            LOG.warn("the batch {} cannot be parsed, and is delivered as it is: {}", key, e.toString());
            return List.of();
        }
    }

    /// Collects records while their memory can be reserved.
    private static final class KeptRecords {

        private final boolean isCompressed;
        private final Reservation memory;
        private final List<LogRecord> records = new ArrayList<>();
        private long heapBytes;
        private boolean isFull;

        KeptRecords(RecordBatch batch, Reservation memory) {
            this.isCompressed = batch.isCompressed();
            this.memory = memory;
            this.heapBytes = batch.sizeBytes();
        }

        void add(LogRecord record) {
            if (isFull) return;
            heapBytes += RECORD_OVERHEAD_BYTES + (long) record.headers().size() * HEADER_OVERHEAD_BYTES;
            if (isCompressed) heapBytes += record.sizeBytes();
            long missingBytes = heapBytes - memory.bytes();
            isFull = heapBytes > MAX_BATCH_HEAP_BYTES
                    || (missingBytes > 0 && !memory.tryGrow(missingBytes + RESERVATION_STEP_BYTES));
            if (!isFull) records.add(record);
        }
    }

    /// The last record of a batch has been delivered, so the batch is probably not needed again.
    void onExhausted(Key key) {
        var entry = entries.get(key);
        if (entry != null && tryRelease(entry)) entries.remove(key);
    }

    private void makeRoom() {
        if (maxBytes == 0) return; // the heap has no limit
        var oldestFirst = entries.values().iterator();
        while (usedBytes > maxBytes && oldestFirst.hasNext()) if (tryRelease(oldestFirst.next())) oldestFirst.remove();
    }

    /// False while the batch is being parsed.
    private boolean tryRelease(Entry entry) {
        if (!entry.records.isDone()) return false;
        usedBytes -= entry.memory.bytes();
        entry.memory.close();
        return true;
    }

    private void scheduleSweep() {
        if (isSweepScheduled || entries.isEmpty()) return;
        isSweepScheduled = true;
        shard.loop().schedule(KEEP_NS, this::sweep);
    }

    private void sweep() {
        isSweepScheduled = false;
        entries.values().removeIf(entry -> !entry.isUsed && tryRelease(entry));
        entries.values().forEach(entry -> entry.isUsed = false);
        scheduleSweep();
    }
}
