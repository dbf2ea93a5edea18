package io.millrace.config;

import io.millrace.model.record.DueTime;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/// The topic settings, under Kafka's names where Kafka has them. Each can be changed at run time; [TopicDefaults]
/// has their server-wide defaults. A few are validated and stored, but have no effect in this release.
public final class TopicSettings {

    private static final long MIB = 1L << 20;

    public static final ConfigKey<List<String>> CLEANUP_POLICY = ConfigKey.subsetOf(
                    "cleanup.policy", "delete", "delete", "compact")
            .doc("What happens to old records: 'delete' removes them by age and size, 'compact' keeps the last"
                    + " record of each key. An empty list keeps everything. With 'compact', every record needs a"
                    + " key.");

    public static final ConfigKey<String> COMPRESSION_TYPE = ConfigKey.oneOf(
                    "compression.type", "producer", "producer", "uncompressed", "gzip", "snappy", "lz4", "zstd")
            .doc("The compression of stored batches; 'producer' keeps them as they were sent.");

    /// When a record is acknowledged. Not a Kafka setting; see [#isSyncedBeforeResponse].
    public static final ConfigKey<String> DURABILITY = ConfigKey.oneOf("durability", "fsync", "fsync", "page-cache")
            .doc("When a record may be acknowledged: once it is on disk (fsync), or once it is in the page cache"
                    + " (page-cache), where a power failure can still lose it. flush.messages=1 means fsync too, also"
                    + " in Kafka.");

    public static final ConfigKey<Duration> FILE_DELETE_DELAY = ConfigKey.ofMillis(
                    "file.delete.delay.ms", Duration.ofMinutes(1))
            .allow(v -> !v.isNegative(), "0 or more milliseconds")
            .doc("How long a deleted file is kept under another name before it is removed.");

    public static final ConfigKey<Long> FLUSH_MESSAGES = ConfigKey.ofLong("flush.messages", Long.MAX_VALUE)
            .allow(v -> v >= 1, "1 or more")
            .doc("Fsync after this many records, whatever the durability setting is. With 1, a record is on disk"
                    + " before it is acknowledged.");

    public static final ConfigKey<Duration> FLUSH_TIME = ConfigKey.ofMillis(
                    "flush.ms", Duration.ofMillis(Long.MAX_VALUE))
            .allow(v -> !v.isNegative(), "0 or more milliseconds")
            .doc("Fsync after this time, whatever the durability setting is.");

    public static final ConfigKey<Long> INDEX_INTERVAL_BYTES = ConfigKey.ofBytes("index.interval.bytes", 4096)
            .allow(v -> v >= 0 && v <= Integer.MAX_VALUE, "between 0 and 2147483647 (2 GiB) bytes")
            .asInt()
            .doc("The approximate number of log bytes between two entries of the offset index.");

    public static final ConfigKey<Long> MAX_MESSAGE_BYTES = ConfigKey.ofBytes("max.message.bytes", 8 * MIB)
            .allow(v -> v >= 0 && v <= Integer.MAX_VALUE, "between 0 and 2147483647 (2 GiB) bytes")
            .asInt()
            .doc("The maximum size of a batch, after compression.")
            .differsFromKafka("messages of more than 1 MiB should not fail by default");

    public static final ConfigKey<Integer> MAX_DECOMPRESSED_BYTES = ConfigKey.ofInt(
                    "max.decompressed.message.bytes", (int) (64 * MIB))
            .allow(v -> v >= 1 && v <= Integer.MAX_VALUE - 8, "between 1 and 2147483639 (2 GiB) bytes")
            .doc("The maximum decompressed size of a batch, where the server has to decompress it.")
            .differsFromKafka("a small batch must not decompress to 2 GiB");

    public static final ConfigKey<Long> TIMESTAMP_AFTER_MAX_MS = ConfigKey.ofLong(
                    "message.timestamp.after.max.ms", 3_600_000)
            .allow(v -> v >= 0, "0 or more milliseconds")
            .doc("How far a producer's timestamp may be ahead of the broker's clock.");

