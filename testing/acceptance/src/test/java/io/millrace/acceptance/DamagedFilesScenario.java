package io.millrace.acceptance;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Damages every file that it finds in the directories of a node in four ways, and brings back the files that the
/// node has deleted. It has no list of files, so a new kind of file is covered as soon as [StoredFeatures] makes a
/// node write it.
///
/// Starts take seconds. So each round damages one file of every unit: of each partition, of the metadata log,
/// and of each other file with its backup. The nightly tier runs all rounds, and the full tier the first of
/// them.
@MillraceOnly("Kafka trusts its files")
@Tag("full")
@Tag("disks")
@Timeout(45 * 60)
@Weight(2)
class DamagedFilesScenario {

    private enum Damage {
        FLIP,
        EMPTY,
        DELETE,
        PUT_BACK
    }

    private record Fault(Path file, Damage damage) {}

    private static final List<String> LOG_DIRS = List.of("data", "second");
    private static final int MAX_ROUNDS =
            Integer.getInteger("rounds", "nightly".equals(System.getProperty("tests.tier")) ? Integer.MAX_VALUE : 1);

    @TempDir
    Path scratch;

    private final long seed = Long.getLong("millrace.seed", 1);
    private final Random random = new Random(seed);
    private final Set<Fault> tried = new HashSet<>();
    private Map<Path, byte[]> earlier = Map.of();
    private Set<Path> originalFiles = Set.of();

    @Test
    @Tag("nightly")
    void readersSeeNoDifferenceWhenTheDamagedNodeLeads() throws IOException {
        try (var first = BrokerProcess.start(settings());
                var _ = first.join();
                var node = first.join();
                var features = new StoredFeatures(first.bootstrap(), 3, scratch)) {
            Millrace.run(first.bootstrap(), "cluster", "wait");
            var expected = fill(node, features);
            for (int round = 0; round < MAX_ROUNDS; round++) {
                if (round % 2 == 0) node.terminate();
                else node.kill9();
                var faults = damageNext(node, _ -> true);
                if (faults.isEmpty()) break;
                node.restart();
                assertDoesNotThrow(
                        () -> {
                            features.letLead(3);
                            assertEquals(expected, features.read());
                        },
                        () -> faults + "\n" + node.process().transcript());
            }
        }
    }

    /// The only replica of a record cannot be repaired: `LostFilesTest` and `CorruptFilesTest` check that its loss
    /// is reported.
    @Test
    void aSingleNodeRepairsItselfOrRefusesWithTheNameOfTheFile() throws IOException {
        try (var node = BrokerProcess.start(settings());
                var features = new StoredFeatures(node.bootstrap(), 1, scratch)) {
            var expected = fill(node, features);
            for (int round = 0; round < MAX_ROUNDS; round++) {
                if (round % 2 == 0) node.kill9();
                else node.terminate();
                var intact = contents(node);
                var faults = damageNext(node, file -> !file.toString().endsWith(".log"));
                if (faults.isEmpty()) break;
                while (!starts(node)) {
                    var refusal = node.process().errorLines().getLast();
                    var named = faults.stream()
                            .filter(fault -> refusal.contains("" + fault.file().getFileName())
                                    || refusal.contains(fault.file().getParent() + " from a copy"))
                            .findFirst()
                            .orElseThrow(() -> new AssertionError(
                                    faults + "\n" + node.process().transcript()));
                    System.out.println(named + ": " + refusal);
                    Files.write(named.file(), TestTopics.getValue(intact, named.file()));
                    faults.remove(named);
                }
                assertDoesNotThrow(
                        () -> assertEquals(expected, features.read()),
                        () -> faults + "\n" + node.process().transcript());
            }
        }
    }

    private Map<String, String> settings() throws IOException {
        return TieredTopic.nodeSettings(
                "file://" + Files.createDirectories(scratch.resolve("bucket")),
                Map.of(
                        "log.dirs",
                        String.join(",", LOG_DIRS),
                        "offsets.topic.num.partitions",
                        "2",
                        "transaction.state.log.num.partitions",
                        "2",
                        "share.coordinator.state.topic.num.partitions",
                        "2",
                        "log.retention.check.interval.ms",
                        "500",
                        "log.cleaner.backoff.ms",
                        "500"));
    }

