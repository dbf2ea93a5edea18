package io.millrace.node.recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.disk.local.LocalDisk;
import io.millrace.log.directory.NodeIdentity;
import io.millrace.metadata.image.ClusterImage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Each `open` is a start of node 1, after a crash.
class RecoveryFilesTest {

    private static final Generation OWN = new Generation(1, 1);
    private static final ClusterImage IMAGE = RecoveryPlanTest.image(40);
    private static final Optional<SurvivingMetadata> RECOVERED =
            Optional.of(SurvivingMetadata.committed(OWN, IMAGE, 0));

    private final Path dir;

    RecoveryFilesTest(@TempDir Path dir) {
        this.dir = dir;
    }

    private RecoveryFiles open() throws IOException, InterruptedException {
        return RecoveryFiles.open(new LocalDisk(), dir, new NodeIdentity("one", 1));
    }

    private Optional<SurvivingMetadata> newest() throws IOException, InterruptedException {
        return SurvivingMetadata.newest(open().readAll(ClusterImage.EMPTY));
    }

    @Test
    void theVoterMakesItsLogOnceWhereverItCrashes() throws Exception {
        Files.createDirectories(dir.resolve("metadata/old-group"));
        assertTrue(open().enter(OWN, ClusterImage.EMPTY, RECOVERED));
        byte[] recovered = Files.readAllBytes(dir.resolve("metadata.recovered"));
        Files.createDirectories(dir.resolve("metadata.tmp/half-written"));

        var first = newest().orElseThrow();
        assertEquals(1, first.generation());
        assertEquals(IMAGE.hash(), first.image().hash());
        assertTrue(Files.exists(dir.resolve("metadata.before-recovery/old-group")));

        Files.write(dir.resolve("metadata.recovered"), recovered);
        assertEquals(first.writtenMs(), newest().orElseThrow().writtenMs());
        assertFalse(Files.exists(dir.resolve("metadata.recovered")));
        assertTrue(Files.exists(dir.resolve("metadata.before-recovery/old-group")));
    }

    @Test
    void nothingChangesBeforeTheGenerationIsWritten() throws Exception {
        Files.createDirectories(dir.resolve("metadata/old-group"));
        open().enter(OWN, ClusterImage.EMPTY, RECOVERED);
        Files.delete(dir.resolve("cluster.recovery"));

        assertEquals(Generation.ORIGINAL, open().running());
        assertTrue(Files.exists(dir.resolve("metadata/old-group")));
        assertFalse(Files.exists(dir.resolve("metadata.recovered")));
    }

    @Test
    void anotherSurvivorKeepsItsMetadataForTheNextAttempt() throws Exception {
        open().enter(new Generation(1, 2), IMAGE, Optional.empty());

        assertEquals(IMAGE.hash(), newest().orElseThrow().image().hash());
        assertFalse(open().enter(OWN, IMAGE, RECOVERED), "each number is used once");
        assertTrue(open().enter(new Generation(2, 2), ClusterImage.EMPTY, Optional.empty()));
        assertEquals(IMAGE.hash(), newest().orElseThrow().image().hash());
    }

    @Test
    void theCopyNeverGoesBack() throws Exception {
        open().updateCopy(IMAGE, 1);
        open().updateCopy(RecoveryPlanTest.image(39), 2);

        assertEquals(40, newest().orElseThrow().image().index());
    }

    @Test
    void aDamagedCopyIsNotUsed() throws Exception {
        open().updateCopy(IMAGE, 1);
        byte[] bytes = Files.readAllBytes(dir.resolve("metadata.copy"));
        bytes[bytes.length / 2]++;
        Files.write(dir.resolve("metadata.copy"), bytes);

        assertEquals(Optional.empty(), newest());
    }
}
