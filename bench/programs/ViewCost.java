import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.Semaphore;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceDataCollection;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.message.ResponseHeaderData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;

/// Measures what a broker spends on a consumer of a topic, and on those of views with 1%, 10% and 50% of its records:
/// `ViewCost PORT PID MEGABYTES REPS RECORD_BYTES CODEC...`.
///
/// Each time, `MEGABYTES` of uncompressed records are written to one partition, in batches of 64 KB. First, one of the
/// consumers reads while that happens, or nobody does. Then all of them read the old records, from the beginning. The
/// consumers take turns. A short round before lets the JIT compile.
///
/// Prints the medians of the broker's CPU seconds per GB of uncompressed records: those of the process `PID`, without
/// its JIT. For consumers at the end, the cost of producing is subtracted.
///
/// The class path is that of a distribution: `java -Dtinylog.level=off -cp 'dist/target/millrace/lib/*'
/// bench/programs/ViewCost.java`.
class ViewCost {

    private static final int BATCH_BYTES = 64_000;
    private static final int BATCHES = 128;
    private static final int MAX_IN_FLIGHT = 4;

    /// Of Produce and Fetch.
    private static final short VERSION = 12;

    /// A consumer at the end is at most this many batches behind.
    private static final int MAX_LAG = 64;

    /// The views, by their names.
    private static final Map<String, String> FILTERS =
            Map.of("1%", "tag = 'a'", "10%", "tag IN ('a', 'b')", "50%", "tag IN ('a', 'b', 'c')");

    private static final String NOBODY = "nobody";
    private static final List<String> READERS = List.of("topic", "1%", "10%", "50%");

    private final int port;
    private final Path threads;
    private final int allBatches;
    private final int recordBytes;

    /// How many are written in this round.
    private int batches;

    private final Map<String, List<Double>> results = new HashMap<>();

    private ViewCost(String[] args) {
        port = Integer.parseInt(args[0]);
        threads = Path.of("/proc", args[1], "task");
        allBatches = (int) (Integer.parseInt(args[2]) * 1_000_000L / BATCH_BYTES);
        recordBytes = Integer.parseInt(args[4]);
    }

    public static void main(String[] args) throws Exception {
        var run = new ViewCost(args);
        int reps = Integer.parseInt(args[3]);
        System.out.println("record  codec  sent   consumer      " + String.join("    ", READERS));
        for (var name : Arrays.copyOfRange(args, 5, args.length)) {
            var codec = CompressionType.forName(name);
            var templates = run.templates(codec);
            long compressed = templates.stream().mapToInt(ByteBuffer::remaining).sum();
            for (int rep = 0; rep <= reps; rep++) {
                if (rep <= 1) run.results.clear();
                run.batches = rep == 0 ? run.allBatches / 4 : run.allBatches;
                run.measure(templates);
            }
            var head = "%4d B  %-5s  %3d%%".formatted(run.recordBytes, name, 100 * compressed / BATCHES / BATCH_BYTES);
            double producing = run.median(NOBODY);
            System.out.printf("%s   at the end   %s(producing: %.2f)%n", head, run.row("", producing), producing);
            System.out.printf("%s   old records  %s%n", head, run.row("old ", 0));
        }
    }

    private String row(String prefix, double subtracted) {
        var row = new StringBuilder();
        for (var reader : READERS) row.append("%.2f   ".formatted(median(prefix + reader) - subtracted));
        return row.toString();
    }

    private double median(String what) {
        var sorted = results.get(what).stream().sorted().toList();
        return sorted.get(sorted.size() / 2);
    }

    private void add(String what, double before) throws IOException {
        double perGb = (cpuSeconds() - before) / ((double) batches * BATCH_BYTES / 1e9);
        results.computeIfAbsent(what, _ -> new ArrayList<>()).add(perGb);
    }

    /// Without the threads of the JIT: what they do depends on how long the broker has run.
    private double cpuSeconds() throws IOException {
        long ns = 0;
        try (var all = Files.newDirectoryStream(threads)) {
            for (var thread : all) {
                try {
                    if (Files.readString(thread.resolve("comm")).contains("Compiler")) continue;
                    ns += Long.parseLong(
                            Files.readString(thread.resolve("schedstat")).split(" ")[0]);
                } catch (IOException e) {
                    System.err.println("a thread has ended, and is not counted: " + e.getMessage());
                }
            }
        }
        return ns / 1e9;
    }

    private void measure(List<ByteBuffer> templates) throws Exception {
        try (var admin = Admin.create(Map.<String, Object>of("bootstrap.servers", "127.0.0.1:" + port))) {
            var last = "";
            for (int i = -1; i < READERS.size(); i++) {
                if (!last.isEmpty()) admin.deleteTopics(List.of(last)).all().get();
                var reader = i < 0 ? NOBODY : READERS.get(i);
                last = create(admin);
                var consumed = new Semaphore(i < 0 ? batches : MAX_LAG);
                var name = name(last, reader);
                var consumer = Thread.ofPlatform().unstarted(() -> read(name, consumed));
                double before = cpuSeconds();
                if (i >= 0) consumer.start();
                produce(last, templates, consumed);
                consumer.join();
                add(reader, before);
            }
            for (var reader : READERS) {
                double before = cpuSeconds();
                read(name(last, reader), new Semaphore(0));
                add("old " + reader, before);
            }
            admin.deleteTopics(List.of(last)).all().get();
        }
    }

    private static String name(String topic, String reader) {
        return FILTERS.containsKey(reader) ? topic + "-" + reader.replace("%", "") : topic;
    }

