package io.millrace.cli.logs;

import io.millrace.cli.command.ByteSizeFormat;
import io.millrace.cli.command.CliCommand;
import io.millrace.cli.command.CommandException;
import io.millrace.cli.command.CountFormat;
import io.millrace.cli.command.ErrorExplanation;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.command.TimestampFormat;
import io.millrace.cli.records.Codec;
import io.millrace.cli.records.RecordPrinter;
import io.millrace.json.Json;
import io.millrace.model.record.AddressedRecords;
import io.millrace.model.record.LogRecord;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.FileLogInputStream.FileChannelRecordBatch;
import org.apache.kafka.common.record.internal.FileRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `millrace log dump PATH`: prints the batches and records of log files, or the entries of an index.
@Command(
        name = "dump",
        description = "Print the batches of a segment or of a partition directory, or the entries of an index file.",
        footer = {
            "",
            "Damaged batches are marked CORRUPT. A .quarantined file contains damaged parts of a log that the broker",
            "has set apart; its intact batches are marked whole.",
            "JSON, one object per batch: {\"file\",\"position\",\"sizeBytes\",\"first\",\"last\",\"count\",\"epoch\",",
            "  \"producerId\",\"producerEpoch\",\"sequence\",\"codec\",\"timestampType\",\"maxTimestamp\",",
            "  \"transactional\",\"control\",\"crc\",\"valid\"}, with --records also",
            "  \"records\":[{\"offset\",\"timestamp\",\"key\",\"value\",\"headers\"}]."
        })
final class LogDump extends CliCommand {

    private static final int MAX_SHOWN_CHARS = 80;

    @Parameters(
            paramLabel = "PATH",
            description = "A .log, .quarantined, .truncated, .index or .timeindex file, or a partition directory.")
    private Path path = Path.of("");

    @Option(names = "--records", description = "Also print the records of each batch.")
    private boolean withRecords;

    @Option(names = "--full", description = "Do not shorten keys and values.")
    private boolean full;

    @Option(names = "--from", paramLabel = "OFFSET", description = "Start at the batch that contains this offset.")
    private long from;

    @Option(names = "--max", paramLabel = "N", description = "Stop after N batches.")
    private long max = Long.MAX_VALUE;

    @Option(names = "--json", description = "Print one JSON object per line instead of text.")
    private boolean json;

    private long dumpedBatches;

    @Override
    public int run() throws Exception {
        prepareCodecs();
        if (Files.isDirectory(path) || PartitionDir.isEmptyPartition(path)) return dumpPartition();
        if (!Files.exists(path)) throw CommandException.notFound("no such file or directory: " + path, null);
        var name = path.getFileName().toString();
        if (name.endsWith(".index"))
            return dumpIndex(IndexEntries.readOffsetIndex(path, PartitionDir.baseOffset(path)), true);
        if (name.endsWith(".timeindex")) {
            return dumpIndex(IndexEntries.readTimeIndex(path, PartitionDir.baseOffset(path)), false);
        }
        if (name.endsWith(".log") || name.endsWith(".truncated") || isQuarantineFile(path)) return dumpSegment(path);
        throw CommandException.usage(
                path + " is not a log or index file",
                "supported files end with .log, .index, .timeindex or " + QuarantinedOffsets.FILE_EXTENSION);
    }

    private int dumpPartition() throws CommandException, IOException {
        var partitions = PartitionDir.find(path);
        if (partitions.isEmpty())
            throw CommandException.notFound("no partitions in " + path, "name a partition directory");
        if (partitions.size() > 1 || !partitions.getFirst().path().equals(path)) {
            throw CommandException.usage(
                    path + " contains " + CountFormat.format(partitions.size(), "partition"),
                    "choose one of them, such as " + partitions.getFirst().path());
        }
        if (partitions.getFirst().segments().isEmpty())
            note(partitions.getFirst().emptyNote());
        int exitCode = ExitCode.OK;
        for (var segment : partitions.getFirst().segments()) exitCode = Math.max(exitCode, dumpSegment(segment));
        return exitCode;
    }

    private int dumpSegment(Path segment) throws IOException {
        if (!json) out().println("# " + segment);
        try (var log = FileRecords.open(segment.toFile(), false)) {
            var printer = new BatchPrinter(segment, log.sizeInBytes());
            new LenientBatchScanner(log, printer).run();
            return printer.allValid ? ExitCode.OK : ExitCode.FAILED;
        }
    }

    /// Prints the batches and invalid bytes of one file.
    private final class BatchPrinter implements LenientBatchScanner.Listener {

        private final Path file;
        private final long size;
        private final boolean isQuarantineFile;
        private boolean allValid = true;

        BatchPrinter(Path file, long size) {
            this.file = file;
            this.size = size;
            this.isQuarantineFile = isQuarantineFile(file);
        }

