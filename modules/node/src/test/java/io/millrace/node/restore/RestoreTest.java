package io.millrace.node.restore;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.millrace.config.ConfigValues;
import io.millrace.log.directory.NodeIdentity;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.ConfigResource;
import io.millrace.metadata.image.ManifestSummary;
import io.millrace.metadata.image.MetadataRecord;
import io.millrace.metadata.image.MetadataRecord.ClusterCreated;
import io.millrace.metadata.image.MetadataRecord.FeatureLevelSet;
import io.millrace.metadata.image.MetadataRecord.PartitionCreated;
import io.millrace.metadata.image.MetadataRecord.RemoteLogSet;
import io.millrace.metadata.image.MetadataRecord.TopicCreated;
import io.millrace.metadata.image.ObjectId;
import io.millrace.metadata.image.ObjectRef;
import io.millrace.metadata.image.PartitionState;
import io.millrace.metadata.image.RemoteLog;
import io.millrace.model.Clock;
import io.millrace.model.OffsetRange;
import io.millrace.model.PartitionId;
import io.millrace.node.startup.ClusterKeyFile;
import io.millrace.node.startup.StartupException;
import io.millrace.node.startup.SystemClock;
import io.millrace.quorum.OfflineMetadataLog;
import io.millrace.quorum.ratis.RatisLogFiles;
import io.millrace.rpc.ClusterKey;
import io.millrace.tiering.backup.Backup;
import io.millrace.tiering.backup.BackupCodec;
import io.millrace.tiering.backup.BackupKey;
import io.millrace.tiering.backup.SchemaRecords;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The steps of a restore before the node has event loops, with a folder as the store.
class RestoreTest {

    private static final NodeIdentity NEW = new NodeIdentity("new", 1);
    private static final Uuid ORDERS = new Uuid(1, 1);
    private static final RestoreOptions REQUESTED = new RestoreOptions(true, "");

    private final Clock clock = new SystemClock();
    private final Path store;
    private final Path dataDir;
    private final Map<String, String> settings = new HashMap<>();

    private Duration waited = Duration.ZERO;
    private Runnable whileWaiting = () -> {};
    private long backups;
    private String cluster = "lost";
    private @Nullable Map<String, String> topicDefaults = Map.of();

    RestoreTest(@TempDir Path temp) throws IOException {
        store = Files.createDirectory(temp.resolve("store"));
        dataDir = temp.resolve("data");
        settings.put("object.store.url", "file://" + store);
    }

    private Path backUp(long wallMs, MetadataRecord... more) throws IOException {
        var records = new ArrayList<MetadataRecord>(List.of(
                new ClusterCreated(cluster),
                new TopicCreated(ORDERS, "orders"),
                new PartitionCreated(ORDERS, 0, PartitionState.ofReplicas(List.of(1, 2)))));
        records.addAll(List.of(more));
        var backup = new Backup(
                ClusterImage.EMPTY.after(records, 1), wallMs, 30_000, List.of(), SchemaRecords.NONE, topicDefaults);
        Files.createDirectories(store.resolve("backups/lost"));
        Files.writeString(store.resolve("cluster"), "lost\n");
        return Files.write(
                store.resolve(new BackupKey("lost", ++backups, 1, wallMs, 1).toString()), BackupCodec.encode(backup));
    }

    private Restore prepare(RestoreOptions options) throws StartupException, InterruptedException {
        return Restore.prepare(dataDir, ConfigValues.of(settings), options, false, clock, time -> {
            waited = waited.plus(time);
            whileWaiting.run();
        });
    }

    /// Without the steps that need a running node.
    private void restore(RestoreOptions options) throws Exception {
        try (var restore = prepare(options)) {
            createIdentity(NEW);
            restore.createMetadata(NEW);
            restore.takeOver(NEW.clusterId());
        }
    }

    private void createIdentity(NodeIdentity identity) throws IOException {
        Files.createDirectories(dataDir);
        new ClusterKeyFile(ClusterKey.parse("ab".repeat(32)), true, 1).write(dataDir);
        Files.writeString(
                dataDir.resolve("meta.properties"),
                "version=1\ncluster.id=%s\nnode.id=1\ndirectory.id=%s\n"
                        .formatted(identity.clusterId(), new Uuid(5, 5)));
    }

    private void assertRefused(String reason) throws IOException {
        var before = allFiles();
        var message = String.valueOf(
                assertThrows(StartupException.class, () -> prepare(REQUESTED)).getMessage());
        assertTrue(message.contains(reason), message);
        assertEquals(before, allFiles());
    }

