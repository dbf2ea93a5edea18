package io.millrace.fuzz;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// The methods that Jazzer calls. They run a [FuzzTarget], and limit what one input may cost.
public final class JazzerEntry {

    /// Processor time, so that a busy machine causes no findings. Instrumented code is many times slower.
    private static final long MAX_CPU_NS = TimeUnit.SECONDS.toNanos(2);

    /// All that is allocated for an input, also garbage: this much, and more for each of its bytes.
    private static final long MAX_ALLOCATED_BYTES = 32 << 20;

    private static final long MAX_ALLOCATED_PER_INPUT_BYTE = 16 << 10;

    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    private static @Nullable FuzzTarget target;

    private JazzerEntry() {}

    /// Creates the target and writes its seeds. Only classes that are loaded from here on are instrumented.
    ///
    /// @param arguments the name of the target, and the folder of the corpus
    public static void fuzzerInitialize(String[] arguments) throws Exception {
        target = Targets.named(arguments[0]);
        int number = 0;
        for (var seed : target.seeds()) Files.write(Path.of(arguments[1], "seed-" + number++), seed);
    }

    /// Checks one input. If it costs too much, it gets a second try: the first may have loaded classes.
    public static void fuzzerTestOneInput(byte[] input) throws Exception {
        if (excessCost(input).isEmpty()) return;
        var excess = excessCost(input);
        if (!excess.isEmpty()) throw new AssertionError("an input of %,d bytes %s".formatted(input.length, excess));
    }

    /// Empty if the input is checked within the limits.
    private static String excessCost(byte[] input) throws Exception {
        long startNs = THREADS.getCurrentThreadCpuTime();
        long startBytes = THREADS.getCurrentThreadAllocatedBytes();
        Objects.requireNonNull(target).check(input.clone());
        long bytes = THREADS.getCurrentThreadAllocatedBytes() - startBytes;
        long cpuNs = THREADS.getCurrentThreadCpuTime() - startNs;
        if (bytes > MAX_ALLOCATED_BYTES + MAX_ALLOCATED_PER_INPUT_BYTE * input.length)
            return "allocates %,d bytes".formatted(bytes);
        return cpuNs > MAX_CPU_NS ? "takes %,d ms".formatted(TimeUnit.NANOSECONDS.toMillis(cpuNs)) : "";
    }
}