        @Override
        public boolean onBatch(FileChannelRecordBatch batch, boolean isValid) {
            if (dumpedBatches >= max) return false;
            if (endsBefore(from, batch)) return true;
            dumpedBatches++;
            allValid &= isValid;
            try {
                dump(batch, isValid);
            } catch (RuntimeException e) {
                // Kafka's decoders may throw anything for damaged records.
                allValid = false;
                note("%s: the records of the batch at position %d cannot be read: %s"
                        .formatted(file, batch.position(), ErrorExplanation.messageOf(e)));
            }
            return true;
        }

        private void dump(FileChannelRecordBatch batch, boolean isValid) {
            if (batch.magic() != RecordBatch.MAGIC_VALUE_V2) dumpLegacyBatch(file, batch);
            else if (json) dumpJson(file, batch, isValid);
            else dumpText(batch, isValid, isQuarantineFile ? " whole" : "");
        }

        @Override
        public boolean onInvalidBytes(long fromBytes, long toBytes) {
            if (dumpedBatches >= max) return false;
            if (toBytes == size && !isQuarantineFile) {
                note("%s: %s after the last valid batch, at position %d"
                        .formatted(file, ByteSizeFormat.format(size - fromBytes), fromBytes));
                return true;
            }
            dumpedBatches++;
            allValid = false;
            dumpBytes(file, fromBytes, toBytes - fromBytes);
            return true;
        }
    }

    private static boolean isQuarantineFile(Path file) {
        return file.getFileName().toString().endsWith(QuarantinedOffsets.FILE_EXTENSION);
    }

    private void dumpBytes(Path file, long position, long size) {
        if (json) {
            print(Json.object("file", file.toString(), "position", position, "sizeBytes", size, "valid", false));
        } else {
            out().println("no batch position=%d size=%d CORRUPT".formatted(position, size));
        }
    }

    /// Whether all of the batch is before `offset`. False for impossible offsets, so that damaged batches are
    /// always shown.
    private static boolean endsBefore(long offset, FileChannelRecordBatch batch) {
        return batch.magic() == RecordBatch.MAGIC_VALUE_V2
                && batch.baseOffset() >= 0
                && batch.lastOffset() >= batch.baseOffset()
                && batch.lastOffset() < offset;
    }

    /// A batch of message format 0 or 1: only its size and last offset are printed.
    private void dumpLegacyBatch(Path segment, FileChannelRecordBatch batch) {
        if (json) {
            print(Json.object(
                    "file", segment.toString(),
                    "position", batch.position(),
                    "sizeBytes", batch.sizeInBytes(),
                    "last", batch.lastOffset(),
                    "magic", batch.magic()));
        } else {
            out().println("..%d position=%d size=%d magic=%d, an unsupported format"
                    .formatted(batch.lastOffset(), batch.position(), batch.sizeInBytes(), batch.magic()));
        }
    }

    /// The attributes of a corrupt batch may name a codec that does not exist.
    private static String codec(FileChannelRecordBatch batch) {
        try {
            return batch.compressionType().name;
        } catch (IllegalArgumentException _) {
            return "unknown";
        }
    }

    /// @param validSuffix the suffix for a valid batch
    private void dumpText(FileChannelRecordBatch batch, boolean valid, String validSuffix) {
        var line = new StringBuilder("%d..%d".formatted(batch.baseOffset(), batch.lastOffset()));
        appendField(line, "count", batch.countOrNull());
        appendField(line, "position", batch.position());
        appendField(line, "size", batch.sizeInBytes());
        appendField(line, "epoch", batch.partitionLeaderEpoch());
        if (batch.hasProducerId()) {
            appendField(line, "producer", batch.producerId() + "/" + batch.producerEpoch());
            appendField(line, "sequence", batch.baseSequence() + ".." + batch.lastSequence());
        }
        appendField(line, "codec", codec(batch));
        appendField(line, "newest", TimestampFormat.formatUtc(batch.maxTimestamp()));
        appendField(line, "crc", "%08x".formatted(batch.checksum()));
        if (batch.isTransactional()) line.append(" transactional");
        if (batch.isControlBatch()) line.append(" control");
        line.append(valid ? validSuffix : " CORRUPT");
        out().println(line.toString());
        if (!withRecords || !valid) return;
        try (var records = batch.streamingIterator(BufferSupplier.NO_CACHING)) {
            while (records.hasNext()) out().println("  " + recordText(records.next(), batch.isControlBatch()));
        }
    }

    private static void appendField(StringBuilder line, String name, @Nullable Object value) {
        line.append(' ').append(name).append('=').append(value == null ? "-" : value);
    }

