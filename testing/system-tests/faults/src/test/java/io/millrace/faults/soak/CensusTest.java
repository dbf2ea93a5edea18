package io.millrace.faults.soak;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CensusTest {

    @Test
    void theClassesThatGrewMostComeFirstAndFillersDoNotCount() {
        var earlier = Census.ofHistogram("""
               1:            10           5000  [B (java.base@25)
               2:             3             48  io.millrace.Shrinking
            Total            13           5048
            """);
        var later = Census.ofHistogram("""
               1:             1          90000  [Ljdk.internal.vm.FillerElement; (java.base@25)
               2:            11           5100  [B (java.base@25)
               3:           100           2400  io.millrace.Leak
               4:             1             16  io.millrace.Shrinking
            Total           113          97516
            """);
        assertEquals(7_516, later.total());
        assertEquals(
                List.of("    io.millrace.Leak: 0, then 2,400", "    [B: 5,000, then 5,100"),
                later.growthSince(earlier));
    }

    @Test
    void filesAreCountedByKind(@TempDir Path root) throws IOException {
        Files.createDirectories(root.resolve("a/empty"));
        for (var file : List.of("a/1", "a/2", "b")) Files.createFile(root.resolve(file));
        assertEquals(
                Map.of("a", 2L, "b", 1L),
                Census.ofFiles(root, path -> path.substring(0, 1)).amounts());
    }
}