    private static String create(Admin admin) throws Exception {
        var topic = "cost-" + System.nanoTime();
        admin.createTopics(List.of(new NewTopic(topic, 1, (short) 1))).all().get();
        var views = FILTERS.entrySet().stream()
                .map(view -> new NewTopic(name(topic, view.getKey()), Optional.empty(), Optional.empty())
                        .configs(Map.of("view.source", topic, "view.filter", view.getValue())))
                .toList();
        admin.createTopics(views).all().get();
        return topic;
    }

    private int recordsPerBatch() {
        return BATCH_BYTES / recordBytes;
    }

    /// Orders as JSON, with tags in random order.
    private List<ByteBuffer> templates(CompressionType codec) {
        var random = new Random(1);
        var templates = new ArrayList<ByteBuffer>();
        for (int b = 0; b < BATCHES; b++) {
            var records = new SimpleRecord[recordsPerBatch()];
            for (int i = 0; i < records.length; i++) {
                int percent = random.nextInt(100);
                var tag = percent < 1 ? "a" : percent < 10 ? "b" : percent < 50 ? "c" : "d";
                records[i] = new SimpleRecord(System.currentTimeMillis(), null, order(random), new Header[] {
                    new RecordHeader("source", "shop".getBytes()), new RecordHeader("tag", tag.getBytes())
                });
            }
            templates.add(MemoryRecords.withRecords(Compression.of(codec).build(), records)
                    .buffer());
        }
        return templates;
    }

    private byte[] order(Random random) {
        var text = new StringBuilder("{\"order\":\"%016x\"".formatted(random.nextLong()));
        while (text.length() < recordBytes)
            text.append(",{\"article\":\"%08x\",\"quantity\":%d,\"price\":\"%d.%02d EUR\"}"
                    .formatted(random.nextInt(), random.nextInt(9), random.nextInt(200), random.nextInt(100)));
        return text.substring(0, recordBytes - 30).getBytes();
    }

    /// @param mayProceed has a permit for each batch that may be sent
    private void produce(String topic, List<ByteBuffer> templates, Semaphore mayProceed) throws Exception {
        var requests = new ArrayList<byte[]>();
        for (var template : templates) requests.add(produceRequest(topic, MemoryRecords.readableRecords(template)));
        try (var socket = new Socket("127.0.0.1", port)) {
            socket.setTcpNoDelay(true);
            var in = new DataInputStream(socket.getInputStream());
            for (int sent = 0; sent < batches + MAX_IN_FLIGHT; sent++) {
                if (sent >= MAX_IN_FLIGHT) receive(in);
                if (sent >= batches) continue;
                mayProceed.acquire();
                socket.getOutputStream().write(requests.get(sent % BATCHES));
            }
        }
    }

    private static byte[] produceRequest(String topic, MemoryRecords batch) {
        var partition = new PartitionProduceData().setIndex(0).setRecords(batch);
        var topics = new TopicProduceDataCollection();
        topics.add(new TopicProduceData().setName(topic).setPartitionData(List.of(partition)));
        return request(
                ApiKeys.PRODUCE,
                new ProduceRequestData().setAcks((short) 1).setTimeoutMs(30_000).setTopicData(topics));
    }

    /// Reads to where the topic ends when all records are written, as a Java consumer with default settings does.
    ///
    /// @param consumed gets a permit for each batch
    private void read(String topic, Semaphore consumed) {
        long end = (long) batches * recordsPerBatch();
        long offset = 0;
        try (var socket = new Socket("127.0.0.1", port)) {
            socket.setTcpNoDelay(true);
            var in = new DataInputStream(socket.getInputStream());
            while (offset < end) {
                socket.getOutputStream().write(fetchRequest(topic, offset));
                long next = nextOffset(receive(in), offset);
                consumed.release((int) (next / recordsPerBatch() - offset / recordsPerBatch()));
                offset = next;
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static byte[] fetchRequest(String topic, long offset) {
        var partition = new FetchPartition().setFetchOffset(offset).setPartitionMaxBytes(1 << 20);
        var topics = List.of(new FetchTopic().setTopic(topic).setPartitions(List.of(partition)));
        return request(
                ApiKeys.FETCH,
                new FetchRequestData()
                        .setMaxWaitMs(500)
                        .setMinBytes(1)
                        .setMaxBytes(50 << 20)
                        .setSessionEpoch(-1)
                        .setTopics(topics));
    }

    private static long nextOffset(ByteBuffer response, long offset) {
        var reader = new ByteBufferAccessor(response);
        new ResponseHeaderData().read(reader, ApiKeys.FETCH.responseHeaderVersion(VERSION));
        var partition = new FetchResponseData(reader, VERSION)
                .responses()
                .getFirst()
                .partitions()
                .getFirst();
        if (partition.errorCode() != 0) throw new IllegalStateException("error " + partition.errorCode());
        long next = offset;
        for (var batch : ((MemoryRecords) partition.records()).batches()) next = batch.nextOffset();
        return next;
    }

    private static byte[] request(ApiKeys api, ApiMessage message) {
        var header = new RequestHeaderData().setRequestApiKey(api.id).setRequestApiVersion(VERSION);
        var head = MessageUtil.toByteBufferAccessor(header, api.requestHeaderVersion(VERSION))
                .buffer();
        var body = MessageUtil.toByteBufferAccessor(message, VERSION).buffer();
        int size = head.remaining() + body.remaining();
        return ByteBuffer.allocate(4 + size).putInt(size).put(head).put(body).array();
    }

    private static ByteBuffer receive(DataInputStream in) throws IOException {
        var bytes = new byte[in.readInt()];
        in.readFully(bytes);
        return ByteBuffer.wrap(bytes);
    }
}
