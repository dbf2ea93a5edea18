package io.millrace.cli.plan;

import static io.millrace.cli.plan.DecimalSize.formatBytes;
import static io.millrace.cli.plan.DecimalSize.formatCount;

import io.millrace.cli.command.CountFormat;
import io.millrace.cli.command.DurationFormat;
import io.millrace.model.PartitionMemory;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Computes how many brokers a workload needs. Each figure comes with its reason, so that it can be checked by hand.
final class CapacityPlan {

    /// How much of a machine is used when everything is normal. The rest is for peaks, and for catching up after a
    /// failure.
    private static final double MAX_USE = 0.6;

    private static final double MAX_DISK_SPACE_USE = 0.8;

    /// Seconds of processor time per GB with batches of 16 KiB, each synced, as measured with one node
    /// (`bench/compare produce`).
    private static final double CPU_PER_GB_PRODUCED = 7.2;

    /// Three nodes together took 40 s, so each of the two copies took about this.
    private static final double CPU_PER_GB_COPIED = 16.4;

    private static final double CPU_PER_GB_READ = 0.7;
    private static final double CPU_PER_GB_UPLOADED = 3.3;

    /// What one consumer usually processes. A partition is read by one consumer of a group.
    private static final double PARTITION_BYTES_PER_SECOND = 10e6;

    /// Consumers that are so far behind still read from memory.
    private static final int CACHED_SECONDS = 30;

    private static final double HEAP_BYTES = 2e9;
    private static final double GB = 1e9;

    /// A figure of the plan.
    ///
    /// @param name   as in the table
    /// @param value  the number, in the basic unit
    /// @param text   the number for people
    /// @param reason how it was computed
    record Figure(String name, double value, String text, String reason) {}

    private final Workload workload;
    private final BrokerMachine machine;
    private final List<Figure> figures = new ArrayList<>();
    private final Map<String, Long> brokersByReason = new LinkedHashMap<>();

    private CapacityPlan(Workload workload, BrokerMachine machine) {
        this.workload = workload;
        this.machine = machine;
    }

    static List<Figure> of(Workload workload, BrokerMachine machine) {
        var plan = new CapacityPlan(workload, machine);
        plan.compute();
        return List.copyOf(plan.figures);
    }

    private void compute() {
        double in = workload.bytesPerSecond();
        int copies = workload.replicas() - 1;
        var divisor = workload.compression() == 1 ? "" : " / " + formatRatio(workload.compression());
        add("records in", workload.recordsPerSecond(), formatCount(workload.recordsPerSecond()) + "/s", "--rate");
        var recordRate = formatCount(workload.recordsPerSecond());
        addRate("bytes in", in, "%s/s x %s%s".formatted(recordRate, formatBytes(workload.recordBytes()), divisor));
        var retention = DurationFormat.formatShort(workload.diskRetention().toMillis());
        var replicas = CountFormat.format(workload.replicas(), "replica");
        var keptFormula = "%s/s x %s x %s".formatted(formatBytes(in), retention, replicas);
        add("kept", workload.keptBytes(), formatBytes(workload.keptBytes()), keptFormula);
        int uploads = workload.hasStore() ? 1 : 0;
        if (workload.hasStore())
            add(
                    "kept in the store",
                    workload.storedBytes(),
                    formatBytes(workload.storedBytes()),
                    "%s/s x %s"
                            .formatted(
                                    formatBytes(in),
                                    DurationFormat.formatShort(
                                            workload.retention().toMillis())));
        var writes = new DiskWrites(Math.max(workload.batchBytes(), workload.recordBytes() / workload.compression()));
        double written = in * workload.replicas() * writes.bytesPerByte();
        addRate(
                "written to disks",
                written,
                "%s/s x %s x %.2f, %s"
                        .formatted(formatBytes(in), replicas, writes.bytesPerByte(), writes.destination()));
        double received = in * workload.replicas();
        addRate("network to brokers", received, "from producers, and %d x to other replicas".formatted(copies));
        double sent = in * (copies + workload.groups() + uploads);
        addRate(
                "network from brokers",
                sent,
                "%d x to other replicas, %d x to consumer groups%s"
                        .formatted(copies, workload.groups(), workload.hasStore() ? ", 1 x to the store" : ""));
        double cores = (in * CPU_PER_GB_PRODUCED
                        + in * copies * CPU_PER_GB_COPIED
                        + in * workload.groups() * CPU_PER_GB_READ
                        + in * uploads * CPU_PER_GB_UPLOADED)
                / GB;
        var uploadCost = workload.hasStore() ? ", %s s uploaded".formatted(CPU_PER_GB_UPLOADED) : "";
        var coresFormula = "%s s for each GB produced, %s s copied, %s s read%s"
                .formatted(CPU_PER_GB_PRODUCED, CPU_PER_GB_COPIED, CPU_PER_GB_READ, uploadCost);
        add("busy cores", cores, "%.1f".formatted(cores), coresFormula);

        need("disk space", workload.keptBytes(), machine.diskBytes(), MAX_DISK_SPACE_USE, "");
        need("disk writes", written, machine.diskBytesPerSecond(), MAX_USE, "/s");
        need("network", Math.max(received, sent), machine.networkBytesPerSecond(), MAX_USE, "/s");
        needCores(cores);
        if (workload.partitions() > 0) needHeap();
        long brokers = addBrokers();
        long partitions = addPartitions(in, brokers);
        double heap = Math.max(HEAP_BYTES, addHeap(partitions, brokers));
        double memory = heap + received / brokers * CACHED_SECONDS;
        var shortage = memory > machine.memoryBytes() ? "; the machine has less" : "";
        var memoryFormula = "%s for the process, and the last %d s of records in the page cache%s"
                .formatted(formatBytes(heap), CACHED_SECONDS, shortage);
        add("memory per broker", memory, formatBytes(memory), memoryFormula);
        figures.add(writes.operations(received / brokers, Math.ceilDiv(partitions * workload.replicas(), brokers)));
    }