    public static final ConfigKey<Long> TIMESTAMP_BEFORE_MAX_MS = ConfigKey.ofLong(
                    "message.timestamp.before.max.ms", Long.MAX_VALUE)
            .allow(v -> v >= 0, "0 or more milliseconds")
            .doc("How far a producer's timestamp may be behind the broker's clock.");

    public static final ConfigKey<String> TIMESTAMP_TYPE = ConfigKey.oneOf(
                    "message.timestamp.type", "CreateTime", "CreateTime", "LogAppendTime")
            .doc("Whether a record's timestamp is set by the producer (CreateTime) or by the broker at the append.");

    public static final ConfigKey<Integer> MIN_INSYNC_REPLICAS = ConfigKey.ofInt("min.insync.replicas", 1)
            .allow(v -> v >= 1, "1 or more")
            .doc("How many replicas must have a record before a producer with acks=all gets its response. If"
                    + " neither the topic nor the cluster sets it: 1 of 1 or 2 replicas, 2 of 3 or 4, 3 of 5 or"
                    + " more.");

    /// What the leader checks in the batches of producers. Not a Kafka setting.
    public static final ConfigKey<String> RECORD_VALIDATION = ConfigKey.oneOf(
                    "record.validation", "full", "full", "header")
            .doc("What is checked before a producer's batch is stored: every record as in Kafka (full), or"
                    + " only the header of the batch (header). 'header' saves CPU time if all producers are known to"
                    + " be right: a faulty producer can store records that consumers cannot read or find by time."
                    + " Compacted topics always check every record.");

    /// How many replicas each partition should have. Not a Kafka setting.
    public static final ConfigKey<Integer> REPLICATION_FACTOR = ConfigKey.ofInt("replication.factor", -1)
            .allow(v -> v == -1 || (v >= 1 && v <= Short.MAX_VALUE), "-1 (the default), or between 1 and 32767")
            .doc("How many replicas each partition should have. It is set for topics that are created with a"
                    + " replication factor; a change adds or removes replicas. -1 means default.replication.factor:"
                    + " such topics get more replicas when nodes join.");

    public static final ConfigKey<Long> RETENTION_BYTES = ConfigKey.ofLong("retention.bytes", -1)
            .allow(v -> v >= -1, "-1 (no limit), or 0 or more bytes")
            .doc("The oldest segments of a partition are deleted while the rest is larger than this.")
            .differsFromKafka("Kafka accepts any negative number as 'no limit'");

    public static final ConfigKey<Duration> RETENTION = ConfigKey.ofMillis("retention.ms", Duration.ofDays(7))
            .allow(v -> v.toMillis() >= -1, "-1 (no limit), or 0 or more milliseconds")
            .doc("A closed segment is deleted this long after the last append to it. Only time during which the"
                    + " server runs is counted, by its monotonic clock. Unlike in Kafka, record timestamps are"
                    + " ignored, so neither a wrong clock nor a record from the future deletes data early.");

    /// In [#RETENTION_CONSUMERS], every group that has an offset in the topic.
    public static final String ALL_CONSUMERS = "*";

    /// Many more than a topic has; each one is looked up every few seconds.
    private static final int MAX_RETENTION_CONSUMERS = 100;

    /// Whose consumption deletes records. Not a Kafka setting.
    public static final ConfigKey<List<String>> RETENTION_CONSUMERS = ConfigKey.ofList("retention.consumers", "")
            .allow(
                    groups -> groups.size() <= MAX_RETENTION_CONSUMERS
                            && (groups.size() == 1 || !groups.contains(ALL_CONSUMERS)),
                    "a list of up to 100 groups, or *")
            .doc("Records are deleted as soon as all these consumer and share groups have consumed them; with *, all"
                    + " groups that have committed an offset in the topic. retention.ms and retention.bytes apply as"
                    + " well, so a group that has stopped does not keep more than they allow. Not for compacted"
                    + " topics.");

