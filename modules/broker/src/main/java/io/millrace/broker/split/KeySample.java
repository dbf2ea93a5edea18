package io.millrace.broker.split;

import io.millrace.model.activity.ClientIdentity;
import io.millrace.model.activity.ClientReport;
import io.millrace.model.activity.KeyReport;
import io.millrace.model.record.BatchDecompressor;
import io.millrace.model.record.RecordBatch;
import io.millrace.model.record.RecordReader;
import io.millrace.model.record.RecordScanner;
import io.millrace.replica.append.AppendResult;
import io.millrace.wire.Partitioner;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Recognises the partitioner with which one connection writes to one topic. The connection's loop adds to it,
/// and any loop reports it, under its lock.
///
/// The likeliest partitioner is the one that has explained the most keys in a row. So a record whose partition was
/// chosen by hand does not hide it for long.
final class KeySample {

    /// Of a batch, if its topic does not need every key.
    private static final int SAMPLED_KEYS = 64;
    private static final int SAMPLED_BYTES = 256 << 10;

    /// An event loop decompresses no more of a batch. Keys behind these limits are not checked.
    private static final int MAX_BYTES = 8 << 20;
    private static final int MAX_COMPRESSION_RATIO = 32;

    /// The partitioner is unknown if none explains this many of the last keys, or this share of all keys.
    private static final int MIN_RUN = 32;

    private static final double MIN_EXPLAINED_SHARE = 0.9;

    /// Multiple threads of a producer do not notice a growth at the same moment.
    private static final long REORDER_TOLERANCE_MS = 200;

    private static final long NS_PER_MS = 1_000_000;

    /// What the keys of a batch show.
    ///
    /// @param count     the number of partitions for which they were placed; the present number if that is unknown
    /// @param misplaced the first record that the topic refuses; null if there is none
    record Placement(int count, AppendResult.@Nullable RecordError misplaced) {}

    private final ClientIdentity client;

    /// The likeliest first, before any key is seen.
    private final List<Partitioner> candidates;

    /// How many of the last keys each candidate explains.
    private final long[] runs;

    /// How many of all keys each candidate explains.
    private final long[] explained;

    private long keys;
    private long sampledNs;
    private @Nullable Long movedKeyNs;
    private boolean isUnacknowledged;

    /// The highest partition with a key, and the timestamp of its first batch.
    private int highestPartition;
    private long highestSinceMs;

    KeySample(ClientIdentity client, List<Partitioner> candidates, long nowNs) {
        this.client = client;
        this.candidates = candidates;
        this.runs = new long[candidates.size()];
        this.explained = new long[candidates.size()];
        this.sampledNs = nowNs;
    }

    ClientIdentity client() {
        return client;
    }

    /// @param cachedCounts see [PlainGrowths#cachedCounts]
    synchronized Placement add(
            RecordBatch batch,
            int partition,
            KeyLayout layout,
            List<Integer> cachedCounts,
            RecordScanner scanner,
            long nowNs) {
        var scan = new Scan(partition, layout, cachedCounts);
        long maxBytes =
                SAMPLED_BYTES + (layout.checksEveryKey() ? (long) batch.sizeBytes() * MAX_COMPRESSION_RATIO : 0);
        try {
            scanner.scanKeys(batch, (int) Math.min(maxBytes, MAX_BYTES), scan);
        } catch (RecordReader.MalformedRecords | BatchDecompressor.RecordsTooLarge _) {
            // the keys so far count; the partition decides whether the batch is valid
        }
        sampledNs = nowNs;
        if (partition > highestPartition) {
            highestPartition = partition;
            highestSinceMs = batch.maxTimestampMs();
        }
        int likeliest = likeliest();
        int count = likeliest < 0 ? layout.count() : scan.lowestCounts[likeliest];
        if (count < layout.count()) movedKeyNs = nowNs;
        // a client with another partitioner hits the parent of a key only by chance
        boolean isDeclared = likeliest >= 0 && candidates.get(likeliest) == layout.declared();
        return new Placement(count, isDeclared ? scan.misplaced : scan.movedOrMisplaced);
    }

