import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;

/// Measures workers of a share group at the HTTP port of a node on this machine: `HttpWorkers PORT PID SINGLE
/// BATCHED`, where PID is that of the node. Prints a line of JSON for each of two loads. CPU time is the node's.
///
/// First 64 workers receive and accept `SINGLE` messages of 100 bytes one by one, then 8 workers `BATCHED`
/// messages in batches of 500. Each load has a new topic with a backlog, and runs once more before as a warm-up.
class HttpWorkers {

    private static final int PARTITIONS = 4;

    /// Messages in one request of the producer. A partition's share is about as large as a batch of Kafka's
    /// producer.
    private static final int WRITTEN_TOGETHER = 500;

    private static final String MESSAGE = "{\"value\":\"" + "x".repeat(100) + "\"}\n";
    private static final String RECEIPT = "\"receipt\":";

    private static int port;
    private static ProcessHandle node;

    public static void main(String[] args) throws Exception {
        port = Integer.parseInt(args[0]);
        node = ProcessHandle.of(Long.parseLong(args[1])).orElseThrow();
        int single = Integer.parseInt(args[2]);
        int batched = Integer.parseInt(args[3]);
        measure(single, 1, 64);
        System.out.println(measure(single, 1, 64));
        measure(batched, 500, 8);
        System.out.println(measure(batched, 500, 8));
    }

    private static String measure(int messages, int max, int workers) throws Exception {
        var queue = "jobs-" + System.nanoTime();
        var left = new AtomicLong(fill(queue, messages));
        double count = left.get();
        var tasks = new ArrayList<Callable<Void>>();
        for (int i = 0; i < workers; i++) tasks.add(() -> work(queue, max, left));
        var cpuBefore = cpuTime();
        long startNs = System.nanoTime();
        try (var threads = Executors.newCachedThreadPool()) {
            for (var result : threads.invokeAll(tasks)) result.get();
        }
        double seconds = (System.nanoTime() - startNs) / 1e9;
        double cpuSeconds = cpuTime().minus(cpuBefore).toNanos() / 1e9;
        if (left.get() != 0) throw new IllegalStateException(-left.get() + " messages were delivered twice");
        return "{\"max\":%d,\"per_s\":%.0f,\"per_cpu_s\":%.0f}".formatted(max, count / seconds, count / cpuSeconds);
    }

    /// Creates a topic and a group of this name, and writes about so many messages. Returns how many.
    private static long fill(String queue, int messages) throws IOException {
        try (var connection = new Connection()) {
            connection.post("topics", "{\"name\":\"%s\",\"num_partitions\":%d}".formatted(queue, PARTITIONS));
            connection.post("share-groups/" + queue + "/receive", "{\"wait_ms\":500}"); // the group begins here
            var batch = new StringBuilder();
            for (int i = 0; i < WRITTEN_TOGETHER; i++)
                batch.append("{\"partition\":")
                        .append(i % PARTITIONS)
                        .append(',')
                        .append(MESSAGE.substring(1));
            long written = 0;
            for (; written < messages; written += WRITTEN_TOGETHER)
                connection.post("topics/" + queue + "/messages", batch.toString());
            return written;
        }
    }

    private static Void work(String queue, int max, AtomicLong left) throws IOException {
        var path = "share-groups/" + queue;
        var receive = "{\"max\":%d,\"wait_ms\":50}".formatted(max);
        try (var connection = new Connection()) {
            while (left.get() > 0) {
                var receipts = receiptsIn(connection.post(path + "/receive", receive));
                if (receipts.isEmpty()) continue;
                var list = String.join(",", receipts);
                connection.post(
                        path + "/accept", max == 1 ? "{" + RECEIPT + list + "}" : "{\"receipts\":[" + list + "]}");
                left.addAndGet(-receipts.size());
            }
        }
        return null;
    }

    /// With their quotes.
    private static List<String> receiptsIn(String json) {
        var receipts = new ArrayList<String>();
        for (int at = json.indexOf(RECEIPT); at >= 0; at = json.indexOf(RECEIPT, at + 1)) {
            int first = at + RECEIPT.length();
            receipts.add(json.substring(first, json.indexOf('"', first + 1) + 1));
        }
        return receipts;
    }

    private static Duration cpuTime() {
        return node.info().totalCpuDuration().orElseThrow();
    }

    /// Needs far less CPU time than the JDK's client.
    private static final class Connection implements AutoCloseable {

        private final Socket socket = new Socket("127.0.0.1", port);
        private final InputStream in = new BufferedInputStream(socket.getInputStream(), 64 << 10);

        Connection() throws IOException {
            socket.setTcpNoDelay(true);
        }

        /// Returns the body of the response. Fails unless all of the request has succeeded.
        String post(String path, String body) throws IOException {
            var head = "POST /api/v1/" + path + " HTTP/1.1\r\nHost: localhost\r\nContent-Length: " + body.length();
            socket.getOutputStream().write((head + "\r\n\r\n" + body).getBytes(ISO_8859_1));
            var status = readLine();
            int length = -1;
            for (var line = readLine(); !line.isEmpty(); line = readLine())
                if (line.regionMatches(true, 0, "Content-Length:", 0, 15))
                    length = Integer.parseInt(line.substring(15).trim());
            var response = length < 0 ? readChunks() : new String(in.readNBytes(length), ISO_8859_1);
            if (!status.contains(" 200") && !status.contains(" 201")) throw new IOException(status + "\n" + response);
            return response;
        }

        private String readChunks() throws IOException {
            var body = new StringBuilder();
            int size;
            do {
                size = Integer.parseInt(readLine(), 16);
                body.append(new String(in.readNBytes(size), ISO_8859_1));
                readLine();
            } while (size > 0);
            return body.toString();
        }

        private String readLine() throws IOException {
            var line = new StringBuilder();
            for (int next = in.read(); next != '\n'; next = in.read()) {
                if (next < 0) throw new IOException("the node has closed the connection");
                if (next != '\r') line.append((char) next);
            }
            return line.toString();
        }

        @Override
        public void close() throws IOException {
            socket.close();
        }
    }
}