    /// Whether producers may delay records. Not a Kafka setting.
    public static final ConfigKey<String> DELIVERY_DELAY = ConfigKey.oneOf("delivery.delay", "off", "off", "on")
            .doc("Whether producers may delay records: with on, consumers get a record with the header deliver-after,"
                    + " such as 30m, or deliver-at, such as 2027-01-31T18:00:00Z, when it is due.");

    /// Not a Kafka setting.
    public static final ConfigKey<Duration> DELIVERY_DELAY_MS = ConfigKey.ofMillis("delivery.delay.ms", Duration.ZERO)
            .allow(
                    v -> !v.isNegative() && v.compareTo(DueTime.MAX_DELAY) <= 0,
                    "between 0 and 315360000000 (10 years) milliseconds")
            .doc("With delivery.delay=on: the delay of records that have neither of its headers.");

    /// For how long records are delivered to share groups. Not a Kafka setting.
    public static final ConfigKey<Duration> DELIVERY_TTL = ConfigKey.ofMillis("delivery.ttl.ms", Duration.ofMillis(-1))
            .allow(v -> v.toMillis() >= -1, "-1 (records do not expire), or 0 or more milliseconds")
            .doc("For how long after its arrival a record is delivered to share groups. The header expire-after of a"
                    + " record, such as 30s or 2h, replaces it. With 0, only records with that header expire.");

    /// Whether the records of producers must have schemas. Not a Kafka setting.
    public static final ConfigKey<String> SCHEMA_VALIDATION = ConfigKey.oneOf(
                    "schema.validation", "off", "off", "id", "full")
            .doc("Whether the leader checks records against the schema registry: not at all (off), that the value"
                    + " begins with the id of a registered schema (id), or that it also matches the schema (full)."
                    + " If the topic has a subject of its own (orders-value), the schema must belong to it. Keys"
                    + " are checked if there is a subject for them (orders-key).");

    public static final ConfigKey<Long> SEGMENT_BYTES = ConfigKey.ofBytes("segment.bytes", 128 * MIB)
            .allow(v -> v >= MIB && v <= Integer.MAX_VALUE, "between 1048576 (1 MiB) and 2147483647 (2 GiB) bytes")
            .asInt()
            .doc("A new segment file is started when the current one would exceed this size.")
            .differsFromKafka("segments are deleted as a whole, so small ones follow the retention more closely");

    public static final ConfigKey<Long> SEGMENT_INDEX_BYTES = ConfigKey.ofBytes("segment.index.bytes", 10 * MIB)
            .allow(v -> v >= 4 && v <= Integer.MAX_VALUE, "between 4 and 2147483647 (2 GiB) bytes")
            .asInt()
            .doc("A new segment is started when an index of the current one would exceed this size.");

    public static final ConfigKey<Long> SEGMENT_JITTER_MS = ConfigKey.ofLong("segment.jitter.ms", 0)
            .allow(v -> v >= 0, "0 or more milliseconds")
            .doc("The maximum random reduction of segment.ms, so that segments are not all closed at the same time.");

    public static final ConfigKey<Duration> SEGMENT_MS = ConfigKey.ofMillis("segment.ms", Duration.ofHours(24))
            .allow(v -> v.toMillis() >= 1, "1 or more milliseconds")
            .doc("A segment is closed this long after the first append to it, by the same clock as retention.ms.")
            .differsFromKafka("segments are deleted as a whole, so short ones follow the retention more closely");

    public static final ConfigKey<Boolean> PREALLOCATE = ConfigKey.ofBoolean("preallocate", false)
            .doc("Whether to allocate a segment's disk space when it is created.")
            .withoutEffect();

    public static final ConfigKey<Integer> GZIP_LEVEL = ConfigKey.ofInt("compression.gzip.level", -1)
            .allow(v -> v == -1 || (v >= 1 && v <= 9), "-1 or between 1 and 9")
            .doc("The gzip compression level, if compression.type makes the server compress.");