    private void add(String name, double value, String text, String reason) {
        figures.add(new Figure(name, value, text, reason));
    }

    private void addCount(String name, long count, String reason) {
        add(name, (double) count, Long.toString(count), reason);
    }

    private void addRate(String name, double bytesPerSecond, String reason) {
        add(name, bytesPerSecond, formatBytes(bytesPerSecond) + "/s", reason);
    }

    /// Adds the number of brokers that one resource demands.
    private void need(String resource, double total, double perBroker, double use, String unit) {
        long brokers = (long) Math.ceil(total / (perBroker * use));
        brokersByReason.put(resource, brokers);
        addCount(
                "brokers for " + resource,
                brokers,
                "%s%s / (%s%s x %.0f%%)".formatted(formatBytes(total), unit, formatBytes(perBroker), unit, use * 100));
    }

    private void needCores(double cores) {
        long brokers = (long) Math.ceil(cores / (machine.cores() * MAX_USE));
        brokersByReason.put("processors", brokers);
        var formula = "%.1f / (%d cores x %.0f%%)".formatted(cores, machine.cores(), MAX_USE * 100);
        addCount("brokers for processors", brokers, formula);
    }

    private void needHeap() {
        long replicas = (long) workload.partitions() * workload.replicas();
        long perBroker = machine.maxReplicas(workload.partitions());
        long brokers = Math.ceilDiv(replicas, perBroker);
        brokersByReason.put("partitions", brokers);
        var formula = "%,d replicas / %,d in a heap of %s"
                .formatted(replicas, perBroker, formatBytes(machine.maxHeapBytes()));
        addCount("brokers for partitions", brokers, formula);
    }

    /// Adds and returns the heap of a broker that has taken over its share of a failed broker's replicas.
    private double addHeap(long partitions, long brokers) {
        long replicas = Math.min(partitions, Math.ceilDiv(partitions * workload.replicas(), brokers - 1));
        double heap = (double) PartitionMemory.minHeapBytes(replicas, partitions);
        if (workload.partitions() > 0)
            add(
                    "heap for partitions",
                    heap,
                    formatBytes(heap),
                    "(%,d replicas x %s + %,d x %d B) / %d%%; without traffic they take %s"
                            .formatted(
                                    replicas,
                                    formatBytes(PartitionMemory.ACTIVE_REPLICA_BYTES),
                                    partitions,
                                    PartitionMemory.METADATA_BYTES,
                                    PartitionMemory.MAX_HEAP_PERCENT,
                                    formatBytes((double) PartitionMemory.dormantBytes(replicas, partitions))));
        return heap;
    }

    private long addBrokers() {
        var most = brokersByReason.entrySet().stream()
                .max(Map.Entry.comparingByValue())
                .orElseThrow();
        long brokers = Math.max(most.getValue() + 1, workload.replicas());
        var formula = brokers == most.getValue() + 1
                ? "%d for %s, and one that may fail".formatted(most.getValue(), most.getKey())
                : "one for each replica";
        addCount("brokers", brokers, formula);
        return brokers;
    }

    private long addPartitions(double bytesPerSecond, long brokers) {
        long needed = (long) Math.ceil(bytesPerSecond / PARTITION_BYTES_PER_SECOND);
        long partitions = Math.ceilDiv(Math.max(needed, 1), brokers) * brokers;
        if (workload.partitions() > partitions) {
            addCount("partitions", workload.partitions(), "--partitions");
            return workload.partitions();
        }
        var formula = "%s/s / %s/s for one consumer, as many on each broker"
                .formatted(formatBytes(bytesPerSecond), formatBytes(PARTITION_BYTES_PER_SECOND));
        addCount("partitions", partitions, formula);
        return partitions;
    }

    private static String formatRatio(double ratio) {
        return ratio == Math.rint(ratio) ? Long.toString((long) ratio) : Double.toString(ratio);
    }
}
