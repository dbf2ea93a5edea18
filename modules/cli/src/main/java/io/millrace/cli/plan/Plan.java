package io.millrace.cli.plan;

import io.millrace.cli.command.CliCommand;
import io.millrace.cli.command.CommandException;
import io.millrace.cli.command.DurationFormat;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.command.OptionConverter;
import io.millrace.cli.command.Table;
import io.millrace.cli.plan.CapacityPlan.Figure;
import io.millrace.json.Json;
import io.millrace.model.UserText;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `millrace plan`: computes how many brokers a workload needs.
@Command(
        name = "plan",
        description = "Compute brokers, disks, network, memory, partitions and cost for a workload.",
        footer = {
            "",
            "Sizes are decimal, as networks and disks are sold: 1 KB is 1000 bytes, 1 KiB is 1024.",
            "Examples: millrace plan --rate 1M/s --size 1KB --retention 7d --replicas 3 --groups 3",
            "          millrace plan --rate 1T/day --disk 100TB --prices prices.properties",
            "          millrace plan --rate 1M/s --retention 90d --local-retention 6h",
            "The prices of a month, as a property file: currency, broker (a machine), disk.tb (1 TB of disk),",
            "  copied.tb (1 TB between zones), store.tb (1 TB in an object store). See examples/prices.properties.",
            "JSON: {\"figures\":[{\"name\",\"value\",\"text\",\"reason\"}]}, in bytes, records and seconds"
        })
public final class Plan extends CliCommand {

    @Option(
            names = "--rate",
            paramLabel = "RATE",
            required = true,
            converter = RateConverter.class,
            description = "Records that producers write: 500/s, 1M/s, 1T/day.")
    private double recordsPerSecond;

    @Option(
            names = "--size",
            paramLabel = "SIZE",
            converter = SizeConverter.class,
            description = "The average size of a record. Default: 1KB.")
    private double recordBytes = 1e3;

    @Option(
            names = "--batch",
            paramLabel = "SIZE",
            converter = SizeConverter.class,
            description = "The average size of a producer's batch, for disk writes. Default: 16KiB.")
    private double batchBytes = 16 << 10;

    @Option(
            names = "--retention",
            paramLabel = "DURATION",
            converter = RetentionConverter.class,
            description = "How long records are kept. Default: 7d.")
    private Duration retention = Duration.ofDays(7);

    @Option(
            names = "--local-retention",
            paramLabel = "DURATION",
            converter = RetentionConverter.class,
            description = "With an object store: how long records also stay on the disks.")
    private @Nullable Duration localRetention;

    @Option(names = "--replicas", paramLabel = "N", description = "Copies of each record. Default: 3.")
    private int replicas = 3;

    @Option(names = "--groups", paramLabel = "N", description = "Consumer groups that read everything. Default: 1.")
    private int groups = 1;

    @Option(
            names = "--partitions",
            paramLabel = "N",
            description = "Partitions of all topics together. Default: what the traffic needs.")
    private int partitions;

    @Option(
            names = "--compression",
            paramLabel = "RATIO",
            description = "How many times smaller compressed records are. Default: 1, without compression.")
    private double compression = 1;

    @Option(names = "--cores", paramLabel = "N", description = "Processor cores of a broker. Default: 16.")
    private int cores = 16;

    @Option(
            names = "--memory",
            paramLabel = "SIZE",
            converter = SizeConverter.class,
            description = "Memory of a broker. Default: 64GB.")
    private double memoryBytes = 64e9;

    @Option(
            names = "--disk",
            paramLabel = "SIZE",
            converter = SizeConverter.class,
            description = "Disk space of a broker. Default: 16TB.")
    private double diskBytes = 16e12;

    @Option(
            names = "--disk-rate",
            paramLabel = "SIZE",
            converter = SizeConverter.class,
            description = "What its disks write and sync in a second. Default: 2GB.")
    private double diskBytesPerSecond = 2e9;

    @Option(names = "--network", paramLabel = "GBIT", description = "Its network, in Gbit/s. Default: 25.")
    private double networkGigabits = 25;

    @Option(names = "--measure", description = "Brokers are like this machine: measure it, for some seconds.")
    private boolean isMeasured;

    @Option(
            names = "--data",
            paramLabel = "DIR",
            description = "With --measure: a directory on the disk for records. Default: the current one.")
    private Path directory = Path.of("");

