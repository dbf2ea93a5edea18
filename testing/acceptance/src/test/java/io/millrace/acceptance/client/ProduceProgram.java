package io.millrace.acceptance.client;

import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/// Produces the numbered records of [Payload].
///
/// Arguments: `bootstrap`, `topic`, `codecs` (comma-separated; one producer after the other), `from` (first
/// number), `count` (for each codec; 0: until standard input has a line or ends), `rate` (records per second),
/// `keys`, `value` (bytes), `plain`.
///
/// Prints `ack <seq> <partition> <offset>` or `fail <seq> <exception class>: <message>` for each record, and `done
/// <next seq>`. The exit code is 1 if any record failed.
public final class ProduceProgram {

    private ProduceProgram() {}

    public static void main(String[] arguments) {
        System.exit(run(arguments, System.in, System.out));
    }

    /// Returns the exit code.
    public static int run(String[] arguments, InputStream in, PrintStream out) {
        var args = new Args(arguments);
        int perCodec = args.number("count", 0);
        var stop = new AtomicBoolean();
        if (perCodec == 0) stopOnInput(in, stop);
        int next = args.number("from", 0);
        var failed = new AtomicInteger();
        for (var codec : args.text("codecs", "none").split(",", -1)) {
            var settings = args.clientSettings();
            settings.put("compression.type", codec);
            try (var producer =
                    new KafkaProducer<byte[], byte[]>(settings, new ByteArraySerializer(), new ByteArraySerializer())) {
                int end = perCodec == 0 ? Integer.MAX_VALUE : next + perCodec;
                long dueNs = System.nanoTime();
                while (next < end && !stop.get() && !Thread.currentThread().isInterrupted()) {
                    send(producer, args, next++, codec, failed, out);
                    dueNs += 1_000_000_000L / args.number("rate", 1_000_000);
                    // After a pause, catch up on the records of the last 50 ms only.
                    dueNs = Math.max(dueNs, System.nanoTime() - 50_000_000);
                    while (System.nanoTime() < dueNs) LockSupport.parkNanos(5_000_000);
                }
            }
        }
        out.println("done " + next);
        return failed.get() == 0 ? 0 : 1;
    }

    private static void send(
            KafkaProducer<byte[], byte[]> producer,
            Args args,
            int seq,
            String codec,
            AtomicInteger failed,
            PrintStream out) {
        var record = Payload.record(
                args.text("topic"),
                seq,
                codec,
                args.number("keys", 10),
                args.number("value", 100),
                Boolean.parseBoolean(args.text("plain", "false")));
        var _ = producer.send(record, (metadata, error) -> {
            if (error == null) {
                out.println("ack " + seq + " " + metadata.partition() + " " + metadata.offset());
            } else {
                failed.incrementAndGet();
                out.println("fail " + seq + " " + error.getClass().getSimpleName() + ": " + error.getMessage());
            }
        });
    }

    private static void stopOnInput(InputStream in, AtomicBoolean stop) {
        var reader = new Thread(() -> {
            try {
                int _ = in.read();
            } catch (IOException e) {
                System.err.println("standard input: " + e);
            }
            stop.set(true);
        });
        reader.setDaemon(true);
        reader.start();
    }
}