    public static final ConfigKey<Integer> LZ4_LEVEL = ConfigKey.ofInt("compression.lz4.level", 9)
            .allow(v -> v >= 1 && v <= 17, "between 1 and 17")
            .doc("The lz4 compression level, if compression.type makes the server compress.");

    public static final ConfigKey<Integer> ZSTD_LEVEL = ConfigKey.ofInt("compression.zstd.level", 3)
            .allow(v -> v >= -131_072 && v <= 22, "between -131072 and 22")
            .doc("The zstd compression level, if compression.type makes the server compress.");

    public static final ConfigKey<Duration> DELETE_RETENTION = ConfigKey.ofMillis(
                    "delete.retention.ms", Duration.ofDays(1))
            .allow(v -> !v.isNegative(), "0 or more milliseconds")
            .doc("How long compaction keeps a tombstone after it first processed it.");

    public static final ConfigKey<Duration> MAX_COMPACTION_LAG = ConfigKey.ofMillis(
                    "max.compaction.lag.ms", Duration.ofMillis(Long.MAX_VALUE))
            .allow(v -> v.toMillis() >= 1, "1 or more milliseconds")
            .doc("The maximum time after which a record becomes due for compaction.");

    public static final ConfigKey<Duration> MIN_COMPACTION_LAG = ConfigKey.ofMillis(
                    "min.compaction.lag.ms", Duration.ZERO)
            .allow(v -> !v.isNegative(), "0 or more milliseconds")
            .doc("The minimum time that a record stays uncompacted.");

    public static final ConfigKey<Double> MIN_CLEANABLE_RATIO = ConfigKey.ofDouble("min.cleanable.dirty.ratio", 0.5)
            .allow(v -> v >= 0 && v <= 1, "between 0 and 1")
            .doc("Compaction starts when more than this share of a log is not compacted. The active segment is not"
                    + " counted.");

    public static final ConfigKey<Boolean> UNCLEAN_ELECTION = ConfigKey.ofBoolean(
                    "unclean.leader.election.enable", false)
            .doc("Whether the replica with the longest log becomes the leader if none with all committed records has"
                    + " been up for election.restart.wait.ms. That can lose records.");

    public static final ConfigKey<Boolean> DEAD_LETTER_QUEUE = ConfigKey.ofBoolean(
                    "errors.deadletterqueue.group.enable", false)
            .doc("Whether share groups may use the topic as a dead-letter topic.");

    public static final ConfigKey<List<String>> FOLLOWER_THROTTLED = throttled(
            "follower.replication.throttled.replicas",
            "The replicas that copy no faster than follower.replication.throttled.rate while they are not in sync.");

    public static final ConfigKey<List<String>> LEADER_THROTTLED = throttled(
            "leader.replication.throttled.replicas",
            "The leaders from which replicas that are not in sync copy no faster than "
                    + "leader.replication.throttled.rate.");

    /// Kafka's default applies only to nodes without an object store, see [TopicDefaults#REMOTE_STORAGE].
    public static final ConfigKey<Boolean> REMOTE_STORAGE = ConfigKey.ofBoolean("remote.storage.enable", false)
            .doc("Whether records are uploaded to the object store, so that the disks need to keep only the newest."
                    + " By default they are if the nodes have a store. Internal topics are never uploaded.");

    public static final ConfigKey<Long> LOCAL_RETENTION_BYTES = ConfigKey.ofLong("local.retention.bytes", -2)
            .allow(v -> v >= -2, "-2 (as retention.bytes), -1 (no limit), or 0 or more bytes")
            .doc("The oldest segments of a partition that are in the object store are deleted from the disks while the"
                    + " rest is larger than this. At most retention.bytes.");

    public static final ConfigKey<Long> LOCAL_RETENTION_MS = ConfigKey.ofLong("local.retention.ms", -2)
            .allow(v -> v >= -2, "-2 (as retention.ms), -1 (no limit), or 0 or more milliseconds")
            .doc("A segment that is in the object store is deleted from the disks this long after the last append to"
                    + " it. At most retention.ms.");

