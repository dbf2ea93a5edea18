package io.millrace.quorum.ratis;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.quorum.MetadataLogContract;
import io.millrace.quorum.RecordingReader;
import io.millrace.quorum.log.MetadataLog;
import io.millrace.quorum.log.MetadataLog.Committed;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.apache.ratis.util.FileUtils;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The contract on a real disk, and cases that are specific to Ratis.
class RatisMetadataLogTest extends MetadataLogContract {

    private static final String BEFORE_APPEND = "RaftServerImpl.appendEntries";

    private static final Duration DEADLINE = Duration.ofSeconds(60);

    @TempDir
    Path dir;

    @Override
    public MetadataLog log() {
        return new RatisMetadataLog(dir.resolve("metadata"), "cluster-1", 1);
    }

    @Override
    public void closeWithSnapshot(MetadataLog log) {
        log.close();
    }

    @Test
    void theDirectoryOfAnotherClusterIsRejected() throws IOException {
        lead(new RecordingReader(loop)).close();
        var other = new RatisMetadataLog(dir.resolve("metadata"), "cluster-2", 1);
        var refused = assertThrows(IOException.class, () -> other.start(new RecordingReader(loop)));
        assertTrue(
                String.valueOf(refused.getMessage()).contains("is not the metadata log of this cluster"),
                refused::toString);
    }

    /// Ratis logs an error for each message that reaches it while it closes.
    @Test
    void aCloseWaitsForAMessageThatIsBeingHandled() throws Exception {
        var heartbeat = AppendEntriesRequestProto.newBuilder();
        heartbeat
                .getServerRequestBuilder()
                .setRequestorId(RatisPeerNames.peerId(2).toByteString())
                .getRaftGroupIdBuilder()
                .setId(RatisMetadataLog.groupId("cluster-1").toByteString());
        var message = ByteBuffer.allocate(100)
                .put(RatisRpc.APPEND)
                .put(heartbeat.build().toByteArray());
        var log = lead(new RecordingReader(loop));
        var closer = Thread.ofPlatform().unstarted(log::close);
        CodeInjectionForTesting.put(BEFORE_APPEND, (_, _, _) -> {
            closer.start();
            return assertDoesNotThrow(() -> closer.join(Duration.ofSeconds(1)));
        });
        try {
            assertTrue(log.handleMessage(message.flip()).hasRemaining());
        } finally {
            CodeInjectionForTesting.remove(BEFORE_APPEND);
            closer.join();
        }
    }

    /// A voter with such a failure must not be replaced, but tried again.
    @Test
    void aFailureThatPassesIsNotTakenForDamage() {
        var tooMany = new FileSystemException("log_0-9", null, "Too many open files");
        assertTrue(RatisMetadataLog.mayPass(new IllegalStateException("cannot start", tooMany)));
        assertTrue(RatisMetadataLog.mayPass(new AccessDeniedException("log_0-9")));
        assertTrue(RatisMetadataLog.mayPass(new IOException("No space left on device")));
        assertFalse(RatisMetadataLog.mayPass(new IOException("the checksum does not match")));
    }

    /// It has the keys of passwords.
    @Test
    void onlyTheOwnerCanReadTheLog() throws IOException {
        lead(new RecordingReader(loop));
        var permissions = Files.getPosixFilePermissions(dir.resolve("metadata"));
        assertEquals("rwx------", PosixFilePermissions.toString(permissions));
    }

    /// Initializing JMX would take a third of the startup time, and no node needs it.
    @Test
    void ratisRegistersNoJmxBeans() throws IOException {
        lead(new RecordingReader(loop));
        var domains = ManagementFactory.getPlatformMBeanServer().getDomains();
        assertEquals(
                List.of(),
                Stream.of(domains)
                        .filter(domain -> domain.toLowerCase(Locale.ROOT).startsWith("ratis"))
                        .toList());
    }

    @Test
    void aDirectoryInUseIsRejected() throws IOException {
        var reader = new RecordingReader(loop);
        var log = lead(reader);
        assertThrows(IOException.class, () -> log().start(new RecordingReader(loop)));
        assertInstanceOf(Committed.class, loop.await(log.propose(bytes("still here"), loop)));
    }

