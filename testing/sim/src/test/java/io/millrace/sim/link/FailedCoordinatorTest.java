package io.millrace.sim.link;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.config.CoordinatorSettings;
import io.millrace.model.record.RecordBatch;
import io.millrace.sim.cluster.TestSite;
import io.millrace.sim.cluster.TestSites;
import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A node answers ListGroups without an error although one of its coordinators has failed.
@Tag("full")
class FailedCoordinatorTest {

    private final TestSites sites = new TestSites(1);
    private final TestSite source = sites.start(1, Map.of(CoordinatorSettings.OFFSETS_PARTITIONS.name(), "1"));
    private final TestSite destination = sites.start(1);
    private final TestLink link = new TestLink(sites, source, destination);

    @BeforeEach
    void commitAtTheSource() {
        source.createTopic("t", 1);
        source.write("t", 0, "a", "b");
        source.commit("g", "t", 0, 0);
        source.commit("g", "t", 0, 1);
    }

    @Test
    void aReversalWaitsForItsGroups() throws IOException {
        link.create().promote();
        destination.commit("g", "t", 0, 2);
        failCoordinator();
        link.beginReversal();
        sites.runFor(3_000);
        flipBitOfFirstCommit();

        sites.untilEquals(2L, () -> source.committed("g", "t", 0));
    }

    @Test
    void aPromotionWaitsForItsGroups() throws IOException {
        failCoordinator();
        link.create().beginPromotion(30_000);
        sites.runFor(3_000);
        flipBitOfFirstCommit();
        link.awaitWritable();
        source.killAll();

        assertEquals(1, destination.committed("g", "t", 0));
    }

    /// The partition keeps its leader, which cannot replay it until the bit is flipped back.
    private void failCoordinator() throws IOException {
        source.site.shutDown(1);
        sites.runFor(5_000);
        flipBitOfFirstCommit();
        source.restart();
    }

    private void flipBitOfFirstCommit() throws IOException {
        var segment = source.site.files(1).stream()
                .filter(file -> file.endsWith("__consumer_offsets-0/00000000000000000000.log"))
                .findFirst()
                .orElseThrow();
        source.site.host(1).disk().flipBit(segment, RecordBatch.HEADER_BYTES, 0);
    }
}
