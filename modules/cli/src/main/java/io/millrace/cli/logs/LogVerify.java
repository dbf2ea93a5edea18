package io.millrace.cli.logs;

import static io.millrace.model.NameText.shellWord;

import io.millrace.cli.command.ByteSizeFormat;
import io.millrace.cli.command.CliCommand;
import io.millrace.cli.command.CommandException;
import io.millrace.cli.command.CountFormat;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.command.Table;
import io.millrace.json.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `millrace log verify PATH`: checks segments and indexes for damage, without changing them.
@Command(
        name = "verify",
        description =
                "Check every batch of a segment, of a partition, or of all partitions in a data directory. Read-only.",
        footer = {
            "",
            "Checks checksums, the order of offsets and leader epochs, and both indexes against the log.",
            "Lists the offsets that the broker has quarantined because their records were damaged on the disk.",
            "Exit code 1 for errors, but not for warnings. Can be used while the broker is running.",
            "JSON: {\"ok\",\"partitions\":[{\"partition\",\"segments\",\"batches\",\"records\",\"bytes\",\"first\",\"end\",",
            "  \"quarantined\",\"errors\",\"warnings\"}],\"findings\":[{\"severity\",\"file\",\"position\",\"what\"}]}"
        })
final class LogVerify extends CliCommand {

    private static final long PROGRESS_INTERVAL_NS = Duration.ofSeconds(5).toNanos();
    private static final int MAX_FINDINGS = 1000;

    @Parameters(paramLabel = "PATH", description = "A data directory, a partition directory, or a .log file.")
    private Path path = Path.of("");

    @Option(names = "--records", description = "Also decompress and read every record.")
    private boolean withRecords;

    @Option(names = "--json", description = "Print one JSON document instead of text.")
    private boolean json;

    private long totalBytes;
    private long checkedBytes;
    private long lastProgressNs = System.nanoTime();
    private long omittedFindings;
    private final Map<Path, CheckpointedOffsets> offsets = new HashMap<>();

    @Override
    public int run() throws Exception {
        prepareCodecs();
        var partitions = Files.isRegularFile(path)
                ? List.of(PartitionDir.ofSegment(requireSegment(path)))
                : PartitionDir.find(path);
        for (var partition : partitions) {
            for (var segment : partition.selected()) totalBytes += sizeOf(segment);
        }
        var results = new ArrayList<PartitionCheck.Result>();
        var findings = new ArrayList<Finding>();
        for (var partition : partitions) results.add(check(partition, findings));

        boolean ok = results.stream().allMatch(result -> result.errors() == 0);
        if (json) printJson(ok, results, findings);
        else printText(results, findings);
        return ok ? ExitCode.OK : ExitCode.FAILED;
    }

    private static Path requireSegment(Path file) throws CommandException {
        if (file.getFileName().toString().endsWith(".log")) return file;
        throw CommandException.usage(
                file + " is not a log segment",
                "name a .log file or a directory; print other files with: millrace log dump "
                        + shellWord(file.toString()));
    }

    private PartitionCheck.Result check(PartitionDir partition, List<Finding> all)
            throws CommandException, IOException {
        if (partition.segments().isEmpty()) note(partition.emptyNote());
        var data = partition.path().toAbsolutePath().resolve("..").normalize();
        var check = new PartitionCheck(partition, offsets.computeIfAbsent(data, CheckpointedOffsets::new), withRecords);
        for (var segment : partition.selected()) {
            checkedBytes += check.check(segment);
            reportProgress(partition);
        }
        for (var finding : check.findings()) {
            if (all.size() < MAX_FINDINGS) all.add(finding);
            else omittedFindings++;
        }
        return check.result();
    }

    private static long sizeOf(Path segment) throws IOException {
        return Files.exists(segment) ? Files.size(segment) : 0;
    }

    private void reportProgress(PartitionDir partition) {
        if (System.nanoTime() - lastProgressNs < PROGRESS_INTERVAL_NS) return;
        lastProgressNs = System.nanoTime();
        note("checked %s of %s, at %s"
                .formatted(ByteSizeFormat.format(checkedBytes), ByteSizeFormat.format(totalBytes), partition.name()));
    }

    private void printText(List<PartitionCheck.Result> results, List<Finding> findings) {
        var table = new Table("PARTITION", "SEGMENTS", "BATCHES", "RECORDS", "SIZE", "FIRST", "END", "RESULT");
        for (var result : results) {
            table.addRow(
                    result.partition(),
                    result.segments(),
                    result.batches(),
                    result.records(),
                    ByteSizeFormat.format(result.bytes()),
                    result.first(),
                    result.end(),
                    resultText(result));
        }
        table.print(out(), context().supportsStyle());
        if (findings.isEmpty()) return;
        out().println("");
        var list = new Table("SEVERITY", "FILE", "POSITION", "FINDING");
        for (var finding : findings) {
            list.addRow(
                    finding.severity().name().toLowerCase(Locale.ROOT),
                    shortPath(finding.file()),
                    finding.position() < 0 ? null : finding.position(),
                    finding.message());
        }
        list.print(out(), context().supportsStyle());
        if (omittedFindings > 0) note("and " + CountFormat.format(omittedFindings, "finding") + " more");
    }

    private static String resultText(PartitionCheck.Result result) {
        if (result.errors() > 0) return CountFormat.format(result.errors(), "error");
        return result.warnings() > 0 ? CountFormat.format(result.warnings(), "warning") : "ok";
    }

    /// `orders-0/00000000000000000000.log`
    private static String shortPath(Path file) {
        var absolute = file.toAbsolutePath().normalize();
        int names = absolute.getNameCount();
        return absolute.subpath(Math.max(0, names - 2), names).toString();
    }

    private void printJson(boolean ok, List<PartitionCheck.Result> results, List<Finding> findings) {
        print(Json.object(
                "ok", ok,
                "partitions",
                        Json.array(
                                results,
                                result -> Json.object(
                                        "partition", result.partition(),
                                        "segments", result.segments(),
                                        "batches", result.batches(),
                                        "records", result.records(),
                                        "bytes", result.bytes(),
                                        "first", result.first(),
                                        "end", result.end(),
                                        "quarantined", result.quarantined(),
                                        "errors", result.errors(),
                                        "warnings", result.warnings())),
                "findings",
                        Json.array(
                                findings,
                                finding -> Json.object(
                                        "severity", finding.severity().name().toLowerCase(Locale.ROOT),
                                        "file", finding.file().toString(),
                                        "position", finding.position() < 0 ? null : finding.position(),
                                        "what", finding.message()))));
    }
}