    private List<String> allFiles() throws IOException {
        try (var files = Files.walk(store.resolve(".."))) {
            return files.map(file -> file + " " + file.toFile().lastModified())
                    .sorted()
                    .toList();
        }
    }

    private String owner() throws IOException {
        return Files.readString(store.resolve("cluster")).strip();
    }

    private String report() throws IOException {
        return Files.readString(dataDir.resolve("restore.txt"));
    }

    @Test
    void aStoreWithoutAUsableBackupIsExplained() throws IOException {
        assertRefused("it has no backup");
        Files.writeString(store.resolve("cluster"), "lost\n");
        assertRefused("cluster lost, which has never completed a backup");
        Files.writeString(backUp(0), "half");
        assertRefused("all its backups are damaged");
        backUp(0);
        backUp(0, new FeatureLevelSet(ClusterLevel.FEATURE, Short.MAX_VALUE));
        assertRefused("a newer release");
        settings.put("object.store.url", "file://" + store + "/typo");
        assertRefused("there is no folder");
    }

    @Test
    void aDirectoryWithOtherDataIsRefused() throws IOException {
        backUp(0);
        Files.createDirectories(dataDir.resolve("photos"));
        assertRefused("it is not empty (photos)");

        createIdentity(new NodeIdentity("other", 1));
        Files.createDirectories(dataDir.resolve("metadata"));
        assertRefused("has the data of cluster other, which does not own that store");
        settings.put("object.store.read.only", "true");
        assertRefused("has the data of cluster other, which does not own that store");
    }

    @Test
    void aNodeOfTheClusterThatOwnsTheStoreStartsAsUsual() throws Exception {
        backUp(clock.wallMs());
        var identity = new NodeIdentity("lost", 1);
        createIdentity(identity);
        Files.createDirectories(dataDir.resolve("metadata"));
        var before = allFiles();

        try (var restore = prepare(REQUESTED)) {
            restore.createMetadata(identity);
        }

        assertEquals(before, allFiles());
    }

    @Test
    void aClusterThatStillTakesBackupsKeepsItsStoreUnlessTheOperatorNamesIt() throws Exception {
        backUp(clock.wallMs());
        whileWaiting = () -> {
            if (waited.toSeconds() >= 31) assertDoesNotThrow(() -> backUp(clock.wallMs()));
        };

        var refusal = assertThrows(StartupException.class, () -> prepare(new RestoreOptions(true, "earlier")));
        assertTrue(String.valueOf(refusal.getMessage()).endsWith("add --take-over lost"), refusal.getMessage());
        assertFalse(Files.exists(dataDir));

        restore(new RestoreOptions(true, "lost"));
        assertEquals("new", owner());
    }

    @Test
    void aRestoreWaitsForThreeIntervalsUnlessTheBackupIsOld() throws Exception {
        backUp(clock.wallMs() - Duration.ofMinutes(20).toMillis());
        prepare(REQUESTED).close();
        assertEquals(Duration.ZERO, waited);

        backUp(clock.wallMs() - Duration.ofMinutes(10).toMillis());
        prepare(REQUESTED).close();
        assertEquals(Duration.ofSeconds(90), waited);
    }

    @Test
    void aRestoreThatEndsAfterTheTakeoverIsRepeatedAndCannotBeSkipped() throws Exception {
        backUp(clock.wallMs());
        restore(new RestoreOptions(true, "lost"));
        Files.move(dataDir.resolve("metadata"), dataDir.resolve("metadata.tmp"));

        var refusal = assertThrows(StartupException.class, () -> prepare(RestoreOptions.NONE));
        assertTrue(String.valueOf(refusal.getMessage()).contains("is not complete"), refusal.getMessage());
        restore(REQUESTED);

        assertEquals(Duration.ZERO, waited);
        var image = OfflineMetadataLog.read(new RatisLogFiles(dataDir.resolve("metadata"), "new"))
                .image();
        assertEquals(ORDERS, image.topic("orders").orElseThrow().id());
        assertTrue(image.remoteLogs().isRestoring());
    }

    @Test
    void aRestoreThatEndsBeforeTheTakeoverBeginsAnewWithTheNewestBackup() throws Exception {
        backUp(1_000);
        try (var restore = prepare(REQUESTED)) {
            createIdentity(NEW);
            restore.createMetadata(NEW);
            backUp(2_000);
            assertThrows(StartupException.class, () -> restore.takeOver("new"));
        }
        assertEquals("lost", owner());

        restore(REQUESTED);

        assertTrue(report().contains("backup of 1970-01-01T00:00:02Z"), report());
        assertEquals("new", owner());
    }

