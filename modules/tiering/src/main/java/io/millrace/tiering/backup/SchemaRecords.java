package io.millrace.tiering.backup;

import io.millrace.model.record.LogRecord;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// The committed records of the topic `_schemas`.
///
/// @param topic     its id; zero if there is no such topic
/// @param endOffset up to where it was read
/// @param records   the last record of each key, in the order of the log, without offsets
public record SchemaRecords(Uuid topic, long endOffset, List<LogRecord> records) {

    public static final SchemaRecords NONE = new SchemaRecords(Uuid.ZERO_UUID, 0, List.of());

    public SchemaRecords {
        records = List.copyOf(records);
    }

    /// The versions of subjects that `present` lacks, or has with another id or text, each as the JSON of its record.
    List<String> versionsMissingIn(SchemaRecords present) {
        var known = present.versions().collect(Collectors.toSet());
        return versions().filter(version -> !known.contains(version)).toList();
    }

    /// A version that is only marked as deleted still decodes records.
    private Stream<String> versions() {
        return records.stream()
                .filter(record -> record.value() != null && text(record.key()).contains("\"keytype\":\"SCHEMA\""))
                .map(record -> text(record.value()).replaceFirst(",\"deleted\":(true|false)", ""));
    }

    private static String text(@Nullable ByteBuffer bytes) {
        return bytes == null
                ? ""
                : StandardCharsets.UTF_8.decode(bytes.duplicate()).toString();
    }

    /// The records after which a log with the records `present` has the same value for each key as this one.
    List<LogRecord> missingIn(SchemaRecords present) {
        var others = new LinkedHashMap<@Nullable ByteBuffer, LogRecord>();
        for (var record : present.records) others.put(record.key(), record);
        var missing = new ArrayList<LogRecord>();
        for (var record : records) {
            var other = others.remove(record.key());
            if (other == null || !Objects.equals(other.value(), record.value())) missing.add(record);
        }
        // compaction has removed the tombstones of these keys, which came before what is new
        var tombstones = others.values().stream()
                .filter(other -> other.value() != null)
                .map(other -> LogRecord.of(other.timestampMs(), other.key(), null))
                .toList();
        missing.addAll(0, tombstones);
        return missing;
    }
}
