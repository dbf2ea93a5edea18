package io.millrace.cli.plan;

import com.sun.management.OperatingSystemMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.OptionalDouble;
import java.util.Random;

/// Measures what the machine can do on which this command runs.
final class MachineMeasurement {

    private static final Duration DISK_TIME = Duration.ofSeconds(5);
    private static final int WRITE_BYTES = 4 << 20;
    private static final int WRITES_PER_SYNC = 8;

    /// The file is written from its beginning again after this size.
    private static final long FILE_BYTES = 512L << 20;

    private static final Path NETWORKS = Path.of("/sys/class/net");
    private static final double BYTES_PER_MEGABIT = 1e6 / 8;

    private MachineMeasurement() {}

    /// @param directory on the disk that records will be on
    /// @param assumed   for what cannot be measured
    static BrokerMachine measure(Path directory, BrokerMachine assumed) throws IOException {
        var system = (OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();
        return new BrokerMachine(
                Runtime.getRuntime().availableProcessors(),
                system.getTotalMemorySize(),
                Files.getFileStore(directory).getTotalSpace(),
                syncedBytesPerSecond(directory),
                networkBytesPerSecond().orElse(assumed.networkBytesPerSecond()));
    }

    /// Writes and syncs a file for some seconds, and deletes it.
    private static double syncedBytesPerSecond(Path directory) throws IOException {
        var file = Files.createTempFile(directory, "millrace-plan", ".tmp");
        var block = ByteBuffer.allocateDirect(WRITE_BYTES);
        // disks and file systems may store zeros without writing them
        var random = new Random(1);
        while (block.remaining() >= Long.BYTES) block.putLong(random.nextLong());
        try (var channel = FileChannel.open(file, StandardOpenOption.WRITE, StandardOpenOption.DELETE_ON_CLOSE)) {
            long startNs = System.nanoTime();
            long written = 0;
            while (System.nanoTime() - startNs < DISK_TIME.toNanos()) {
                for (int i = 0; i < WRITES_PER_SYNC; i++) {
                    block.clear();
                    while (block.hasRemaining()) written += channel.write(block, written % FILE_BYTES);
                }
                channel.force(false);
            }
            return written * 1e9 / (System.nanoTime() - startNs);
        }
    }

    /// The fastest network card that is connected; nothing if the system does not say, as in most virtual machines.
    private static OptionalDouble networkBytesPerSecond() throws IOException {
        if (!Files.isDirectory(NETWORKS)) return OptionalDouble.empty();
        double fastest = 0;
        try (var cards = Files.newDirectoryStream(NETWORKS)) {
            for (var card : cards) fastest = Math.max(fastest, megabits(card.resolve("speed")));
        }
        return fastest > 0 ? OptionalDouble.of(fastest * BYTES_PER_MEGABIT) : OptionalDouble.empty();
    }

    private static double megabits(Path speed) {
        try {
            return Double.parseDouble(Files.readString(speed).strip());
        } catch (IOException | NumberFormatException _) {
            return 0; // loopback, or a card without a cable
        }
    }
}