    @Test
    void aTimeSelectsABackupOfAnyClusterAndADryRunChangesNothing() throws Exception {
        backUp(1_000);
        backUp(2_000);
        var key = new BackupKey("next", 0, 0, 3_000, 1);
        Files.createDirectories(store.resolve("backups/next"));
        cluster = "next";
        Files.move(backUp(3_000), store.resolve(key.toString()));
        var before = allFiles();

        assertTrue(dryRun(1_999L).contains("backup of 1970-01-01T00:00:01Z"));
        assertTrue(dryRun(3_000L).startsWith("restored cluster next"));
        assertTrue(dryRun(null).contains("has newer backups. To restore that cluster: --at 1970-01-01T00:00:03Z"));
        var refusal = assertThrows(StartupException.class, () -> dryRun(999L));
        assertTrue(String.valueOf(refusal.getMessage()).contains("its oldest backup is of 1970-01-01T00:00:01Z"));
        assertEquals(before, allFiles());
    }

    private String dryRun(@Nullable Long atMs) throws Exception {
        return DryRun.of(
                        ConfigValues.of(settings),
                        new RestoreOptions(true, "", atMs),
                        clock,
                        _ -> fail("a dry run does not wait"))
                .text();
    }

    @Test
    void theReportNamesWhatIsDamagedOrMissing() throws Exception {
        var objects = new ManifestSummary(
                new ObjectRef(new ObjectId(0, 1), 9, 9),
                new OffsetRange(0, 10),
                0,
                1,
                1,
                new ManifestSummary.Oldest(10, 1, 1),
                new ManifestSummary.Compaction(0, 1, 1, 1));
        var logs = new Uuid(2, 2);
        var state = PartitionState.ofReplicas(List.of(1));
        backUp(
                0,
                new RemoteLogSet(new PartitionId(ORDERS, 0), new RemoteLog(1, 2, objects)),
                new PartitionCreated(ORDERS, 1, state),
                new TopicCreated(logs, "logs"),
                new PartitionCreated(logs, 0, state));
        Files.writeString(backUp(1), "half");
        settings.put("object.store.read.only", "true");

        restore(REQUESTED);

        assertEquals("lost", owner());
        assertLinesMatch(
                List.of(
                        "opened cluster lost read-only from file://.*, as of its backup of 1970-01-01T00:00:00Z",
                        "  WARNING: a newer backup is damaged: backups/lost/.*: it is not a backup",
                        "  topics: 2, views: 0, groups: 0, users: 0, ACLs: 0, records of the schema registry: 0",
                        "  orders-0: offsets 2 to 9, WARNING: its manifest cannot be read: there is no object .*",
                        "  orders-1: no records, continues at offset 0",
                        "  no records in the store (not tiered, or nothing uploaded): logs"),
                report().lines().toList());
    }

    @ParameterizedTest
    @ValueSource(strings = {"false", "true"})
    void topicsKeepTheDefaultsOfTheOldNodesUnlessTheOperatorSetsThem(String isReadOnly) throws Exception {
        topicDefaults =
                Map.of("retention.ms", "-1", "cleanup.policy", "compact", "segment.ms", "5", "retention.bytes", "7");
        backUp(0, new MetadataRecord.ConfigSet(ConfigResource.ALL_BROKERS, "log.retention.bytes", "9"));
        settings.putAll(Map.of("log.roll.hours", "2", "object.store.read.only", isReadOnly));

        restore(REQUESTED);

        var image = OfflineMetadataLog.read(new RatisLogFiles(dataDir.resolve("metadata"), "new"))
                .image();
        assertEquals(
                Map.of("log.retention.ms", "-1", "log.cleanup.policy", "compact", "log.retention.bytes", "9"),
                image.config(ConfigResource.ALL_BROKERS));
        assertTrue(report().contains("of the cluster: log.cleanup.policy=compact, log.retention.ms=-1\n"), report());
        assertTrue(report().contains("as all others must: log.roll.ms=5\n"), report());
    }

    @Test
    void theReportWarnsOfABackupWithoutDefaults() throws Exception {
        topicDefaults = null;
        backUp(0);

        restore(REQUESTED);

        assertTrue(report().contains("WARNING: this backup lacks the old nodes' defaults"), report());
    }
}
