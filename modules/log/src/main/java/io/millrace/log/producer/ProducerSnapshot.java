package io.millrace.log.producer;

import io.millrace.model.record.OneTimeProducers;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Encodes and decodes Kafka's producer snapshot file (`<offset>.snapshot`): `version i16 = 1, crc u32, count
/// i32`, then the fields of [Entry] for each entry. The checksum covers everything after itself.
///
/// Kafka writes one entry per producer. Millrace writes one per remembered batch, oldest first: Kafka's reader
/// keeps the last one, Millrace restores all of them.
public final class ProducerSnapshot {

    private static final Logger LOG = LoggerFactory.getLogger(ProducerSnapshot.class);
    private static final short VERSION = 1;
    private static final int CRC_POSITION = 2;
    private static final int CRC_DATA_POSITION = 6;
    private static final int HEADER_BYTES = 10;
    private static final int ENTRY_BYTES = 46;

    /// One batch of one producer.
    ///
    /// @param lastSequence     -1 if the producer appended nothing in its epoch; then the offset is -1 too
    /// @param offsetDelta      last offset - first offset; the same for the sequences
    /// @param timestampMs      for the newest batch, when the broker received it; for older ones, their largest
    ///                         timestamp
    /// @param coordinatorEpoch -1 for none
    /// @param txnFirstOffset   -1 for none
    public record Entry(
            long producerId,
            short epoch,
            int lastSequence,
            long lastOffset,
            int offsetDelta,
            long timestampMs,
            int coordinatorEpoch,
            long txnFirstOffset) {

        /// The same batch, of a producer that has no open transaction.
        public Entry withoutTransaction() {
            return new Entry(
                    producerId, epoch, lastSequence, lastOffset, offsetDelta, timestampMs, coordinatorEpoch, -1);
        }

        /// Whether it is no batch, but stands for [EvictedProducers].
        boolean isOfEvictedProducers() {
            return producerId < 0 && lastSequence < 0 && txnFirstOffset < 0;
        }

        private boolean isValid() {
            return lastSequence < 0 || (offsetDelta >= 0 && lastOffset >= offsetDelta && lastOffset < Long.MAX_VALUE);
        }
    }

    private ProducerSnapshot() {}

    public static ByteBuffer encode(List<Entry> entries) {
        return encode(entries.size(), entries::forEach);
    }

    /// @param source passes on `count` entries
    static ByteBuffer encode(int count, Consumer<Consumer<Entry>> source) {
        var out = ByteBuffer.allocate(HEADER_BYTES + count * ENTRY_BYTES);
        out.putShort(VERSION).putInt(0).putInt(count);
        source.accept(entry -> {
            out.putLong(entry.producerId).putShort(entry.epoch);
            out.putInt(entry.lastSequence).putLong(entry.lastOffset).putInt(entry.offsetDelta);
            out.putLong(entry.timestampMs).putInt(entry.coordinatorEpoch).putLong(entry.txnFirstOffset);
        });
        out.flip();
        return out.putInt(CRC_POSITION, crc(out));
    }

    /// The entries of a snapshot that another replica has sent; none if it sent nothing usable.
    public static List<Entry> decodeIfValid(@Nullable ByteBuffer in) {
        if (in == null) return List.of();
        try {
            return decode(in);
        } catch (IOException e) {
            LOG.warn("the producer snapshot of another replica is ignored: {}", e.getMessage());
            return List.of();
        }
    }

    /// @throws IOException when the snapshot is invalid or incomplete
    static List<Entry> decode(ByteBuffer in) throws IOException {
        int size = in.remaining();
        if (size < HEADER_BYTES) throw new IOException(size + " bytes are too short for a producer snapshot");
        if (in.getShort(0) != VERSION) throw new IOException("unsupported producer snapshot version " + in.getShort(0));
        if (in.getInt(CRC_POSITION) != crc(in)) throw new IOException("the producer snapshot has a wrong checksum");
        int count = in.getInt(CRC_DATA_POSITION);
        if (count < 0 || size != HEADER_BYTES + (long) count * ENTRY_BYTES) {
            throw new IOException("the producer snapshot has %d entries in %d bytes".formatted(count, size));
        }
        var entries = new EncodedEntries(in.slice(HEADER_BYTES, size - HEADER_BYTES));
        for (var entry : entries) {
            if (!entry.isValid()) throw new IOException("invalid entry in the producer snapshot: " + entry);
        }
        return entries;
    }

    /// The index of each producer's last entry, the least recently seen producer first.
    static int[] lastEntriesByTime(List<Entry> entries) {
        long[] timesMs = entries.stream().mapToLong(Entry::timestampMs).toArray();
        return IntStream.range(0, entries.size())
                .filter(i -> i + 1 == entries.size() || entries.get(i + 1).producerId != entries.get(i).producerId)
                .boxed()
                .sorted(Comparator.comparingLong(i -> timesMs[i]))
                .mapToInt(i -> i)
                .toArray();
    }

    /// All entries of the producer whose last entry has the index `last`.
    static List<Entry> entriesOfProducer(List<Entry> entries, int last) {
        int first = last;
        while (first > 0 && entries.get(first - 1).producerId == entries.get(last).producerId) first--;
        return entries.subList(first, last + 1);
    }

    /// A snapshot of the producers that have an open transaction, and of the latest others up to about `maxBytes`.
    /// The rest become [EvictedProducers].
    static ByteBuffer encodeLatest(List<Entry> entries, int maxBytes) {
        var kept = new ArrayList<Entry>();
        var omitted = new TreeMap<Boolean, EvictedProducers>();
        int[] lastEntries = lastEntriesByTime(entries);
        for (int i = lastEntries.length - 1; i >= 0; i--) {
            var batches = entriesOfProducer(entries, lastEntries[i]);
            var last = batches.getLast();
            if (kept.size() < maxBytes / ENTRY_BYTES || last.txnFirstOffset >= 0) {
                kept.addAll(batches);
                continue;
            }
            for (var batch : batches) {
                var bounds = EvictedProducers.of(batch, TimeUnit.MILLISECONDS.toNanos(last.timestampMs));
                omitted.merge(OneTimeProducers.isOneTime(bounds.maxId()), bounds, EvictedProducers::merge);
            }
        }
        for (var bounds : omitted.values())
            kept.add(bounds.toEntry(TimeUnit.NANOSECONDS.toMillis(bounds.lastSeenNs())));
        return encode(kept);
    }

    private static int crc(ByteBuffer whole) {
        var crc = new CRC32C();
        crc.update(whole.slice(CRC_DATA_POSITION, whole.limit() - CRC_DATA_POSITION));
        return (int) crc.getValue();
    }

    /// Decodes entries on demand, so that a large snapshot takes no more memory than its bytes.
    private static final class EncodedEntries extends AbstractList<Entry> {

        private final ByteBuffer bytes;

        EncodedEntries(ByteBuffer bytes) {
            this.bytes = bytes;
        }

        @Override
        public Entry get(int index) {
            var at = bytes.slice(index * ENTRY_BYTES, ENTRY_BYTES);
            return new Entry(
                    at.getLong(),
                    at.getShort(),
                    at.getInt(),
                    at.getLong(),
                    at.getInt(),
                    at.getLong(),
                    at.getInt(),
                    at.getLong());
        }

        @Override
        public int size() {
            return bytes.limit() / ENTRY_BYTES;
        }
    }
}