    private String recordText(Record record, boolean control) {
        var time = TimestampFormat.formatUtc(record.timestamp());
        var stored = LogRecord.of(record.timestamp(), record.key(), record.value());
        var group = control ? AddressedRecords.groupOf(stored) : null;
        if (control && group == null) return "%d %s marker=%s".formatted(record.offset(), time, marker(record));
        var content = group == null ? stored : AddressedRecords.content(stored);
        var line = new StringBuilder("%d %s".formatted(record.offset(), time));
        if (group != null) appendField(line, "group", Json.toJson(group));
        appendField(line, "key", formatBytes(toArray(content.key())));
        appendField(line, "value", formatBytes(toArray(content.value())));
        for (var header : record.headers()) {
            line.append(' ').append(header.key()).append(':').append(formatBytes(header.value()));
        }
        return line.toString();
    }

    private static String marker(Record record) {
        return ControlRecordType.parse(record.key()).name().toLowerCase(Locale.ROOT);
    }

    /// Text in quotes, other bytes in hex; shortened unless `--full` is given.
    private String formatBytes(byte @Nullable [] bytes) {
        if (bytes == null) return "null";
        int limit = full ? Integer.MAX_VALUE : MAX_SHOWN_CHARS;
        var text = Codec.utf8(bytes);
        if (text == null) {
            int count = Math.min(bytes.length, limit / 2);
            var hex = HexFormat.of().formatHex(bytes, 0, count);
            return "0x" + hex + (count < bytes.length ? "... (" + ByteSizeFormat.format(bytes.length) + ")" : "");
        }
        return text.length() <= limit
                ? Json.toJson(text)
                : Json.toJson(text.substring(0, limit)) + "... (" + ByteSizeFormat.format(bytes.length) + ")";
    }

    private static byte @Nullable [] toArray(@Nullable ByteBuffer buffer) {
        if (buffer == null) return null;
        var bytes = new byte[buffer.remaining()];
        buffer.duplicate().get(bytes);
        return bytes;
    }

    private void dumpJson(Path segment, FileChannelRecordBatch batch, boolean valid) {
        var tree = Json.object(
                "file", segment.toString(),
                "position", batch.position(),
                "sizeBytes", batch.sizeInBytes(),
                "first", batch.baseOffset(),
                "last", batch.lastOffset(),
                "count", batch.countOrNull(),
                "epoch", batch.partitionLeaderEpoch(),
                "producerId", batch.hasProducerId() ? batch.producerId() : null,
                "producerEpoch", batch.hasProducerId() ? batch.producerEpoch() : null,
                "sequence", batch.hasProducerId() ? batch.baseSequence() : null,
                "codec", codec(batch),
                "timestampType", String.valueOf(batch.timestampType()),
                "maxTimestamp", batch.maxTimestamp(),
                "transactional", batch.isTransactional(),
                "control", batch.isControlBatch(),
                "crc", "%08x".formatted(batch.checksum()),
                "valid", valid);
        if (withRecords && valid) tree.put("records", recordTrees(batch));
        print(tree);
    }

    private static List<Map<String, @Nullable Object>> recordTrees(FileChannelRecordBatch batch) {
        var trees = new ArrayList<Map<String, @Nullable Object>>();
        try (var records = batch.streamingIterator(BufferSupplier.NO_CACHING)) {
            while (records.hasNext()) {
                var record = records.next();
                var tree = Json.object("offset", record.offset(), "timestamp", record.timestamp());
                var stored = LogRecord.of(record.timestamp(), record.key(), record.value());
                var group = batch.isControlBatch() ? AddressedRecords.groupOf(stored) : null;
                if (batch.isControlBatch() && group == null) {
                    tree.put("marker", marker(record));
                } else {
                    var content = group == null ? stored : AddressedRecords.content(stored);
                    if (group != null) tree.put("group", group);
                    RecordPrinter.putField(tree, "key", toArray(content.key()));
                    RecordPrinter.putField(tree, "value", toArray(content.value()));
                    tree.put("headers", RecordPrinter.headersToJson(record.headers()));
                }
                trees.add(tree);
            }
        }
        return trees;
    }

    private int dumpIndex(IndexEntries entries, boolean byOffset) {
        for (int i = 0; i < entries.count(); i++) {
            long key = entries.key(i);
            long value = entries.value(i);
            if (json && byOffset) print(Json.object("offset", key, "position", value));
            else if (json) print(Json.object("timestamp", key, "offset", value));
            else if (byOffset) out().println(key + " position=" + value);
            else out().println(TimestampFormat.formatUtc(key) + " offset=" + value);
        }
        return ExitCode.OK;
    }

    @Override
    public CommandException explain(Exception thrown) {
        if (thrown instanceof KafkaException) {
            return CommandException.failed(
                    "damaged: " + ErrorExplanation.messageOf(thrown), "see: millrace log verify PATH", thrown);
        }
        return thrown instanceof IOException ? ErrorExplanation.ofFile(thrown, path) : ErrorExplanation.ofLocal(thrown);
    }
}