    public static final ConfigKey<Long> REMOTE_COPY_LAG_BYTES = ConfigKey.ofLong("remote.copy.lag.bytes", -1)
            .allow(v -> v >= -1, "-1 (as local.retention.bytes), or 0 or more bytes")
            .doc("A closed segment is uploaded once this many newer bytes follow it, even before remote.copy.lag.ms.");

    public static final ConfigKey<Long> REMOTE_COPY_LAG_MS = ConfigKey.ofLong("remote.copy.lag.ms", 0)
            .allow(v -> v >= -1, "-1 (as local.retention.ms), or 0 or more milliseconds")
            .doc("A closed segment is uploaded this long after the last append to it. With a history of backups, its"
                    + " records are uploaded earlier if they are about to be deleted.");

    public static final ConfigKey<Boolean> REMOTE_COPY_DISABLE = ConfigKey.ofBoolean("remote.log.copy.disable", false)
            .doc("Whether uploads are stopped. What is in the object store stays readable until it expires.");

    public static final ConfigKey<Boolean> REMOTE_DELETE_ON_DISABLE = ConfigKey.ofBoolean(
                    "remote.log.delete.on.disable", false)
            .doc("Whether remote.storage.enable=false may delete the topic's records in the object store. Those that"
                    + " are not on the disks any more are lost then.");

    public static final ConfigKey<String> PARTITIONER = ConfigKey.oneOf(
                    "partitioner", "any", "any", "murmur2", "crc32", "fnv1a")
            .doc("How producers are to hash keys: murmur2 like Java, crc32 like librdkafka, or fnv1a like Sarama. HTTP,"
                    + " the command line and the console use it, and murmur2 if it is any.");

    public static final ConfigKey<Boolean> ENFORCE_PARTITIONER = ConfigKey.ofBoolean("partitioner.enforce", false)
            .doc("Whether a batch is refused if the topic's partitioner puts one of its keys into another partition."
                    + " With partitioner=any, murmur2 is enforced.");

    public static final ConfigKey<Boolean> KEEP_ORDER = ConfigKey.ofBoolean("partitions.keep.order", false)
            .doc("Whether every key stays in order when partitions are added, also by Kafka's tools.");

    public static final ConfigKey<Duration> SPLIT_QUIET = ConfigKey.ofMillis("split.quiet.ms", Duration.ofSeconds(2))
            .allow(v -> v.toMillis() >= 100 && v.toMillis() <= 86_400_000, "between 100 and 86400000 milliseconds")
            .doc("After a growth in key order, groups wait until an old partition has got no moved key for this long."
                    + " It must exceed linger.ms and the retry backoff of producers.");

    public static final ConfigKey<Duration> SPLIT_TIMEOUT = ConfigKey.ofMillis(
                    "split.timeout.ms", Duration.ofMinutes(10))
            .allow(v -> !v.isNegative() && v.toMillis() <= 604_800_000, "between 0 and 604800000 milliseconds")
            .doc("For how long after a growth in key order producers may use the old number of partitions. Later they"
                    + " are only reported, and hold up no group. It should cover their metadata.max.age.ms.");

    public static final ConfigKey<String> SPLIT_WAIT_GROUPS = ConfigKey.oneOf(
                    "split.wait.groups", "all", "all", "existing")
            .doc(
                    "Which consumer groups read a new partition only after the earlier records of its keys: all, or only"
                            + " the groups that existed when the topic grew. Later groups then never wait, but may get keys out of order.");

    /// Which hidden settings are shown to Kafka's tools. Not a Kafka setting.
    public static final ConfigKey<List<String>> MANIFEST_SETTINGS = ConfigKey.ofList("manifest.settings", "")
            .allow(names -> names.stream().allMatch(TopicSettings::isDefined), "a list of topic settings")
            .doc("The settings that a tool such as Terraform manages although Kafka does not have them. Kafka's tools"
                    + " see these settings as overrides instead of defaults, so their plans show no drift.");