    @Option(names = "--prices", paramLabel = "FILE", description = "Also compute the cost, with these prices.")
    private @Nullable Path prices;

    @Option(names = "--json", description = "Print one JSON document instead of text.")
    private boolean json;

    @Override
    public int run() throws Exception {
        validate();
        var cost = prices == null ? null : readPrices(prices);
        if (cost != null && localRetention != null && cost.storeTb() == null)
            throw CommandException.usage(prices + ": the price store.tb is missing");
        var workload = new Workload(
                recordsPerSecond,
                recordBytes,
                retention,
                replicas,
                groups,
                compression,
                localRetention,
                partitions,
                batchBytes);
        var machine = new BrokerMachine(cores, memoryBytes, diskBytes, diskBytesPerSecond, networkGigabits * 1e9 / 8);
        if (isMeasured) {
            note("measuring this machine");
            machine = MachineMeasurement.measure(directory.toAbsolutePath(), machine);
        }
        if (partitions > 0 && machine.maxReplicas(partitions) < 1)
            throw CommandException.usage("the metadata of %,d partitions needs more --memory".formatted(partitions));
        var figures = new ArrayList<>(CapacityPlan.of(workload, machine));
        if (cost != null) figures.addAll(cost.of(workload, brokers(figures), machine));
        if (json) printJson(figures);
        else printText(figures);
        return ExitCode.OK;
    }

    private void validate() throws CommandException {
        if (recordsPerSecond <= 0 || recordBytes <= 0)
            throw CommandException.usage("--rate and --size must be above 0");
        if (batchBytes <= 0) throw CommandException.usage("--batch must be above 0");
        if (retention.isZero()) throw CommandException.usage("--retention must be above 0");
        if (localRetention != null && (localRetention.isZero() || localRetention.compareTo(retention) > 0))
            throw CommandException.usage("--local-retention must be above 0, and at most --retention");
        if (replicas < 1 || replicas > 100) throw CommandException.usage("--replicas must be between 1 and 100");
        if (partitions < 0) throw CommandException.usage("--partitions must not be negative");
        if (groups < 0 || groups > 10_000) throw CommandException.usage("--groups must be between 0 and 10000");
        if (!(compression >= 1 && compression <= 1_000))
            throw CommandException.usage("--compression must be between 1 and 1000: 4 means a quarter of the size");
        boolean isPossible =
                cores > 0 && memoryBytes > 0 && diskBytes > 0 && diskBytesPerSecond > 0 && networkGigabits > 0;
        if (!isPossible)
            throw CommandException.usage("--cores, --memory, --disk, --disk-rate and --network must be above 0");
    }

    private static MonthlyCost readPrices(Path file) throws CommandException, IOException {
        try (var reader = new StringReader(UserText.decode(Files.readAllBytes(file)))) {
            return MonthlyCost.read(reader);
        } catch (IllegalArgumentException e) {
            throw CommandException.usage("%s: %s".formatted(file, e.getMessage()));
        }
    }

    private static long brokers(List<Figure> figures) {
        return figures.stream()
                .filter(figure -> figure.name().equals("brokers"))
                .mapToLong(figure -> (long) figure.value())
                .findFirst()
                .orElseThrow();
    }

    private void printText(List<Figure> figures) {
        var table = new Table("FIGURE", "VALUE", "REASON");
        for (var figure : figures) table.addRow(figure.name(), figure.text(), figure.reason());
        table.print(out(), context().supportsStyle());
    }

    private void printJson(List<Figure> figures) {
        print(Json.object(
                "figures",
                Json.array(
                        figures,
                        figure -> Json.object(
                                "name", figure.name(),
                                "value", figure.value(),
                                "text", figure.text(),
                                "reason", figure.reason()))));
    }

    /// Converts `1KB`.
    static final class SizeConverter extends OptionConverter<Double> {
        SizeConverter() {
            super(DecimalSize::parseBytes);
        }
    }

    /// Converts `1M/s`.
    static final class RateConverter extends OptionConverter<Double> {
        RateConverter() {
            super(DecimalSize::parseRate);
        }
    }

    /// Converts `7d`.
    static final class RetentionConverter extends OptionConverter<Duration> {
        RetentionConverter() {
            super(DurationFormat::parse);
        }
    }
}