    /// Whether the producer had used more than `count` partitions before it made this batch. A node that was cut
    /// off from the cluster can have given it the old number again.
    synchronized boolean hasGoneBack(RecordBatch batch, int count) {
        return highestPartition >= count && batch.baseTimestampMs() > highestSinceMs + REORDER_TOLERANCE_MS;
    }

    synchronized void onUnacknowledged() {
        isUnacknowledged = true;
    }

    /// Those that explain the keys, the likeliest first.
    synchronized List<Partitioner> partitioners() {
        int likeliest = likeliest();
        return IntStream.range(0, runs.length)
                .filter(i -> likeliest >= 0 && runs[i] == runs[likeliest] && explained[i] >= explained[likeliest])
                .mapToObj(candidates::get)
                .toList();
    }

    synchronized KeyReport report(String topic, long nowNs) {
        return new KeyReport(
                client,
                topic,
                partitioners().stream().map(Partitioner::label).toList(),
                keys,
                Math.max(0, nowNs - sampledNs) / NS_PER_MS,
                movedKeyNs == null ? ClientReport.NEVER : Math.max(0, nowNs - movedKeyNs) / NS_PER_MS,
                isUnacknowledged);
    }

    synchronized boolean hasKeys() {
        return keys > 0;
    }

    /// Whether splits can keep the order of its keys.
    synchronized boolean hasOrderedKeys() {
        return keys > 0 && !isUnacknowledged && likeliest() >= 0;
    }

    synchronized long sampledNs() {
        return sampledNs;
    }

    /// Its position among the candidates; -1 if the partitioner is unknown.
    private int likeliest() {
        int best = 0;
        for (int i = 1; i < runs.length; i++) if (runs[i] > runs[best]) best = i;
        if (runs[best] >= Math.min(keys, MIN_RUN)) return best;
        for (int i = 0; i < runs.length; i++) if (explained[i] >= keys * MIN_EXPLAINED_SHARE) return i;
        return -1;
    }

    private final class Scan implements RecordScanner.KeyVisitor {
        private final int partition;
        private final KeyLayout layout;
        private final List<Integer> cachedCounts;
        private final int[] lowestCounts = new int[runs.length];
        private AppendResult.@Nullable RecordError misplaced;
        private AppendResult.@Nullable RecordError movedOrMisplaced;

        Scan(int partition, KeyLayout layout, List<Integer> cachedCounts) {
            this.partition = partition;
            this.layout = layout;
            this.cachedCounts = cachedCounts;
            Arrays.fill(lowestCounts, layout.count());
        }

        @Override
        public boolean visit(int index, byte[] key) {
            keys++;
            for (int i = 0; i < runs.length; i++) {
                long hash = candidates.get(i).hash(key);
                int count = layout.countFor(hash, partition);
                boolean isExplained = count != KeyLayout.MISPLACED || fitsCachedCount(hash);
                runs[i] = isExplained ? runs[i] + 1 : 0;
                if (isExplained) explained[i]++;
                if (count != KeyLayout.MISPLACED) lowestCounts[i] = Math.min(lowestCounts[i], count);
                if (!layout.isEnforced() || candidates.get(i) != layout.declared() || count == layout.count()) continue;
                if (movedOrMisplaced == null) movedOrMisplaced = error(index, candidates.get(i), hash);
                if (misplaced == null && !layout.accepts(count, partition))
                    misplaced = error(index, candidates.get(i), hash);
            }
            return index < SAMPLED_KEYS || layout.checksEveryKey();
        }

        private boolean fitsCachedCount(long hash) {
            for (int count : cachedCounts) if (hash % count == partition) return true;
            return false;
        }

        private AppendResult.RecordError error(int index, Partitioner declared, long hash) {
            var reason =
                    ("topic %1$s enforces the partitioner %2$s, which puts this key into partition %3$d of %4$d, not"
                                    + " %5$d; `millrace topic describe %1$s` names the setting for this client")
                            .formatted(
                                    layout.topic().name(),
                                    declared.label(),
                                    hash % layout.count(),
                                    layout.count(),
                                    partition);
            return new AppendResult.RecordError(index, reason);
        }
    }
}