    /// For a topic from which no default of the cluster may delete.
    public static final SortedMap<String, String> WITHOUT_RETENTION = Collections.unmodifiableSortedMap(new TreeMap<>(
            Map.of(CLEANUP_POLICY.name(), "delete", RETENTION.name(), "-1", RETENTION_BYTES.name(), "-1")));

    /// What the creation of a queue stores in the queue's own topic.
    ///
    /// @param consumers the name of the queue; empty if the topic keeps finished jobs
    public static SortedMap<String, String> ofQueue(String consumers) {
        var settings = new TreeMap<>(WITHOUT_RETENTION);
        settings.put(RETENTION_CONSUMERS.name(), consumers);
        settings.put(DELIVERY_DELAY.name(), "on");
        return settings;
    }

    /// Whether a record is on the disk before it is acknowledged: with `durability=fsync`, and with
    /// `flush.messages=1`, which says the same in Kafka.
    public static boolean isSyncedBeforeResponse(ConfigValues values) {
        return values.get(FLUSH_MESSAGES) == 1 || values.get(DURABILITY).equals("fsync");
    }

    /// Every setting of a topic.
    public static final List<ConfigKey<?>> ALL = List.of(
            CLEANUP_POLICY,
            COMPRESSION_TYPE,
            DURABILITY,
            FILE_DELETE_DELAY,
            FLUSH_MESSAGES,
            FLUSH_TIME,
            INDEX_INTERVAL_BYTES,
            MANIFEST_SETTINGS,
            MAX_MESSAGE_BYTES,
            MAX_DECOMPRESSED_BYTES,
            TIMESTAMP_AFTER_MAX_MS,
            TIMESTAMP_BEFORE_MAX_MS,
            TIMESTAMP_TYPE,
            MIN_INSYNC_REPLICAS,
            PARTITIONER,
            ENFORCE_PARTITIONER,
            KEEP_ORDER,
            SPLIT_QUIET,
            SPLIT_TIMEOUT,
            SPLIT_WAIT_GROUPS,
            PREALLOCATE,
            RECORD_VALIDATION,
            REPLICATION_FACTOR,
            RETENTION_BYTES,
            RETENTION,
            RETENTION_CONSUMERS,
            SCHEMA_VALIDATION,
            SEGMENT_BYTES,
            SEGMENT_INDEX_BYTES,
            SEGMENT_JITTER_MS,
            SEGMENT_MS,
            GZIP_LEVEL,
            LZ4_LEVEL,
            ZSTD_LEVEL,
            DELETE_RETENTION,
            DELIVERY_DELAY,
            DELIVERY_DELAY_MS,
            DELIVERY_TTL,
            MAX_COMPACTION_LAG,
            MIN_COMPACTION_LAG,
            MIN_CLEANABLE_RATIO,
            UNCLEAN_ELECTION,
            DEAD_LETTER_QUEUE,
            FOLLOWER_THROTTLED,
            LEADER_THROTTLED,
            LOCAL_RETENTION_BYTES,
            LOCAL_RETENTION_MS,
            REMOTE_COPY_LAG_BYTES,
            REMOTE_COPY_LAG_MS,
            REMOTE_COPY_DISABLE,
            REMOTE_DELETE_ON_DISABLE,
            REMOTE_STORAGE);

    private TopicSettings() {}

    private static boolean isDefined(String name) {
        return ALL.stream().anyMatch(key -> key.name().equals(name));
    }

    private static ConfigKey<List<String>> throttled(String name, String doc) {
        return ConfigKey.ofList(name, "")
                .allow(
                        items -> items.equals(List.of("*"))
                                || items.stream().allMatch(item -> item.matches("[0-9]+:[0-9]+")),
                        "a list of partition:node, or *")
                .doc(doc);
    }
}