    /// Ratis applies all committed entries before it stops.
    @Test
    void aReaderThatFailsDuringTheCloseDoesNotBlockIt() throws Exception {
        var reader = new RecordingReader(loop);
        var log = lead(reader);
        loop.await(log.propose(bytes("good"), loop));
        reader.hold();
        var _ = log.propose(bytes("held"), loop);
        loop.until(reader::isBlocked);
        long heldIndex = log.state().committedIndex();
        var _ = proposeAll(log, List.of("poison", "after"));
        awaitCondition(() -> log.state().committedIndex() >= heldIndex + 2);

        var closing = Thread.ofPlatform().daemon().start(log::close);
        awaitCondition(RatisMetadataLogTest::waitsForTheUpdater);
        reader.release();

        assertTrue(closing.join(DEADLINE), "the log does not close");
        assertFalse(reader.entries().contains("after"), reader.entries()::toString);
        var next = new RecordingReader(loop);
        try (var reopened = log()) {
            reopened.start(next);
            loop.until(() -> !next.failures().isEmpty());
        }
        assertEquals(List.of("good", "held"), next.entries());
    }

    private static boolean waitsForTheUpdater() {
        return Thread.getAllStackTraces().values().stream()
                .flatMap(Arrays::stream)
                .anyMatch(frame -> frame.getMethodName().equals("stopAndJoin"));
    }

    private static void awaitCondition(BooleanSupplier condition) throws InterruptedException {
        long deadlineNs = System.nanoTime() + DEADLINE.toNanos();
        while (!condition.getAsBoolean()) {
            assertTrue(System.nanoTime() < deadlineNs, "waited too long");
            Thread.sleep(10);
        }
    }

    /// Ratis closes the state machine after its own failures; that must not be reported as a second reason.
    @Test
    void onlyTheFirstFailureIsReported() throws IOException {
        var reader = new RecordingReader(loop);
        try (var machine = newMachine(reader)) {
            machine.notifyLogFailed(new IOException("the disk is gone"), null);
        }
        assertEquals(List.of("the disk is gone"), reader.failures());
    }

    /// Ratis reports the first failure only with the next write, as its cause.
    @Test
    void theReportedReasonIsTheOriginalOne() throws IOException {
        var reader = new RecordingReader(loop);
        var reason = new IOException("No space left on device");
        try (var machine = newMachine(reader)) {
            machine.notifyLogFailed(new IOException("Log already failed at index 7", reason), null);
        }
        assertEquals(List.of("No space left on device"), reader.failures());
    }

    /// Makes the newest snapshot unusable.
    private interface Damage {
        void apply(Path snapshot, Path digest) throws IOException;
    }

    private static final Map<String, Damage> DAMAGES = Map.of(
            "no digest", (_, digest) -> Files.delete(digest),
            "half a digest", (_, digest) -> Files.writeString(digest, "0123"),
            "a wrong byte",
                    (snapshot, _) -> {
                        var bytes = Files.readAllBytes(snapshot);
                        bytes[bytes.length / 2] ^= 1;
                        Files.write(snapshot, bytes);
                    },
            "half a snapshot", (snapshot, _) -> FileUtils.truncateFile(snapshot.toFile(), Files.size(snapshot) / 2));

    @Test
    void aSnapshotThatCannotBeUsedIsPassedOver() throws IOException {
        var expected = new ArrayList<String>();
        for (var damage : new TreeMap<>(DAMAGES).entrySet()) {
            var log = lead(new RecordingReader(loop));
            expected.add(damage.getKey());
            loop.await(log.propose(bytes(damage.getKey()), loop));
            log.close();
            damageNewestSnapshot(damage.getValue());

            var reader = new RecordingReader(loop);
            var again = lead(reader);
            loop.until(() -> reader.caughtUpAt() == expected.size());
            assertEquals(expected, reader.entries(), damage.getKey());
            again.close();
        }
    }

    /// Ratis keeps the entries of its open segment in the heap, and an index of all entries that it has not
    /// deleted.
    @Test
    void aLongRunKeepsOnlyTheEntriesSinceThePreviousSnapshot() throws IOException {
        var reader = new RecordingReader(loop);
        var log = lead(reader);
        var entries = Collections.nCopies(RatisConfig.ENTRIES_PER_SNAPSHOT / 10, "x".repeat(200));
        for (int i = 0; i < 25; i++) proposeAll(log, entries).forEach(loop::await);
        log.close();
        assertEquals(List.of(), files("log_(inprogress_)?0.*"));

        damageNewestSnapshot((_, digest) -> Files.delete(digest));
        var again = new RecordingReader(loop);
        lead(again);
        loop.until(() -> again.entries().size() == 25 * entries.size());
    }

