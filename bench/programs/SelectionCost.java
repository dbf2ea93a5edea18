import io.millrace.model.filter.HeaderFilter;
import io.millrace.model.record.RecordBatch;
import io.millrace.model.record.RecordScanner;
import io.millrace.model.record.RecordSelector;
import io.millrace.model.record.Selection;
import io.millrace.wire.record.KafkaBatchDecompressor;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;

/// Measures what it costs to select every 20th record for a view, without a broker: the CPU time of one thread per GB
/// of uncompressed records, in batches of 64 KB. The leader checks every batch of a producer; `check and select` is
/// what it does for a topic with a view that is read at its end, `select` what a read of older records takes.
///
/// The class path is that of a distribution: `java -XX:+UseSerialGC -cp
/// 'dist/target/millrace/lib/*' bench/programs/SelectionCost.java`.
class SelectionCost {

    private static final int BATCHES = 64;
    private static final int BATCH_BYTES = 64_000;
    private static final int SHARE = 20;
    private static final int ROUNDS = 12;
    private static final int MAX_BYTES = 1 << 26;

    private static final RecordScanner SCANNER = new RecordScanner(new KafkaBatchDecompressor());
    private static final HeaderFilter FILTER =
            ((HeaderFilter.Result.Valid) HeaderFilter.parse("tag = 'wanted'")).filter();

    private interface Work {
        void run(RecordBatch batch) throws Exception;
    }

    public static void main(String[] args) throws Exception {
        System.out.println("record  codec  check  check and select  select");
        for (int recordBytes : new int[] {1_000, 100}) {
            for (var codec : List.of(CompressionType.NONE, CompressionType.LZ4, CompressionType.ZSTD)) {
                var batches = batches(codec, recordBytes);
                Work check = batch -> SCANNER.scan(batch, MAX_BYTES, (_, _, _) -> {});
                Work checkAndSelect = batch -> {
                    var selector = new RecordSelector(FILTER);
                    SCANNER.scan(batch, MAX_BYTES, (_, _, _) -> {}, List.of(selector));
                    complete(selector, batch);
                };
                Work select = batch -> {
                    var selector = new RecordSelector(FILTER);
                    SCANNER.scanStored(batch, MAX_BYTES, selector);
                    complete(selector, batch);
                };
                var seconds = fastest(batches, List.of(check, checkAndSelect, select));
                System.out.printf(
                        "%4d B  %-5s  %.2f   %.2f              %.2f%n",
                        recordBytes, codec, seconds[0], seconds[1], seconds[2]);
            }
        }
    }

    private static void complete(RecordSelector selector, RecordBatch batch) {
        if (selector.finish(batch) instanceof Selection.Part part) part.complete(batch);
    }

    /// The CPU seconds per GB of the fastest round of each work. They take turns.
    private static double[] fastest(List<RecordBatch> batches, List<Work> all) throws Exception {
        var threads = ManagementFactory.getThreadMXBean();
        var seconds = new double[all.size()];
        Arrays.fill(seconds, Double.MAX_VALUE);
        for (int round = 0; round < ROUNDS; round++) {
            for (int w = 0; w < seconds.length; w++) {
                long startNs = threads.getCurrentThreadCpuTime();
                for (int i = 0; i < ROUNDS; i++)
                    for (var batch : batches) all.get(w).run(batch);
                double ns = threads.getCurrentThreadCpuTime() - startNs;
                seconds[w] = Math.min(seconds[w], ns / ((long) ROUNDS * BATCHES * BATCH_BYTES));
            }
        }
        return seconds;
    }

    /// A third of each record compresses badly.
    private static List<RecordBatch> batches(CompressionType codec, int recordBytes) {
        var random = new Random(1);
        var batches = new ArrayList<RecordBatch>();
        for (int b = 0; b < BATCHES; b++) {
            var records = new SimpleRecord[BATCH_BYTES / recordBytes];
            for (int i = 0; i < records.length; i++) {
                var value = new byte[recordBytes - 30];
                for (int at = 0; at < value.length / 3; at += 4) value[at] = (byte) random.nextInt();
                var tag = new RecordHeader("tag", (i % SHARE == 0 ? "wanted" : "others").getBytes());
                records[i] = new SimpleRecord(1, null, value, new Header[] {tag});
            }
            var bytes = MemoryRecords.withRecords(Compression.of(codec).build(), records)
                    .buffer();
            batches.add(new RecordBatch(
                    ByteBuffer.allocateDirect(bytes.remaining()).put(bytes).flip(), 0));
        }
        return batches;
    }
}
