import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongPredicate;

/// Measures the HTTP port of a node on this machine: `HttpLoad PORT PID TOPIC WARM_UP_REQUESTS SECONDS POLLS`, where
/// PID is that of the node, and the topic has one partition. Prints a line of JSON for each of four loads.
///
/// After a warm-up, it writes messages of 1 KiB, one per request and in batches of 1,000, and reads them again, for
/// `SECONDS` each. Then `POLLS` long polls wait for a message at the same time. CPU time and memory are the node's.
class HttpLoad {

    private static final int CONNECTIONS = 8;
    private static final int BATCH = 1_000;
    private static final int WARM_UP_REQUESTS_PER_BATCH = 80;
    private static final String MESSAGE = "{\"key\":\"order-1\",\"value\":\"" + "x".repeat(1_024) + "\"}";

    private static int port;
    private static long pid;
    private static String path;
    private static int loadSeconds;

    public static void main(String[] args) throws Exception {
        port = Integer.parseInt(args[0]);
        pid = Long.parseLong(args[1]);
        path = "/api/v1/topics/" + args[2] + "/messages";
        int warmUpRequests = Integer.parseInt(args[3]);
        loadSeconds = Integer.parseInt(args[4]);
        var batch = post((MESSAGE + "\n").repeat(BATCH));
        send(post(MESSAGE), sent -> sent < warmUpRequests);
        send(batch, sent -> sent < warmUpRequests / WARM_UP_REQUESTS_PER_BATCH);
        measure(post(MESSAGE), 1);
        measure(batch, BATCH);
        measure(get("partition=0&offset=0&max=" + BATCH), BATCH);
        poll(Integer.parseInt(args[5]));
    }

    private static byte[] post(String body) {
        return "POST %s HTTP/1.1\r\nHost: localhost\r\nContent-Length: %d\r\n\r\n%s"
                .formatted(path, body.length(), body)
                .getBytes(ISO_8859_1);
    }

    private static byte[] get(String query) {
        return "GET %s?%s HTTP/1.1\r\nHost: localhost\r\n\r\n"
                .formatted(path, query)
                .getBytes(ISO_8859_1);
    }

    private static void measure(byte[] request, int messages) throws Exception {
        double cpuBefore = cpuSeconds();
        long startNs = System.nanoTime();
        long requests = send(request, _ -> System.nanoTime() - startNs < loadSeconds * 1_000_000_000L);
        double seconds = (System.nanoTime() - startNs) / 1e9;
        double cpu = cpuSeconds() - cpuBefore;
        double count = requests * (double) messages;
        System.out.printf("{\"per_s\":%s,\"per_cpu_s\":%s}%n", count / seconds, count / cpu);
    }

    /// Sends the request again and again, on several connections, and returns how often.
    ///
    /// @param continues gets the number of requests so far
    private static long send(byte[] request, LongPredicate continues) throws Exception {
        var requests = new LongAdder();
        var threads = new ArrayList<Thread>();
        for (int i = 0; i < CONNECTIONS; i++)
            threads.add(Thread.ofPlatform().start(() -> {
                try (var socket = new Socket("127.0.0.1", port)) {
                    socket.setTcpNoDelay(true);
                    var in = new BufferedInputStream(socket.getInputStream(), 64 << 10);
                    while (continues.test(requests.sum())) {
                        socket.getOutputStream().write(request);
                        readResponse(in);
                        requests.increment();
                    }
                } catch (IOException e) {
                    throw new IllegalStateException(e);
                }
            }));
        for (var thread : threads) thread.join();
        return requests.sum();
    }

    private static void poll(int polls) throws Exception {
        long before = residentKib();
        var sockets = new ArrayList<Socket>();
        for (int i = 0; i < polls; i++) {
            var socket = new Socket("127.0.0.1", port);
            socket.getOutputStream().write(get("offset=latest&timeout=120000"));
            sockets.add(socket);
        }
        Thread.sleep(2_000L * loadSeconds);
        long addedMib = (residentKib() - before) / 1_024;
        long startNs = System.nanoTime();
        try (var socket = new Socket("127.0.0.1", port)) {
            socket.getOutputStream().write(post(MESSAGE));
            readResponse(new BufferedInputStream(socket.getInputStream()));
        }
        for (var socket : sockets) readResponse(new BufferedInputStream(socket.getInputStream()));
        double seconds = (System.nanoTime() - startNs) / 1e9;
        System.out.printf("{\"added_MiB\":%d,\"all_answered_s\":%s}%n", addedMib, seconds);
        for (var socket : sockets) socket.close();
    }

    /// Reads a response with a known length.
    private static void readResponse(InputStream in) throws IOException {
        int length = -1;
        var status = readLine(in);
        for (var line = readLine(in); !line.isEmpty(); line = readLine(in))
            if (line.regionMatches(true, 0, "Content-Length:", 0, 15))
                length = Integer.parseInt(line.substring(15).trim());
        var body = in.readNBytes(length);
        if (!status.contains(" 20")) throw new IOException(status + "\n" + new String(body, ISO_8859_1));
    }

    private static String readLine(InputStream in) throws IOException {
        var line = new StringBuilder();
        for (int next = in.read(); next != '\n'; next = in.read()) {
            if (next < 0) throw new IOException("the node has closed the connection");
            if (next != '\r') line.append((char) next);
        }
        return line.toString();
    }

    /// User and system time of the node.
    private static double cpuSeconds() throws IOException {
        var text = Files.readString(Path.of("/proc/" + pid + "/stat"));
        var fields = text.substring(text.lastIndexOf(')') + 2).split(" ", -1);
        return (Long.parseLong(fields[11]) + Long.parseLong(fields[12])) / 100.0;
    }

    private static long residentKib() throws IOException {
        try (var lines = Files.lines(Path.of("/proc/" + pid + "/status"))) {
            var line = lines.filter(one -> one.startsWith("VmRSS:")).findFirst().orElseThrow();
            return Long.parseLong(line.replaceAll("[^0-9]", ""));
        }
    }
}
