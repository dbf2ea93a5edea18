package io.millrace.replica.config;

import io.millrace.config.ConfigValues;
import io.millrace.config.TopicPolicy;
import io.millrace.config.TopicSettings;
import io.millrace.log.config.LogConfig;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/// The settings of a topic that its partitions use.
///
/// @param log               how the log is stored and retained
/// @param codec             the compression of stored batches, numbered as in their headers, or [#PRODUCER_CODEC]
/// @param codecLevel        the compression level of that codec
/// @param maxMessageBytes   the largest batch
/// @param isLogAppendTime   records get the broker's time of the append instead of the producer's
/// @param timestampAfterMs  how far a timestamp may be ahead of the broker's clock
/// @param timestampBeforeMs how far a timestamp may be behind the broker's clock
/// @param isCompacted       only the last record of every key is kept, so every record needs a key
/// @param validatesRecords  the leader looks at every record that a producer sends, not only at the batch header
/// @param maxDecompressedBytes the maximum decompressed size of a batch that the leader looks at
/// @param delayMs           the default delay of records if producers may delay them, else [#NO_DELAYS]
/// @param hadDelays         whether producers may have delayed records since the topic was created
/// @param ttlMs             the value of `delivery.ttl.ms`
/// @param schemaValidation  what the leader checks with the schemas of the records
/// @param consumers         the groups whose consumption deletes records (`retention.consumers`); empty for
///                          none, and if the topic is compacted
/// @param tiering           what goes to the object store, and what stays on the local disks
public record TopicConfig(
        LogConfig log,
        int codec,
        int codecLevel,
        int maxMessageBytes,
        boolean isLogAppendTime,
        long timestampAfterMs,
        long timestampBeforeMs,
        boolean isCompacted,
        boolean validatesRecords,
        int maxDecompressedBytes,
        long delayMs,
        boolean hadDelays,
        long ttlMs,
        SchemaValidation schemaValidation,
        List<String> consumers,
        TopicTiering tiering) {

    /// The values of `schema.validation`.
    public enum SchemaValidation {
        OFF,
        ID,
        FULL
    }

    /// The size of the largest array.
    private static final int MAX_BYTES = Integer.MAX_VALUE - 8;

    /// All records are delivered at once.
    static final long NO_DELAYS = -1;

    /// Batches are stored as the producer has compressed them.
    public static final int PRODUCER_CODEC = -1;

    /// The values of `compression.type`, by codec number. `producer` is not one of them, so its index is -1.
    private static final List<String> CODECS = List.of("uncompressed", "gzip", "snappy", "lz4", "zstd");

    /// The settings of a topic without any of its own.
    public static final TopicConfig DEFAULT = from(ConfigValues.of(Map.of()));

    public static TopicConfig from(ConfigValues values) {
        var codec = values.get(TopicSettings.COMPRESSION_TYPE);
        var policy = TopicPolicy.of(values);
        boolean isCompacted = policy.isCompacted();
        var log = LogConfig.from(values);
        return new TopicConfig(
                log,
                CODECS.indexOf(codec),
                level(codec, values),
                Math.toIntExact(values.get(TopicSettings.MAX_MESSAGE_BYTES)),
                values.get(TopicSettings.TIMESTAMP_TYPE).equals("LogAppendTime"),
                values.get(TopicSettings.TIMESTAMP_AFTER_MAX_MS),
                values.get(TopicSettings.TIMESTAMP_BEFORE_MAX_MS),
                isCompacted,
                isCompacted || values.get(TopicSettings.RECORD_VALIDATION).equals("full"),
                values.get(TopicSettings.MAX_DECOMPRESSED_BYTES),
                policy.allowsDelays() ? policy.defaultDelayMs() : NO_DELAYS,
                policy.hadDelays(),
                values.get(TopicSettings.DELIVERY_TTL).toMillis(),
                SchemaValidation.valueOf(
                        values.get(TopicSettings.SCHEMA_VALIDATION).toUpperCase(Locale.ROOT)),
                isCompacted ? List.of() : policy.consumers(),
                TopicTiering.from(values, log));
    }

    /// The settings for the dead letters that nodes write. Their source has accepted the records, and may delete
    /// them next, so no limit on their size or schema refuses them here.
    public TopicConfig forDeadLetters() {
        return new TopicConfig(
                log,
                codec,
                codecLevel,
                MAX_BYTES,
                isLogAppendTime,
                timestampAfterMs,
                timestampBeforeMs,
                isCompacted,
                validatesRecords,
                MAX_BYTES,
                delayMs,
                hadDelays,
                ttlMs,
                SchemaValidation.OFF,
                consumers,
                tiering);
    }

    /// Whether producers may delay records.
    public boolean allowsDelays() {
        return delayMs != NO_DELAYS;
    }

    /// Whether a record may have a timestamp that is set by its producer.
    public boolean allowsTimestamp(long timestampMs, long nowMs) {
        long ageMs = nowMs - timestampMs;
        return ageMs <= timestampBeforeMs && -ageMs <= timestampAfterMs;
    }

    /// Why [#allowsTimestamp] refuses a timestamp.
    public String describeTimestamp(long timestampMs, long nowMs) {
        return timestampMs > nowMs
                ? "timestamp %d is %d ms ahead of the broker; message.timestamp.after.max.ms is %d"
                        .formatted(timestampMs, timestampMs - nowMs, timestampAfterMs)
                : "timestamp %d is %d ms old; message.timestamp.before.max.ms is %d"
                        .formatted(timestampMs, nowMs - timestampMs, timestampBeforeMs);
    }

    /// The level at which the leader compresses records again that their producer has compressed with `codec`.
    public static int defaultLevel(int codec) {
        return level(CODECS.get(codec), ConfigValues.EMPTY);
    }

    private static int level(String codec, ConfigValues values) {
        return switch (codec) {
            case "gzip" -> values.get(TopicSettings.GZIP_LEVEL);
            case "lz4" -> values.get(TopicSettings.LZ4_LEVEL);
            case "zstd" -> values.get(TopicSettings.ZSTD_LEVEL);
            default -> 0; // these codecs have no levels
        };
    }
}