    @Test
    void aFewLargeEntriesAreFollowedByASnapshot() throws Exception {
        var log = lead(new RecordingReader(loop));
        proposeAll(log, Collections.nCopies(40, "x".repeat(RatisConfig.BYTES_PER_SNAPSHOT / 32)))
                .forEach(loop::await);

        var snapshots = files("sm").getFirst().toFile();
        long deadlineNs = System.nanoTime() + 60_000_000_000L;
        while (Objects.requireNonNull(snapshots.list((_, name) -> name.endsWith(".md5"))).length == 0) {
            assertTrue(System.nanoTime() - deadlineNs < 0, "no snapshot was taken");
            Thread.sleep(10);
        }
    }

    private void damageNewestSnapshot(Damage damage) throws IOException {
        var snapshot =
                RatisSnapshotFile.listIn(files("sm").getFirst()).getFirst().path();
        damage.apply(snapshot, Path.of(snapshot + ".md5"));
    }

    @Test
    void withoutAnySnapshotTheMessageSaysWhatToDo() throws IOException {
        while (!files("log_(inprogress_)?0.*").isEmpty() || files("log_.*").isEmpty()) {
            var log = lead(new RecordingReader(loop));
            proposeAll(log, numbered(0, RatisConfig.ENTRIES_PER_SNAPSHOT)).forEach(loop::await);
            log.close(); // deletes the entries that are in the snapshot, sooner or later
        }
        for (var digest : files("snapshot.*md5")) Files.delete(digest);
        var refused = assertThrows(IOException.class, () -> log().start(new RecordingReader(loop)));
        var message = String.valueOf(refused.getMessage());
        assertTrue(message.contains("because it has no digest"), message);
        assertTrue(message.contains("md5sum -b"), message);
    }

    /// Ratis writes entries into space that it has filled with zeros before. After a power failure some of it
    /// still has them.
    @Test
    void anEntryThatWasNotWrittenCompletelyIsRemoved() throws IOException {
        var log = lead(new RecordingReader(loop));
        loop.await(log.propose(bytes("whole"), loop));
        log.close();
        var segment = files("log_inprogress.*").getFirst();
        byte[] torn = new byte[4096];
        // its length is 2047 bytes, and only those up to the next sector of the disk are there
        Arrays.fill(torn, 0, 512 - (int) (Files.size(segment) % 512), (byte) 0x0f);
        torn[0] = (byte) 0xff;
        Files.write(segment, torn, StandardOpenOption.APPEND);

        var reader = new RecordingReader(loop);
        var again = lead(reader);
        loop.await(again.propose(bytes("next"), loop));
        loop.until(() -> reader.caughtUpAt() == 2);
        assertEquals(List.of("whole", "next"), reader.entries());
    }

    @Test
    void twoSnapshotsAreKeptAndEarlierEntriesDeleted() throws IOException {
        for (int round = 0; round < 4; round++) {
            var reader = new RecordingReader(loop);
            var log = lead(reader);
            proposeAll(log, numbered(0, 10)).forEach(loop::await);
            log.close();
        }
        assertEquals(2, files("snapshot\\.\\d+_\\d+").size());
        long logBytes = 0;
        for (var file : files("log_.*")) logBytes += Files.size(file);
        assertTrue(logBytes < 2 << 20, "the log takes " + logBytes + " bytes");
    }

    private List<Path> files(String pattern) throws IOException {
        try (var all = Files.walk(dir)) {
            return all.filter(file -> String.valueOf(file.getFileName()).matches(pattern))
                    .sorted()
                    .toList();
        }
    }

    private RatisStateMachine newMachine(RecordingReader reader) {
        var self = RaftPeerId.valueOf("node-1");
        return new RatisStateMachine(
                reader, RaftGroupId.randomId(), self, new RatisFileCheck(dir, AppliedIndexFile.in(dir), self));
    }
}