    private List<String> fill(BrokerProcess node, StoredFeatures features) throws IOException {
        features.write(1);
        node.terminate();
        earlier = contents(node);
        node.restart();
        features.write(2);
        features.recreateTopic();
        var expected = features.read();
        node.kill9();
        bringBackDeletedFiles();
        node.restart();
        assertEquals(expected, features.read(), node.process()::transcript);
        return expected;
    }

    /// As if the directories had been copied over their earlier copies.
    private void bringBackDeletedFiles() throws IOException {
        for (var file : earlier.keySet()) {
            if (Files.exists(file)) continue;
            Files.createDirectories(file.getParent());
            Files.write(file, TestTopics.getValue(earlier, file));
        }
    }

    private static boolean starts(BrokerProcess node) {
        node.restartWithoutWaiting();
        var process = node.process();
        Await.until(
                "a start or a refusal",
                () -> !process.isAlive() || process.lines().stream().anyMatch(line -> line.contains("is ready")));
        if (process.isAlive()) return true;
        assertNotEquals(0, process.awaitExit(Await.DEFAULT_TIMEOUT));
        return false;
    }

    /// Injects a fault that was not tried yet into each unit. None is left if the result is empty.
    private List<Fault> damageNext(BrokerProcess node, Predicate<Path> mayDamage) throws IOException {
        var contents = contents(node);
        if (originalFiles.isEmpty()) originalFiles = contents.keySet();
        var candidates = new ArrayList<Fault>();
        contents.forEach((file, bytes) -> {
            for (var damage : Damage.values()) {
                boolean isChange = switch (damage) {
                    case FLIP, EMPTY -> bytes.length > 0;
                    case DELETE -> true;
                    case PUT_BACK -> !Arrays.equals(bytes, earlier.getOrDefault(file, bytes));
                };
                if (isChange && mayDamage.test(file)) candidates.add(new Fault(file, damage));
            }
        });
        Collections.shuffle(candidates, random);
        var byUnit = new TreeMap<String, Fault>();
        for (var fault : candidates) {
            var unit = node.setup()
                    .home()
                    .relativize(fault.file())
                    .subpath(0, 2)
                    .toString()
                    .replace(".backup", "")
                    .replaceFirst("write-ahead.*", "write-ahead");
            if (!byUnit.containsKey(unit) && tried.add(withoutNewNumbers(fault))) byUnit.put(unit, fault);
        }
        for (var fault : byUnit.values()) inject(fault);
        System.out.printf(
                "seed %d: %d faults in %d files so far, %d in this round%n",
                seed, tried.size(), contents.size(), byUnit.size());
        return new ArrayList<>(byUnit.values());
    }

    /// Starts and repairs create files with new numbers. If each of them counted, the rounds would never end.
    private Fault withoutNewNumbers(Fault fault) {
        var file = fault.file();
        if (originalFiles.contains(file) && !file.toString().contains("/metadata/")) return fault;
        return new Fault(file.resolveSibling(String.valueOf(file.getFileName()).replaceAll("\\d", "")), fault.damage());
    }

    private void inject(Fault fault) throws IOException {
        var file = fault.file();
        switch (fault.damage()) {
            case FLIP -> flip(file);
            case EMPTY -> Files.write(file, new byte[0]);
            case DELETE -> Files.delete(file);
            case PUT_BACK -> Files.write(file, TestTopics.getValue(earlier, file));
        }
    }

    /// Flips a bit before the zeros that are allocated in advance. A disk does that without changing the time of
    /// the file.
    private void flip(Path file) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        int bit = random.nextInt(Math.max(1, BitSet.valueOf(bytes).length()));
        bytes[bit / 8] ^= (byte) (1 << (bit % 8));
        var time = Files.getLastModifiedTime(file);
        Files.setLastModifiedTime(Files.write(file, bytes), time);
    }

    private static Map<Path, byte[]> contents(BrokerProcess node) throws IOException {
        var contents = new TreeMap<Path, byte[]>();
        for (var dir : LOG_DIRS) {
            try (var files = Files.walk(node.setup().home().resolve(dir))) {
                for (var file : files.filter(Files::isRegularFile).toList())
                    contents.put(file, Files.readAllBytes(file));
            }
        }
        return contents;
    }
}
